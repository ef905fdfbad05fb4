package dev.baton.spring.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import jakarta.servlet.Filter;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.support.GenericApplicationContext;

/** A web server creates its filters, and for example the data source behind them, before all other beans. */
@Timeout(120)
class WebStartupTest {
    @EnableAutoConfiguration
    static class Shop {}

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

            assertThatThrownBy(shop::run).hasStackTraceContaining("the configuration was imported from");
        }
        assertThat(created).isFalse();
    }
}
