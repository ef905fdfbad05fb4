package dev.baton.server.net;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/**
 * Accumulates a connection's bytes until they form complete frames. Usually a read contains only complete frames, which
 * pass through the event loop's shared array without being retained. Otherwise this buffer keeps the rest in its own
 * array, which grows with the received bytes.
 */
public final class FrameBuffer {
    private static final byte[] NONE = new byte[0];

    /**
     * The spare capacity, in bytes, allowed in the array that a connection keeps between reads. The array may be at
     * most four times the needed length plus this amount.
     */
    private static final int KEPT_BYTES_SLACK_MAX = 4096;

    private byte[] kept = NONE;
    private int keptLength;
    private byte[] window = NONE;
    private int start;
    private int end;

    /**
     * Consumes all bytes of a socket read. They are readable, after any bytes retained from earlier reads, until
     * {@link #keepRest()} is called.
     */
    public void accept(ByteBuf read, SharedArray shared) {
        accept(read, shared, Integer.MAX_VALUE);
    }

    /**
     * Like {@link #accept(ByteBuf, SharedArray)}, for when the size of the incomplete frame is known.
     *
     * @param expectedBytes the size beyond which the array grows only as far as necessary
     */
    public void accept(ByteBuf read, SharedArray shared, int expectedBytes) {
        int length = read.readableBytes();
        if (keptLength == 0) {
            window = shared.atLeast(length);
            read.readBytes(window, 0, length);
            end = length;
        } else {
            if (kept.length - keptLength < length) {
                kept = Arrays.copyOf(
                        kept, Math.max(keptLength + length, (int) Math.min(expectedBytes, 2L * keptLength)));
            }
            read.readBytes(kept, keptLength, length);
            window = kept;
            end = keptLength + length;
        }
        start = 0;
    }

    /** Returns the array that holds the readable bytes. */
    public byte[] array() {
        return window;
    }

    /** Returns the index in {@link #array()} of the first unread byte. */
    public int position() {
        return start;
    }

    /** Returns the number of unread bytes. */
    public int readable() {
        return end - start;
    }

    /** Returns the next four bytes as an int, without consuming them. They must be readable. */
    public int peekInt() {
        return window[start] << 24
                | (window[start + 1] & 0xFF) << 16
                | (window[start + 2] & 0xFF) << 8
                | window[start + 3] & 0xFF;
    }

    /** Skips the given number of unread bytes. */
    public void skip(int bytes) {
        start += bytes;
    }

    /**
     * Retains the unread bytes for the next read. The array returned by {@link #array()} must not be used afterwards.
     */
    public void keepRest() {
        int rest = end - start;
        if (rest == 0) {
            kept = NONE;
        } else if (window == kept && kept.length <= KEPT_BYTES_SLACK_MAX + 4L * rest) {
            // Skip the copy if the bytes are already at the front. Otherwise every read of a large frame would copy all
            // of its earlier bytes again.
            if (start > 0) {
                System.arraycopy(kept, start, kept, 0, rest);
            }
        } else {
            kept = Arrays.copyOfRange(window, start, end);
        }
        keptLength = rest;
        window = NONE;
        start = 0;
        end = 0;
    }

    /** Returns the memory that this buffer keeps between reads. */
    public int keptBytes() {
        return kept.length;
    }

    /** Discards all buffered bytes. */
    public void clear() {
        start = end;
        keepRest();
    }

    /**
     * Drops the bytes that were kept for the next socket read. The bytes of the current read, if any, stay readable.
     */
    public void release() {
        kept = NONE;
        keptLength = 0;
    }

    /** A scratch array shared by all connections of an event loop. */
    public static final class SharedArray {
        private byte[] array = new byte[1 << 16];

        byte[] atLeast(int length) {
            if (array.length < length) {
                array = new byte[length];
            }
            return array;
        }
    }
}
