package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.error.ClientClosedException;
import dev.baton.recipes.internal.node.SilentServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class CohortLockTest {
    /** A practically infinite timeout requires capping the delay of the contender's timer. */
    @Test
    void contendersWithoutATimeoutLearnThatTheAcquisitionHasFailed() throws IOException {
        try (SilentServer silent = new SilentServer()) {
            BatonClient client = silent.client();
            CohortLock cohort = CohortLock.of(Mutex.on(client, "/lock"), 1);
            client.close();
            for (int contender = 0; contender < 2; contender++) {
                assertThat(cohort.acquireAsync(Duration.ofSeconds(Long.MAX_VALUE)))
                        .failsWithin(Duration.ofSeconds(60))
                        .withThrowableThat()
                        .withCauseInstanceOf(ClientClosedException.class);
            }
        }
    }

    /**
     * The shared lock may be acquired on any contender's thread, but must carry the trace id of the contender that it is
     * acquired for.
     */
    @Test
    void eachContenderHasTheTraceOfItsOwnCall() throws IOException {
        List<String> tracedOn = new CopyOnWriteArrayList<>();
        LockOptions options = LockOptions.DEFAULT.withTrace(() -> {
            tracedOn.add(Thread.currentThread().getName());
            return "order 7";
        });
        try (SilentServer silent = new SilentServer()) {
            CohortLock cohort = CohortLock.of(Mutex.on(silent.client(), "/lock", options), 1);
            cohort.acquireAsync(Duration.ofHours(1));
            String other = CompletableFuture.supplyAsync(() -> {
                        cohort.acquireAsync(Duration.ofHours(1));
                        return Thread.currentThread().getName();
                    })
                    .join();
            assertThat(tracedOn).containsExactly(Thread.currentThread().getName(), other);
        }
    }
}
