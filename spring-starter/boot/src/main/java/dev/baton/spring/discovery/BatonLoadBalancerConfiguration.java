package dev.baton.spring.discovery;

import dev.baton.data.InternalApi;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryProperties;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.loadbalancer.support.LoadBalancerEnvironmentPropertyUtils;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Configures the load balancer of each service. Beside another registry, or if
 * {@code spring.cloud.loadbalancer.configurations} is set, one of Spring Cloud's own suppliers queries all discovery
 * clients instead. The class is public for the code that Spring AOT generates.
 */
@InternalApi
public final class BatonLoadBalancerConfiguration {
    BatonLoadBalancerConfiguration() {}

    @Bean
    @ConditionalOnMissingBean(ServiceInstanceListSupplier.class)
    @Conditional({OnDefaultSupplier.class, OnOnlyRegistry.class})
    BatonInstanceListSupplier batonInstanceListSupplier(Environment environment, ServiceViews views) {
        return new BatonInstanceListSupplier(LoadBalancerClientFactory.getName(environment), views);
    }

    /**
     * Matches if only Baton can know the service. It counts discovery clients, because Kubernetes has no
     * {@code ServiceRegistry}.
     */
    static final class OnOnlyRegistry implements Condition {
        /**
         * Baton's clients, and those that every Spring Cloud application has. They are matched by bean name, because
         * not all of their types are known before they are instantiated.
         */
        private static final Set<String> BUILT_IN = Set.of(
                "batonDiscoveryClient",
                "batonReactiveDiscoveryClient",
                "compositeDiscoveryClient",
                "reactiveCompositeDiscoveryClient",
                "simpleDiscoveryClient",
                "simpleReactiveDiscoveryClient");

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            ListableBeanFactory beans = Objects.requireNonNull(context.getBeanFactory());
            return !hasStaticInstances(context.getEnvironment())
                    && Stream.of(DiscoveryClient.class, ReactiveDiscoveryClient.class)
                            .flatMap(
                                    type -> Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type)))
                            .allMatch(BUILT_IN::contains);
        }

        private static boolean hasStaticInstances(Environment environment) {
            return Binder.get(environment)
                    .bindOrCreate("spring.cloud.discovery.client.simple", SimpleDiscoveryProperties.class)
                    .getInstances()
                    .containsKey(LoadBalancerClientFactory.getName(environment));
        }
    }

    /** Matches unless another supplier is selected, either for all services or for this one. */
    static final class OnDefaultSupplier implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return LoadBalancerEnvironmentPropertyUtils.equalToOrMissingForClientOrDefault(
                    context.getEnvironment(), "configurations", "default");
        }
    }
}
