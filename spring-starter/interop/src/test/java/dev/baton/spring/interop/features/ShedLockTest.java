package dev.baton.spring.interop.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.MapPropertySource;

/** Tests that ShedLock's annotations work with Baton's lock provider, without other changes. */
@BatonTest
@Timeout(180)
class ShedLockTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Configuration(proxyBeanMethods = false)
    @EnableSchedulerLock(defaultLockAtMostFor = "10m")
    @ImportAutoConfiguration(BatonAutoConfiguration.class)
    static class Application {}

    @Test
    void oneInstanceAtATimeRunsAMethod(@ConnectString String servers) throws Exception {
        CountDownLatch running = new CountDownLatch(1);
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        Orders slow = new Orders() {
            @Override
            public void sendInvoices() {
                LockAssert.assertLocked();
                running.countDown();
                mayEnd.join();
            }
        };
        AtomicInteger runs = new AtomicInteger();
        Orders fast = new Orders() {
            @Override
            public void sendInvoices() {
                runs.incrementAndGet();
            }
        };
        try (AnnotationConfigApplicationContext first = start(servers, slow);
                AnnotationConfigApplicationContext second = start(servers, fast)) {
            CompletableFuture<Void> end = CompletableFuture.runAsync(
                    first.getBean(WithShedLock.class)::sendInvoices, task -> new Thread(task).start());
            running.await();
            second.getBean(WithShedLock.class).sendInvoices();
            assertThat(runs).hasValue(0);

            mayEnd.complete(null);
            end.get();
            await("a run of the second instance").atMost(PATIENCE).until(() -> {
                second.getBean(WithShedLock.class).sendInvoices();
                return runs.get() > 0;
            });
        }
    }

    private static AnnotationConfigApplicationContext start(String servers, Orders orders) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("test", Map.of("baton.connect-string", servers)));
        context.register(Application.class, WithShedLock.Provider.class);
        context.registerBean(WithShedLock.class, () -> new WithShedLock(orders));
        context.refresh();
        return context;
    }
}
