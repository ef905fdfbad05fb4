package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Checks that no recipe threads remain after the last client closes, which is when a container unloads the application.
 */
@Timeout(120)
@Isolated("It counts the threads of the process.")
class ThreadsTest {
    /**
     * The time within which all threads must exit. Idle threads waiting for more work would stay for at least a second.
     */
    private static final long NANOS_MAX = 900_000_000;

    /** The maximum number of attempts. A heavily loaded host can delay a thread's exit, but not every time. */
    private static final int ATTEMPTS_MAX = 10;

    @Test
    void noneOutlivesTheLastClient() {
        long shortestNanos = Long.MAX_VALUE;
        for (int attempt = 0; attempt < ATTEMPTS_MAX && shortestNanos > NANOS_MAX; attempt++) {
            shortestNanos = Math.min(shortestNanos, nanosUntilThreadsEnd());
        }
        assertThat(shortestNanos).isLessThan(NANOS_MAX);
    }

    private static long nanosUntilThreadsEnd() {
        awaitEnd("the threads of other tests");
        BatonClient client = BatonClient.connect("127.0.0.1:1");
        CompletableFuture<LockHandle> lock = Mutex.on(client, "/lock").acquireAsync(Duration.ofMinutes(1));
        LeaderLatch latch = LeaderLatch.on(client, "/leader").start();
        ServiceDiscovery.on(client, "/services").register(ServiceInstance.of("orders", "a", "host", 1));
        assertThat(latch.isLeader()).isFalse();
        client.close();
        long closed = System.nanoTime();
        assertThat(lock).failsWithin(Duration.ofSeconds(30));
        awaitEnd("the threads of the client");
        return System.nanoTime() - closed;
    }

    private static void awaitEnd(String threads) {
        await(threads)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(90))
                .until(ThreadsTest::areGone);
    }

    private static boolean areGone() {
        return Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("baton-"));
    }
}
