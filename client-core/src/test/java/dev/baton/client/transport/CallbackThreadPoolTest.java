package dev.baton.client.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class CallbackThreadPoolTest {
    private static final Duration SECONDS_30 = Duration.ofSeconds(30);

    /** The maximum number of busy-wait iterations. Spinning for longer could starve the pool's threads of CPU time. */
    private static final int SPINS_MAX = 1_000;

    private final CallbackThreadPool threads = new CallbackThreadPool(ApplicationThreads.current());

    @BeforeEach
    void keepIdleThreads() {
        threads.keepIdle(true);
    }

    @Test
    void aTaskThatBlocksDoesNotDelayOthers() throws Exception {
        int count = 50;
        CyclicBarrier all = new CyclicBarrier(count + 1);
        for (int i = 0; i < count; i++) {
            threads.execute(() -> {
                try {
                    all.await(30, TimeUnit.SECONDS);
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            });
        }
        all.await(30, TimeUnit.SECONDS);
    }

    @Test
    void tasksOneAfterTheOtherShareFewThreads() throws Exception {
        Set<Thread> used = ConcurrentHashMap.newKeySet();
        for (int i = 0; i < 1_000; i++) {
            CountDownLatch done = new CountDownLatch(1);
            threads.execute(() -> {
                used.add(Thread.currentThread());
                done.countDown();
            });
            assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
        }
        // Allow for a few extra threads: the pool wakes another one whenever the previous thread has finished its task
        // but is not yet polling for work.
        assertThat(used).as("of 1,000 without any reuse").hasSizeLessThanOrEqualTo(50);
    }

    /**
     * Many threads add tasks, tasks add tasks, and pool threads go idle in between. A lost wake-up would strand a task
     * in the queue.
     */
    @Test
    void noTaskIsLeftBehind() throws Exception {
        AtomicInteger run = new AtomicInteger();
        List<Thread> producers = new ArrayList<>();
        int each = 20_000;
        for (int p = 0; p < 4; p++) {
            Thread producer = new Thread(() -> {
                for (int i = 0; i < each; i++) {
                    int before = run.get();
                    CompletableFuture<Void> done = new CompletableFuture<>();
                    threads.execute(() -> {
                        if (run.incrementAndGet() % 2 == 0) {
                            threads.execute(run::incrementAndGet);
                        }
                        done.complete(null);
                    });
                    for (int spins = 0; spins < SPINS_MAX && run.get() == before; spins++) {
                        Thread.onSpinWait();
                    }
                    if (run.get() == before) {
                        done.join();
                    }
                }
            });
            producer.start();
            producers.add(producer);
        }
        for (Thread producer : producers) {
            producer.join(SECONDS_30.toMillis());
            assertThat(producer.isAlive())
                    .as("waits for a task that does not come")
                    .isFalse();
        }
        await().atMost(SECONDS_30).untilAsserted(() -> assertThat(run.get()).isGreaterThanOrEqualTo(4 * each));
    }

    @Test
    void aFailureOrAnInterruptOfOneTaskIsNothingToTheNext() throws Exception {
        AtomicInteger interrupted = new AtomicInteger();
        CountDownLatch done = new CountDownLatch(5);
        for (int i = 0; i < 5; i++) {
            threads.execute(() -> {
                interrupted.addAndGet(Thread.currentThread().isInterrupted() ? 1 : 0);
                Thread.currentThread().interrupt();
                done.countDown();
                throw new IllegalStateException("a callback that fails");
            });
        }
        assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
        assertThat(interrupted).hasValue(0);
    }

    @Test
    void threadsGoWithoutWork() throws Exception {
        CountDownLatch done = new CountDownLatch(1);
        List<Thread> used = new ArrayList<>();
        threads.execute(() -> {
            used.add(Thread.currentThread());
            done.countDown();
        });
        assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
        await().atMost(SECONDS_30).until(() -> !used.get(0).isAlive());
        assertThat(used.get(0).isDaemon()).isTrue();
    }
}
