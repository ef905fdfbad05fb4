package dev.baton.spring.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.recipes.FencedLease;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Tests that a shutdown lets a running {@link LeaderOnly} method finish as the leader, so that its transactions can
 * commit.
 */
@BatonTest
@Timeout(180)
class LeaderShutdownTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final String servers;
    private final CompletableFuture<FencedLease> started = new CompletableFuture<>();

    static class Billing {
        @LeaderOnly("billing")
        void run(Runnable work) {
            work.run();
        }
    }

    LeaderShutdownTest(@ConnectString String servers) {
        this.servers = servers;
    }

    private ConfigurableApplicationContext start(String shutdownTimeout) {
        return new SpringApplicationBuilder(
                        BatonAutoConfiguration.class, BatonLeaderAutoConfiguration.class, Billing.class)
                .web(WebApplicationType.NONE)
                .run(
                        "--baton.connect-string=" + servers,
                        "--baton.scope=" + UUID.randomUUID(),
                        "--baton.election.first-result-timeout=10m",
                        "--spring.lifecycle.timeout-per-shutdown-phase=" + shutdownTimeout);
    }

    private static boolean runs(Billing billing) {
        AtomicBoolean ran = new AtomicBoolean();
        billing.run(() -> ran.set(true));
        return ran.get();
    }

    private static CompletableFuture<Void> inThread(Runnable work) {
        return CompletableFuture.runAsync(work, task -> new Thread(task).start());
    }

    @Test
    void aRunningMethodAndItsNestedCallsKeepTheLeadership() {
        try (ConfigurableApplicationContext context = start("10m")) {
            Billing billing = context.getBean(Billing.class);
            CompletableFuture<Void> call = inThread(() -> billing.run(() -> {
                started.complete(CurrentLease.get());
                await("other callers are skipped").atMost(PATIENCE).until(() -> !runs(billing));
                CurrentLease.get().requireHeld();
                assertThat(runs(billing)).as("nested call").isTrue();
            }));
            FencedLease leadership = started.join();

            context.stop();

            call.join();
            assertThat(leadership.isHeld()).isFalse();
            context.start();
            assertThat(runs(billing)).isTrue();
        }
    }

    @Test
    void theLeadershipEndsAfterTheTimeout() {
        try (ConfigurableApplicationContext context = start("50ms")) {
            Billing billing = context.getBean(Billing.class);
            CompletableFuture<Void> call = inThread(() -> billing.run(() -> {
                FencedLease leadership = CurrentLease.get();
                started.complete(leadership);
                await().atMost(PATIENCE).until(() -> !leadership.isHeld());
            }));
            started.join();

            context.stop();

            call.join();
        }
    }
}
