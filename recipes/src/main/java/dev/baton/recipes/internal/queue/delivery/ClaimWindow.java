package dev.baton.recipes.internal.queue.delivery;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Decides how many items a consumer claims ahead: as many as its handlers finish in a few round trips. This class has no
 * I/O or clock of its own, and is not thread-safe.
 */
final class ClaimWindow {
    private static final int AHEAD_PER_HANDLER_MAX = 3;
    private static final int ROUND_TRIPS = 4;

    /** A longer round trip does not enlarge the window, because its items would wait until they are given back. */
    private static final long ROUND_TRIP_NANOS_MAX = Duration.ofMillis(75).toNanos();

    /** Giving items back costs about ten round trips, so this limits the loss of a consumer that does it often. */
    private static final int SUSPENDED_ROUND_TRIPS = 100;

    /** Handlers that take less than this return before the waiting line would delete their spare tickets. */
    private static final long QUICK_NANOS = Duration.ofMillis(50).toNanos();

    private final int handlers;

    /** The times of the latest successes since the last failure, oldest first. */
    private final Deque<Long> successes = new ArrayDeque<>();

    private long roundTripNanos;
    private long handlerNanos;
    private long quickUntilNanos;
    private long suspendedUntilNanos;

    ClaimWindow(int handlers, long nowNanos) {
        this.handlers = handlers;
        this.quickUntilNanos = nowNanos;
        this.suspendedUntilNanos = nowNanos;
    }

    /** Reports how long a claim has taken. */
    void claimed(long nanos) {
        roundTripNanos = Math.min(ROUND_TRIP_NANOS_MAX, roundTripNanos == 0 ? nanos : towards(roundTripNanos, nanos));
    }

    /** Reports that a handler has succeeded after the given time. One slow item takes effect at once. */
    void succeeded(long nanos, long nowNanos) {
        handlerNanos = Math.max(nanos, towards(handlerNanos, nanos));
        quickUntilNanos = nowNanos + (handlerNanos < QUICK_NANOS ? QUICK_NANOS : 0);
        successes.addLast(nowNanos);
        if (successes.size() > handlers * AHEAD_PER_HANDLER_MAX) {
            successes.removeFirst();
        }
    }

    private static long towards(long average, long sample) {
        return average + (sample - average) / 4;
    }

    /** Closes the window until the next success. */
    void failed() {
        successes.clear();
    }

    /** Closes the window for a while, because items had to be given back. */
    void suspend(long nowNanos) {
        suspendedUntilNanos = nowNanos + SUSPENDED_ROUND_TRIPS * roundTripNanos;
    }

    long roundTripNanos() {
        return roundTripNanos;
    }

    /** Returns how many of the given number of items the handlers will finish soon. */
    int finishingSoon(int unfinished, long nowNanos) {
        return nowNanos - quickUntilNanos < 0 ? unfinished : Math.min(unfinished, size(nowNanos));
    }

    /** Returns how many items may be claimed, beyond one for each idle handler. */
    int size(long nowNanos) {
        long horizonNanos = ROUND_TRIPS * roundTripNanos;
        while (!successes.isEmpty() && nowNanos - successes.getFirst() > horizonNanos) {
            successes.removeFirst();
        }
        // The count alone would overrate slow handlers that finish together, and the duration alone stalled ones.
        long byDuration = handlers * horizonNanos / Math.max(1, handlerNanos);
        return nowNanos - suspendedUntilNanos < 0 ? 0 : (int) Math.min(successes.size(), byDuration);
    }
}
