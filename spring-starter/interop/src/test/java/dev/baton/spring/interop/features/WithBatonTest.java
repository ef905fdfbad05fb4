package dev.baton.spring.interop.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.leader.BatonLeaderAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.lock.LockTemplate;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.MapPropertySource;
import org.springframework.transaction.support.TransactionOperations;

/** Runs the Baton code that the documentation shows. */
@BatonTest
@Timeout(180)
class WithBatonTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** An {@code Orders} implementation that records the calls that the documented examples make. */
    private static final class Recorder implements Orders {
        final List<String> calls = new CopyOnWriteArrayList<>();

        @Override
        public void ship(long id, long fencingToken) {
            assertThat(fencingToken).isPositive();
            calls.add("ship " + id);
        }

        @Override
        public void payFromCredit(long id) {
            CurrentLease.get().requireHeld();
            calls.add("pay " + id);
        }

        @Override
        public void sendInvoices() {
            calls.add("invoices");
        }

        @Override
        public void deleteOld() {
            calls.add("delete");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        BatonAutoConfiguration.class,
        BatonJobAutoConfiguration.class,
        BatonLeaderAutoConfiguration.class,
        BatonLockAutoConfiguration.class
    })
    static class Application {}

    @Test
    void theAnnotationsWork(@ConnectString String servers) {
        Recorder orders = new Recorder();
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource(
                            "test", Map.of("baton.connect-string", servers, "baton.scope", "shop")));
            context.register(Application.class);
            context.registerBean(
                    WithBaton.class,
                    () -> new WithBaton(
                            context.getBean(LockTemplate.class), TransactionOperations.withoutTransaction(), orders));
            context.refresh();
            WithBaton page = context.getBean(WithBaton.class);
            page.ship(7);
            page.pay(8);
            page.deleteOldOrders();
            assertThat(orders.calls).containsExactly("ship 7", "pay 8", "delete");
            await("the leadership").atMost(PATIENCE).until(() -> {
                page.sendInvoices();
                return orders.calls.contains("invoices");
            });
        }
    }
}
