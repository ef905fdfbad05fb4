package dev.baton.spring.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.recipes.discovery.InstanceState;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import jakarta.servlet.Filter;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.support.GenericApplicationContext;

/** Checks the parts of startup that depend on a real web server. */
@Timeout(120)
class WebStartupTest {
    @EnableAutoConfiguration
    static class Shop {}

    @Test
    void theWebServerOfAChildContextIsRegistered() {
        try (Deployment deployment = new Deployment()) {
            var child = deployment
                    .application(Starter.BATON, Shop.class)
                    .web(WebApplicationType.NONE)
                    .child(Shop.class)
                    .web(WebApplicationType.SERVLET)
                    .run();
            ServiceDiscovery discovery = ServiceDiscovery.on(deployment.client(), "/services");
            try (child) {
                Integer port = child.getEnvironment().getProperty("local.server.port", Integer.class);
                await().atMost(Duration.ofSeconds(60))
                        .untilAsserted(() -> assertThat(discovery.queryForInstances("shop"))
                                .filteredOn(instance -> instance.state() == InstanceState.UP)
                                .extracting(ServiceInstance::port)
                                .containsExactly(port));
            }
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> discovery.queryForInstances("shop").isEmpty());
        }
    }

    /**
     * The check for a config import from the wrong ensemble must fail before the web server creates its filters, which
     * can create beans such as a data source.
     */
    @Test
    void anImportFromAnotherEnsembleFailsStartupBeforeTheFiltersAreCreated() {
        AtomicBoolean created = new AtomicBoolean();
        try (Deployment deployment = new Deployment()) {
            var shop = deployment
                    .application(Starter.BATON, Shop.class)
                    .initializers((GenericApplicationContext context) -> {
                        BatonConnectionDetails container = () -> deployment.connectString() + "/test";
                        context.registerBean(BatonConnectionDetails.class, () -> container);
                        context.registerBean(Filter.class, () -> {
                            created.set(true);
                            return (request, response, chain) -> chain.doFilter(request, response);
                        });
                    });

            assertThatThrownBy(shop::run).hasStackTraceContaining("the import connects to");
        }
        assertThat(created).isFalse();
    }
}
