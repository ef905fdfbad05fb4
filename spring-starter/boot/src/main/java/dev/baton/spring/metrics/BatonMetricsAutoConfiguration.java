package dev.baton.spring.metrics;

import dev.baton.client.BatonClient;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Registers meters for every client bean with all meter registries. */
@AutoConfiguration(after = BatonAutoConfiguration.class)
@ConditionalOnClass({BatonClient.class, MeterBinder.class})
@ConditionalOnBean(BatonClient.class)
public final class BatonMetricsAutoConfiguration {
    BatonMetricsAutoConfiguration() {}

    @Bean
    @ConditionalOnMissingBean
    BatonClientMetrics batonClientMetrics(Map<String, BatonClient> clients) {
        return new BatonClientMetrics(clients);
    }
}
