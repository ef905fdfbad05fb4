package dev.baton.spring.discovery;

import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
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
 * Configures the load balancer of each service. If {@code spring.cloud.loadbalancer.configurations} selects one of
 * Spring Cloud's own suppliers, that supplier queries the {@code DiscoveryClient}. The class is public for the code
 * that Spring AOT generates.
 */
public final class BatonLoadBalancerConfiguration {
    BatonLoadBalancerConfiguration() {}

    @Bean
    @ConditionalOnMissingBean(ServiceInstanceListSupplier.class)
    @Conditional(OnDefaultSupplier.class)
    BatonInstanceListSupplier batonInstanceListSupplier(Environment environment, ServiceViews views) {
        return new BatonInstanceListSupplier(LoadBalancerClientFactory.getName(environment), views);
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
