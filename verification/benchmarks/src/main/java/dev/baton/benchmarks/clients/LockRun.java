package dev.baton.benchmarks.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Threads that acquire and release one lock in a tight loop, each through its own lock object. Latency is the time from
 * calling release until another participant has acquired the lock or, with a single participant, the time to acquire
 * and release.
 */
public final class LockRun {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int DIGITS = 3;
    private static final long COLD_START_GAP_MILLIS = 15;

    private final List<BenchClient.Lock> locks;
    private final Histogram latencies = new Histogram(DIGITS);
    private double seconds;

    // The measured lock guards these fields. They are volatile in case the lock does not work.
    private volatile long acquired;
    private volatile long releaseNanos;
    private volatile int last = -1;
    private volatile boolean measuring;
    private volatile boolean over;

    private volatile long acquiredInAll;

    /** Creates a run with one thread per lock object. All objects must refer to the same distributed lock. */
    public LockRun(List<BenchClient.Lock> locks) {
        this.locks = List.copyOf(locks);
    }

    /**
     * Runs for a warm-up period and then for one measurement window. The window is extended if the machine is too slow
     * to complete anything within it.
     */
    public LockRun run(double windowSeconds) throws Exception {
        return run(windowSeconds, /* cold= */ false);
    }

    /** Runs like {@link #run(double)}. A cold run has no warm-up, and also measures while its threads start. */
    public LockRun run(double windowSeconds, boolean cold) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(locks.size());
        try {
            long start = System.nanoTime();
            measuring = cold;
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < locks.size(); i++) {
                int self = i;
                running.add(threads.submit(() -> {
                    contend(self, locks.get(self));
                    return null;
                }));
                if (cold) {
                    // Threads that start together would line up client by client while classes load, and keep that
                    // order. Most hand-overs would then stay within a client, which flatters Baton.
                    TimeUnit.MILLISECONDS.sleep(COLD_START_GAP_MILLIS);
                }
            }
            if (!cold) {
                TimeUnit.NANOSECONDS.sleep(Clocks.settleNanos(windowSeconds));
                start = System.nanoTime();
                measuring = true;
            }
            do {
                TimeUnit.NANOSECONDS.sleep(Clocks.nanos(windowSeconds));
                failIfEnded(running);
            } while (isEmpty() && System.nanoTime() - start < LIMIT.toNanos());
            measuring = false;
            seconds = (System.nanoTime() - start) / 1e9;
            over = true;
            for (Future<?> thread : running) {
                thread.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            }
            return this;
        } finally {
            over = true;
            threads.shutdownNow();
        }
    }

    private boolean isEmpty() {
        return acquired == 0 || latencies.getTotalCount() == 0;
    }

    /** Rethrows the failure of a thread that has terminated early. */
    private static void failIfEnded(List<Future<?>> running) throws Exception {
        for (Future<?> thread : running) {
            if (thread.isDone()) {
                thread.get();
            }
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // guarded by the lock under measurement
    private void contend(int self, BenchClient.Lock lock) throws Exception {
        boolean alone = locks.size() == 1;
        while (!over) {
            long begun = System.nanoTime();
            lock.acquire();
            long now = System.nanoTime();
            boolean counts = measuring;
            acquiredInAll++;
            if (counts) {
                acquired++;
            }
            if (counts && !alone && last != self && last >= 0) {
                latencies.recordValue(now - releaseNanos);
            }
            last = self;
            releaseNanos = System.nanoTime();
            lock.release();
            if (counts && alone) {
                latencies.recordValue(System.nanoTime() - begun);
            }
        }
    }

    /** Returns the number of acquisitions, including those before and after the measurement window. */
    public long acquiredInAll() {
        return acquiredInAll;
    }

    /** Returns the acquisitions per second in the measurement window. */
    public double perSecond() {
        return acquired / seconds;
    }

    /** Returns the latency at a percentile from 0 to 100. */
    public double latencyMicros(double percentile) {
        return latencies.getValueAtPercentile(percentile) / 1e3;
    }
}
