package dev.baton.server.tree;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A seeded hash function for znode names. Clients choose the names, so a client that knew the seed could make all
 * children of a znode, or all watched paths, collide.
 */
public final class NameHash {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
    private static final long TAIL_MULTIPLIER = 0xD6E8FEB86659FD93L;

    private final long seed;
    private final long multiplier;

    NameHash(long seed) {
        this.seed = mix(seed ^ TAIL_MULTIPLIER, MULTIPLIER);
        this.multiplier = mix(seed ^ MULTIPLIER, TAIL_MULTIPLIER) | 1;
    }

    /** Returns the hash of a range of bytes. All 32 bits are well distributed. */
    int of(byte[] bytes, int offset, int length) {
        long state = seed ^ length;
        int at = offset;
        int end = offset + length;
        while (end - at >= Long.BYTES) {
            state = mix(state ^ (long) LONG.get(bytes, at), multiplier);
            at += Long.BYTES;
        }
        if (at < end) {
            state = mix(state ^ tail(bytes, at, end), multiplier);
        }
        state = mix(state ^ TAIL_MULTIPLIER, MULTIPLIER);
        return (int) (state >>> Integer.SIZE);
    }

    /**
     * Returns the initial state of an incremental hash over characters, which can yield a hash for every prefix of a
     * string.
     */
    public long begin() {
        return seed;
    }

    /** Feeds one more character into an incremental hash, and returns the new state. */
    public long next(long state, char c) {
        return mix(state ^ c, multiplier);
    }

    /** Finishes an incremental hash, and returns the hash of the characters fed in so far. */
    public int end(long state) {
        return (int) (mix(state ^ TAIL_MULTIPLIER, MULTIPLIER) >>> Integer.SIZE);
    }

    /** Returns the hash of a string. */
    public int of(String text) {
        long state = begin();
        for (int i = 0; i < text.length(); i++) {
            state = next(state, text.charAt(i));
        }
        return end(state);
    }

    private static long tail(byte[] bytes, int from, int to) {
        long value = 0;
        for (int i = from; i < to; i++) {
            value = value << Byte.SIZE | bytes[i] & 0xFF;
        }
        return value;
    }

    private static long mix(long a, long b) {
        return Math.multiplyHigh(a, b) ^ a * b;
    }
}
