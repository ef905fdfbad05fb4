package dev.baton.recipes.internal.queue.layout;

import dev.baton.client.DataCodec;
import dev.baton.client.error.ErrorContext;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.node.MalformedValueException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Encodes items as Curator's {@code ItemSerializer} does: a version, then for each item a type byte, the length and the
 * bytes, then an end byte. A znode usually has one item. Curator stops reading at the end byte, so a trace context can
 * follow it, and then a zero byte and the key of a task. A later release may append another zero byte and further data.
 */
public final class ItemCodec {
    private static final int VERSION = 0x0001_0001;
    private static final byte ITEM = 1;
    private static final byte END = 2;

    static final int TRACE_BYTES_MAX = 512;

    /** The values stored in a znode, and everything after its end byte. */
    @SuppressWarnings("ArrayRecordComponent") // contents are never compared
    public record Content(List<byte[]> values, byte[] trailer) {
        /** Returns the trace context, or an empty string. */
        public String traceContext() {
            int end = endOfField(0);
            return end > TRACE_BYTES_MAX ? "" : new String(trailer, 0, end, StandardCharsets.UTF_8);
        }

        public Optional<String> key() {
            int start = endOfField(0) + 1;
            int length = endOfField(start) - start;
            return length == 0
                    ? Optional.empty()
                    : Optional.of(new String(trailer, start, length, StandardCharsets.UTF_8));
        }

        private int endOfField(int start) {
            int end = start;
            while (end < trailer.length && trailer[end] != 0) {
                end++;
            }
            return end;
        }
    }

    private ItemCodec() {}

    /**
     * Encodes an item. A trace context that does not fit its field is omitted, because a part of it would be useless.
     *
     * @param key empty if there is none. It has no U+0000
     */
    public static byte[] encode(byte[] item, String traceContext, String key) {
        boolean fits =
                traceContext.getBytes(StandardCharsets.UTF_8).length <= TRACE_BYTES_MAX && traceContext.indexOf(0) < 0;
        String trailer = (fits ? traceContext : "") + (key.isEmpty() ? "" : "\0" + key);
        return encode(item, trailer.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the key in a znode's data, which may be malformed. */
    public static Optional<String> keyOf(byte[] data) {
        try {
            return decode(data).key();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns the part of a log line that names a key. A key is user input, and must not begin a line of its own. */
    public static String describeKey(Optional<String> key) {
        return key.map(text -> ", key=" + text.replaceAll("[\\p{Cc}\\u2028\\u2029]", "?"))
                .orElse("");
    }

    /** Encodes an item with the {@linkplain Content#trailer() trailer} of the one that it replaces. */
    public static byte[] encode(byte[] item, byte[] trailer) {
        return ByteBuffer.allocate(Integer.BYTES + 1 + Integer.BYTES + item.length + 1 + trailer.length)
                .putInt(VERSION)
                .put(ITEM)
                .putInt(item.length)
                .put(item)
                .put(END)
                .put(trailer)
                .array();
    }

    /** Decodes the value of an item. This runs the user's codec, so it must not be called on the event loop. */
    public static <T> T valueOf(byte[] item, DataCodec<T> codec, ErrorContext context) {
        try {
            return codec.decode(item);
        } catch (RuntimeException e) {
            throw Failures.withStackTrace(new MalformedValueException(context, e));
        }
    }

    /**
     * Returns the items stored in a znode, and its trace context.
     *
     * @throws IOException if the data is malformed or has no item
     */
    public static Content decode(byte[] data) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(data);
        if (in.remaining() < Integer.BYTES + 1 || in.getInt() != VERSION) {
            throw new IOException("the data does not begin with the queue item format version");
        }
        List<byte[]> items = new ArrayList<>();
        while (in.hasRemaining()) {
            byte type = in.get();
            if (type == END) {
                break;
            }
            int length = type == ITEM && in.remaining() >= Integer.BYTES ? in.getInt() : -1;
            if (length < 0 || length > in.remaining()) {
                throw new IOException("the item is truncated or corrupt");
            }
            byte[] item = new byte[length];
            in.get(item);
            items.add(item);
        }
        if (items.isEmpty()) {
            throw new IOException("the item has no value");
        }
        return new Content(items, Arrays.copyOfRange(data, in.position(), data.length));
    }
}
