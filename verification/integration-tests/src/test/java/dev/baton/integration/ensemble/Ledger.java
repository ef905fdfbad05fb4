package dev.baton.integration.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.event.ConnectionState;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates znodes sequentially through a client that knows all members. Records the acknowledged znodes, and the longest
 * time without an acknowledgment.
 *
 * <p>The ledger does not retry writes whose outcome is unknown. It writes at full speed while a test awaits progress,
 * and slowly otherwise, to leave CPU time for servers that are starting.
 */
final class Ledger implements AutoCloseable {
    static final String BASE = "/ledger";
    private static final Logger LOG = LoggerFactory.getLogger(Ledger.class);
    private static final int WINDOW = 4;

    /** The write rate while no test is waiting for progress. */
    private static final int WRITES_PER_SECOND = 400;

    private final BatonClient client;
    private final int window;
    private final Thread thread;
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final AtomicLong acknowledgedCount = new AtomicLong();
    private final AtomicLong longestGapNanos = new AtomicLong();
    private final AtomicLong disturbanceCount = new AtomicLong();
    private final Semaphore demand = new Semaphore(0);
    private volatile long awaitedCount;
    private volatile long lastAnswerNanos = System.nanoTime();

    private Ledger(String connectString, int number, int window) {
        this.window = window;
        client = BatonClient.connect(ClientOptions.of(connectString)
                .withSessionTimeout(Duration.ofSeconds(10))
                .withOperationTimeout(Duration.ofSeconds(60)));
        client.addConnectionStateListener(change -> {
            if (change.state() == ConnectionState.SUSPENDED) {
                disturbanceCount.incrementAndGet();
            }
        });
        thread = new Thread(() -> run(number), "ledger");
        thread.setDaemon(true);
    }

    /** Connects, creates {@link #BASE} if it does not exist, and starts to write. */
    static Ledger open(String connectString, int number) {
        return open(connectString, number, WINDOW);
    }

    /** Like {@link #open(String, int)}, but with the given number of writes in flight. */
    static Ledger open(String connectString, int number, int window) {
        Ledger ledger = new Ledger(connectString, number, window);
        ledger.thread.start();
        return ledger;
    }

    private void run(int number) {
        try {
            createBase();
            for (long i = 0; !stopped.get(); i += window) {
                write(number, i);
                if (acknowledgedCount.get() >= awaitedCount) {
                    demand.tryAcquire(window * 1_000L / WRITES_PER_SECOND, TimeUnit.MILLISECONDS);
                }
            }
        } catch (InterruptedException | RuntimeException | Error e) {
            failures.add(e);
        }
    }

    /** Retries after a failure, since a new ensemble on a busy machine can lose its leader. */
    private void createBase() throws InterruptedException {
        while (!stopped.get()) {
            try {
                client.create(BASE, null);
                return;
            } catch (NodeExistsException e) {
                return;
            } catch (BatonException e) {
                LOG.warn("no ledger yet, trying again", e);
            }
        }
    }

    private void write(int number, long first) {
        List<String> paths = new java.util.ArrayList<>();
        for (int i = 0; i < window; i++) {
            paths.add(BASE + "/" + number + "-" + (first + i));
        }
        var answers = paths.stream()
                .map(path -> client.createAsync(path, new byte[100]).thenRun(() -> answered(path)))
                .toList();
        for (var answer : answers) {
            try {
                answer.join();
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof BatonException)) {
                    throw e;
                }
                disturbanceCount.incrementAndGet();
            }
        }
    }

    private void answered(String path) {
        acknowledged.add(path);
        acknowledgedCount.incrementAndGet();
        long now = System.nanoTime();
        longestGapNanos.accumulateAndGet(now - lastAnswerNanos, Math::max);
        lastAnswerNanos = now;
    }

    long acknowledgedCount() {
        return acknowledgedCount.get();
    }

    /** Returns the number of failed writes and lost connections. */
    long disturbanceCount() {
        return disturbanceCount.get();
    }

    Set<String> acknowledged() {
        return new TreeSet<>(acknowledged);
    }

    /** Waits until the ensemble has acknowledged this many more writes. */
    void awaitProgress(int count) {
        long goal = acknowledgedCount() + count;
        awaitedCount = goal;
        demand.release();
        await("writes to continue")
                .atMost(Duration.ofSeconds(90))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .until(() -> acknowledgedCount() >= goal || !failures.isEmpty());
        assertThat(failures).isEmpty();
    }

    /** Returns the longest time without an acknowledgment since the last call. */
    Duration takeLongestGap() {
        return Duration.ofNanos(longestGapNanos.getAndSet(0));
    }

    /** Stops writing. Afterwards each write is acknowledged, or its outcome is unknown. */
    void stop() {
        stopped.set(true);
        try {
            thread.join(Duration.ofSeconds(90).toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        assertThat(thread.isAlive()).isFalse();
        assertThat(failures).isEmpty();
    }

    @Override
    public void close() {
        stopped.set(true);
        client.close();
    }
}
