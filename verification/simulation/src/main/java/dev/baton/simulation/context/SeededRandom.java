package dev.baton.simulation.context;

import java.util.List;

/**
 * A random number stream that depends only on its seed and is the same on every Java version. Streams for different
 * purposes are independent of each other.
 */
public final class SeededRandom {
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    private long state;

    public SeededRandom(long seed) {
        state = seed;
    }

    /** Mixes the bits of a number. */
    public static long mix(long value) {
        long mixed = (value ^ value >>> 30) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
        return mixed ^ mixed >>> 31;
    }

    public long nextLong() {
        state += GOLDEN;
        return mix(state);
    }

    /** Returns a number from 0 (inclusive) to {@code bound} (exclusive), which must be positive. */
    public int nextInt(int bound) {
        return (int) ((nextLong() >>> 33) % bound);
    }

    /** Returns a number from {@code min} to {@code max}, both inclusive. */
    public int between(int min, int max) {
        return min + nextInt(max - min + 1);
    }

    /** Returns a number from 0 (inclusive) to {@code bound} (exclusive), or 0 if {@code bound} is not positive. */
    public long nanos(long bound) {
        return bound <= 0 ? 0 : (nextLong() >>> 1) % bound;
    }

    /** Returns a number from 0 (inclusive) to 1 (exclusive). */
    public double nextDouble() {
        return (nextLong() >>> 11) * 0x1.0p-53;
    }

    /** Returns true with probability {@code 1/n}. */
    public boolean oneIn(int n) {
        return nextInt(n) == 0;
    }

    /** Returns an exponentially distributed duration with this mean, capped at ten times the mean. */
    public long exponential(long meanNanos) {
        return (long) (Math.min(10, -Math.log(1 - nextDouble())) * meanNanos);
    }

    /** Returns one of the choices. */
    public <T> T of(List<T> choices) {
        return choices.get(nextInt(choices.size()));
    }
}
