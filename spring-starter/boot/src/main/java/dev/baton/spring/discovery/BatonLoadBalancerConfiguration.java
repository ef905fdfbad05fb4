package dev.baton.spring.discovery;

import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Configures the load balancer of each service. If {@code spring.cloud.loadbalancer.configurations} selects one of
 * Spring Cloud's own suppliers, that supplier queries the {@code DiscoveryClient}. The class is public for the code
 * that Spring AOT generates.
 */
public final class BatonLoadBalancerConfiguration {
    BatonLoadBalancerConfiguration() {}

    @Bean
    @ConditionalOnMissingBean(ServiceInstanceListSupplier.class)
    @ConditionalOnProperty(
            name = "spring.cloud.loadbalancer.configurations",
            havingValue = "default",
            matchIfMissing = true)
    BatonInstanceListSupplier batonInstanceListSupplier(Environment environment, ServiceViews views) {
        return new BatonInstanceListSupplier(LoadBalancerClientFactory.getName(environment), views);
    }
}
