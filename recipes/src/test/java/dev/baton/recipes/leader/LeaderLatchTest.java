package dev.baton.recipes.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.HealthCheck;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LeaderLatchTest {
    /** An address at which no server listens. */
    private static final String NO_SERVER = "127.0.0.1:1";

    @Test
    void aSecondStartAddsNoHealthCheck() {
        AtomicInteger checks = new AtomicInteger();
        LeaderOptions options = LeaderOptions.of("one")
                .withHealthCheck(HealthCheck.polling(() -> checks.incrementAndGet() > 0, Duration.ofHours(1)));
        try (BatonClient client = BatonClient.connect(NO_SERVER);
                LeaderLatch latch = LeaderLatch.on(client, "/leader", options)) {
            latch.start();
            latch.start();
            await().atMost(Duration.ofSeconds(60)).until(() -> checks.get() > 0);
            assertThat(checks.get()).isOne();
        }
    }

    @Test
    void aStartedLatchRejectsATask() {
        try (BatonClient client = BatonClient.connect(NO_SERVER);
                LeaderLatch latch = LeaderLatch.on(client, "/leader").start()) {
            assertThatThrownBy(() -> latch.runWhileLeader(leadership -> {}))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("/leader has already been started");
        }
    }

    @Test
    void aClosedLatchDoesNotStart() {
        try (BatonClient client = BatonClient.connect(NO_SERVER)) {
            LeaderLatch latch = LeaderLatch.on(client, "/leader");
            latch.close();
            assertThatThrownBy(latch::start)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("/leader is closed; create a new one");
        }
    }

    @Test
    void theDefaultIdNamesTheProcess() {
        String pid = ":" + ProcessHandle.current().pid();
        assertThat(LeaderOptions.DEFAULT.id()).endsWith(pid);
        assertThat(LeaderOptions.DEFAULT
                        .withLayout(LeaderOptions.Layout.SELECTOR)
                        .id())
                .endsWith(pid);
        assertThat(LeaderOptions.of("pod-7").id()).isEqualTo("pod-7");
    }

    @Test
    void optionsRejectDurationsThatAreNotPositive() {
        LeaderOptions options = LeaderOptions.of("one");
        assertThatThrownBy(() -> options.withRevocationGrace(Duration.ZERO)).hasMessageContaining("revocationGrace");
    }
}
