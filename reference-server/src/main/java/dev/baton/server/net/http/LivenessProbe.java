package dev.baton.server.net.http;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Checks whether the server's event loop is still running. Each check submits a task to it unless the previous one is
 * still pending, so the probe costs nothing while nobody asks. Not thread-safe.
 */
final class LivenessProbe {
    private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final Executor eventLoop;
    private final LongSupplier clock;
    private volatile boolean answered = true;
    private long askedNanos;

    /** @param clock supplies the monotonic time in nanoseconds */
    LivenessProbe(Executor eventLoop, LongSupplier clock) {
        this.eventLoop = eventLoop;
        this.clock = clock;
    }

    /** Returns false if the event loop has terminated, or has left a probe task pending for 10 s. */
    boolean isAlive() {
        long now = clock.getAsLong();
        if (!answered) {
            return now - askedNanos < SILENCE_NANOS_MAX;
        }
        answered = false;
        askedNanos = now;
        try {
            eventLoop.execute(() -> answered = true);
            return true;
        } catch (RejectedExecutionException e) {
            answered = true;
            return false;
        }
    }
}
