package dev.baton.server.tree;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Packs a znode's name and data into one array. Separate arrays would cost a sixth of a small znode's memory.
 *
 * <p>The array starts with a little-endian base-128 varint: twice the length of the name, plus one if there is no data.
 * The name and the data follow.
 */
final class ZnodeContent {
    private static final int MORE = 0x80;

    private ZnodeContent() {}

    /** Allocates the content array for a name and data of the given lengths, with the name already filled in. */
    static byte[] allocate(byte[] nameSource, int nameOffset, int nameLength, int dataLength, boolean noData) {
        int head = nameLength << 1 | (noData ? 1 : 0);
        byte[] content = new byte[headBytes(head) + nameLength + dataLength];
        int at = 0;
        int rest = head;
        while (rest >= MORE) {
            content[at++] = (byte) (rest | MORE);
            rest >>>= 7;
        }
        content[at++] = (byte) rest;
        System.arraycopy(nameSource, nameOffset, content, at, nameLength);
        return content;
    }

    static byte[] of(byte[] nameSource, int nameOffset, int nameLength, byte @Nullable [] data) {
        if (data == null) {
            return allocate(nameSource, nameOffset, nameLength, 0, true);
        }
        byte[] content = allocate(nameSource, nameOffset, nameLength, data.length, false);
        System.arraycopy(data, 0, content, content.length - data.length, data.length);
        return content;
    }

    /** Returns the length of the array for a name and data of the given lengths. */
    static long lengthOf(int nameLength, long dataLength) {
        return headBytes(nameLength << 1) + nameLength + dataLength;
    }

    static int nameOffset(byte[] content) {
        int at = 0;
        while (content[at] < 0) {
            at++;
        }
        return at + 1;
    }

    static int nameLength(byte[] content) {
        return head(content) >>> 1;
    }

    static boolean hasData(byte[] content) {
        return (content[0] & 1) == 0;
    }

    static int dataOffset(byte[] content) {
        return nameOffset(content) + nameLength(content);
    }

    static boolean nameEquals(byte[] content, byte[] bytes, int offset, int length) {
        int nameOffset = nameOffset(content);
        return nameLength(content) == length
                && Arrays.equals(content, nameOffset, nameOffset + length, bytes, offset, offset + length);
    }

    static int compareNames(byte[] first, byte[] second) {
        return Arrays.compare(
                first, nameOffset(first), dataOffset(first), second, nameOffset(second), dataOffset(second));
    }

    private static int head(byte[] content) {
        int value = content[0];
        if (value >= 0) {
            return value;
        }
        value &= MORE - 1;
        for (int at = 1, shift = 7; ; at++, shift += 7) {
            int next = content[at];
            value |= (next & MORE - 1) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    private static int headBytes(int head) {
        return head < MORE ? 1 : (Integer.SIZE - Integer.numberOfLeadingZeros(head) + 6) / 7;
    }
}
