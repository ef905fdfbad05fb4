package dev.baton.recipes.atomic;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Estimates the leader's wall-clock time from the timestamps that the leader assigns to writes, and extrapolates with
 * the local monotonic clock in between. The local wall clock has no effect. Confined to the event loop.
 */
final class LeaderClock {
    private static final long MTIME_MICROS = 1_000;

    private final LongSupplier monotonicMicros;

    private boolean known;
    private long offsetMicros;

    LeaderClock(LongSupplier monotonicMicros) {
        this.monotonicMicros = monotonicMicros;
    }

    /** Returns the local monotonic time, in microseconds. */
    long monotonicMicros() {
        return monotonicMicros.getAsLong();
    }

    /** Returns whether there is an estimate yet. */
    boolean isKnown() {
        return known;
    }

    /** Returns the leader's time, in microseconds since the epoch. */
    long micros() {
        return monotonicMicros.getAsLong() + offsetMicros;
    }

    /**
     * Updates the estimate from a write whose reply has just arrived. The leader assigned its timestamp sometime
     * between the request and the reply, and the estimate is corrected only as far as needed to agree with that. A slow
     * write therefore does no harm, while a change to the leader's clock is picked up immediately.
     *
     * @param begunMicros the monotonic time at which the client sent the write
     * @param mtimeMillis the timestamp that the leader assigned to the write
     */
    void learn(long begunMicros, long mtimeMillis) {
        long mtime = TimeUnit.MILLISECONDS.toMicros(mtimeMillis);
        long least = mtime - monotonicMicros.getAsLong();
        long most = mtime + MTIME_MICROS - begunMicros;
        offsetMicros = known ? Math.max(least, Math.min(most, offsetMicros)) : (least + most) / 2;
        known = true;
    }

    /** Records the timestamp of any client's write as a lower bound for the leader's current time. */
    void atLeast(long mtimeMillis) {
        if (known) {
            offsetMicros =
                    Math.max(offsetMicros, TimeUnit.MILLISECONDS.toMicros(mtimeMillis) - monotonicMicros.getAsLong());
        }
    }
}
