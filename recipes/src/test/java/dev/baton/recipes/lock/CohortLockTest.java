package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.baton.recipes.internal.node.SilentServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class CohortLockTest {
    private final List<Duration> asked = new ArrayList<>();
    private final CompletableFuture<LockHandle> acquisition = new CompletableFuture<>();
    private Runnable whenAsked = () -> {};

    /** A lock that only records its acquisitions. */
    private final FencedLock noted = mock(FencedLock.class);

    CohortLockTest() {
        when(noted.acquireAsync(any())).then(call -> {
            asked.add(call.getArgument(0));
            whenAsked.run();
            return acquisition;
        });
    }

    /**
     * A contender with a practically infinite timeout must still join the queue, which requires capping its timer's delay.
     */
    @Test
    void aContenderWithoutATimeoutEntersTheQueue() {
        CompletableFuture<LockHandle> patient =
                CohortLock.of(noted, 1).acquireAsync(Duration.ofSeconds(Long.MAX_VALUE));
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(asked).hasSize(1));
        acquisition.completeExceptionally(new IllegalStateException("on purpose"));
        assertThat(patient).failsWithin(Duration.ofSeconds(60));
    }

    /**
     * An acquisition can throw, for example from the user's trace id supplier. The other contenders must not keep waiting
     * for it.
     */
    @Test
    void theNextContenderTriesAgainAfterALockThatThrows() {
        CohortLock cohort = CohortLock.of(noted, 1);
        whenAsked = () -> {
            throw new IllegalStateException("on purpose");
        };
        for (int round = 1; round <= 2; round++) {
            assertThat(cohort.acquireAsync(Duration.ofHours(1)))
                    .failsWithin(Duration.ofSeconds(60))
                    .withThrowableThat()
                    .withMessageContaining("on purpose");
            assertThat(asked).hasSize(round);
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
