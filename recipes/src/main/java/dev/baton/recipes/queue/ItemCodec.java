package dev.baton.recipes.queue;

import dev.baton.client.DataCodec;
import dev.baton.client.error.ErrorContext;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.node.MalformedValueException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes items as Curator's {@code ItemSerializer} does: a version, then for each item a type byte, the length and the
 * bytes, then an end byte. A znode usually has one item.
 */
final class ItemCodec {
    private static final int VERSION = 0x0001_0001;
    private static final byte ITEM = 1;
    private static final byte END = 2;

    private ItemCodec() {}

    static byte[] encode(byte[] item) {
        return ByteBuffer.allocate(Integer.BYTES + 1 + Integer.BYTES + item.length + 1)
                .putInt(VERSION)
                .put(ITEM)
                .putInt(item.length)
                .put(item)
                .put(END)
                .array();
    }

    /** Returns the value of an item. It runs the codec of the user, so the event loop must not call it. */
    static <T> T valueOf(byte[] item, DataCodec<T> codec, ErrorContext context) {
        try {
            return codec.decode(item);
        } catch (RuntimeException e) {
            throw RecipeUtils.withStackTrace(
                    new MalformedValueException(context, "the codec cannot decode " + item.length + " bytes", e));
        }
    }

    /**
     * Returns the items of a znode.
     *
     * @throws IOException if the data do not have this format
     */
    static List<byte[]> decode(byte[] data) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(data);
        if (in.remaining() < Integer.BYTES + 1 || in.getInt() != VERSION) {
            throw new IOException("the data do not begin with the version of an item");
        }
        List<byte[]> items = new ArrayList<>();
        while (in.hasRemaining()) {
            byte type = in.get();
            if (type == END) {
                return items;
            }
            int length = type == ITEM && in.remaining() >= Integer.BYTES ? in.getInt() : -1;
            if (length < 0 || length > in.remaining()) {
                throw new IOException("the item is truncated or damaged");
            }
            byte[] item = new byte[length];
            in.get(item);
            items.add(item);
        }
        return items;
    }
}
