package dev.baton.server.net.http;

import dev.baton.server.monitoring.DurationSummary;
import dev.baton.server.stats.Summary;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Measures pauses of the whole process, for example by the garbage collector or a busy machine. A timer runs twice a
 * second, and its delay is the pause. Apache ZooKeeper measures {@code jvm_pause_time_ms} in the same way.
 */
final class PauseMeter {
    private static final long INTERVAL_MILLIS = 500;

    private final DurationSummary pauses = new DurationSummary();
    private long dueNanos;

    /**
     * Starts measuring pauses.
     *
     * @param executor runs the timer, and should have little other work
     */
    void start(ScheduledExecutorService executor) {
        dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS);
        executor.schedule(() -> fired(executor), INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void fired(ScheduledExecutorService executor) {
        long lateNanos = Math.max(0, System.nanoTime() - dueNanos);
        synchronized (pauses) {
            pauses.record(TimeUnit.NANOSECONDS.toMillis(lateNanos));
        }
        start(executor);
    }

    /** Returns a summary of the pause times since startup, in milliseconds. Any thread can call this method. */
    Summary pauses() {
        synchronized (pauses) {
            return pauses.view();
        }
    }
}
