package dev.baton.client.transport;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Measures what the wall clock gains on {@link System#nanoTime()}, which stops while the machine sleeps. A step forward
 * looks the same. A step back takes nothing away, and later gains count from there. Thread-safe.
 */
final class WallClock {
    /** Smaller differences wait until they have added up, because a wall clock may tick only every 16 ms. */
    private static final long NOISE_NANOS = 20_000_000;

    /**
     * The last change in the difference between the clocks.
     *
     * @param leadNanos the wall clock minus the monotonic clock
     * @param gainedNanos the sum of all gains, which never decreases
     * @param stepNanos the size of this change, which is negative for a step back
     * @param atNanos when it was noticed, on the monotonic clock
     */
    record Reading(long leadNanos, long gainedNanos, long stepNanos, long atNanos) {}

    private final LongSupplier wallMillis;
    private final LongSupplier nanos;
    private final AtomicReference<Reading> last;

    WallClock(LongSupplier wallMillis, LongSupplier nanos) {
        this.wallMillis = wallMillis;
        this.nanos = nanos;
        // In this order, a pause between the two calls cannot look like a gain later.
        long now = nanos.getAsLong();
        last = new AtomicReference<>(new Reading(wallNanos() - now, 0, 0, now));
    }

    /** Compares the clocks. Allocates and writes nothing unless their difference has changed. */
    Reading read() {
        while (true) {
            Reading known = Objects.requireNonNull(last.get());
            long now = nanos.getAsLong();
            long lead = wallNanos() - now;
            long step = lead - known.leadNanos();
            if (Math.abs(step) <= NOISE_NANOS) {
                return known;
            }
            // Measure again if this thread has paused between the two clocks.
            if (nanos.getAsLong() - now <= NOISE_NANOS / 4) {
                Reading next = new Reading(lead, known.gainedNanos() + Math.max(0, step), step, now);
                if (last.compareAndSet(known, next)) {
                    return next;
                }
            }
        }
    }

    private long wallNanos() {
        return wallMillis.getAsLong() * 1_000_000;
    }
}
