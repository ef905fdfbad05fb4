package dev.baton.simulation.check;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Converts between numbers and znode data. */
public final class Values {
    private static final int LARGE_BYTES = 30_000;

    private Values() {}

    public static byte[] bytes(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    /** Returns a large payload that contains the number. A few such writes fill a queue with a small limit. */
    public static byte[] largeBytes(long value) {
        return ByteBuffer.allocate(LARGE_BYTES).putLong(value).array();
    }

    /** Returns the number in the data, or 0 if the data is not a number. */
    public static long of(byte @Nullable [] data) {
        return data != null && (data.length == Long.BYTES || data.length == LARGE_BYTES)
                ? ByteBuffer.wrap(data).getLong()
                : 0;
    }
}
