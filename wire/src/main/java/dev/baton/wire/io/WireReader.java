package dev.baton.wire.io;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes big-endian numbers, strings, buffers and vectors from a range of a byte array. Every length and count is
 * checked against the remaining bytes before use, so no allocation exceeds a small multiple of the input size. This
 * class is not thread-safe. Call {@link #reset(byte[], int, int)} to reuse an instance.
 *
 * <p>All returned values are copies that do not share the array.
 */
public final class WireReader {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final byte[] EMPTY = new byte[0];

    private byte[] bytes;
    private int position;
    private int limit;

    public WireReader(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    /** Creates a reader for {@code length} bytes of {@code bytes}, starting at {@code offset}. */
    public WireReader(byte[] bytes, int offset, int length) {
        this.bytes = bytes;
        reset(bytes, offset, length);
    }

    /** Points this reader at another range. */
    public void reset(byte[] newBytes, int offset, int length) {
        java.util.Objects.checkFromIndexSize(offset, length, newBytes.length);
        bytes = newBytes;
        position = offset;
        limit = offset + length;
    }

    /** Returns an independent reader over the unread bytes. */
    public WireReader duplicate() {
        return new WireReader(bytes, position, remaining());
    }

    /** Returns the number of unread bytes. */
    public int remaining() {
        return limit - position;
    }

    /** Returns the index of the next byte in the array. */
    public int position() {
        return position;
    }

    public byte readByte() {
        require(1);
        return bytes[position++];
    }

    /** Reads a one-byte boolean. Any non-zero value is true. */
    public boolean readBoolean() {
        return readByte() != 0;
    }

    public int readInt() {
        require(Integer.BYTES);
        int value = (int) INT.get(bytes, position);
        position += Integer.BYTES;
        return value;
    }

    /** Returns the next four bytes as an int, without consuming them. */
    public int peekInt() {
        require(Integer.BYTES);
        return (int) INT.get(bytes, position);
    }

    public long readLong() {
        require(Long.BYTES);
        long value = (long) LONG.get(bytes, position);
        position += Long.BYTES;
        return value;
    }

    /** Reads a string that must not be null. */
    public String readString() {
        String value = readNullableString();
        if (value == null) {
            throw new MalformedRecordException("null string where a value is required");
        }
        return value;
    }

    /**
     * Reads the path of an operation that accepts any string. Null becomes the empty path, which Apache ZooKeeper
     * treats the same way.
     */
    public String readUncheckedPath() {
        String path = readNullableString();
        return path == null ? "" : path;
    }

    /** Reads a string; length -1 means null. */
    public @Nullable String readNullableString() {
        int length = readLength("string");
        if (length < 0) {
            return null;
        }
        String value = Utf8.decode(bytes, position, length);
        position += length;
        return value;
    }

    /** Reads a buffer; length -1 means null, which differs from an empty buffer. */
    public byte @Nullable [] readNullableBuffer() {
        int length = readLength("buffer");
        return length < 0 ? null : readBytes(length);
    }

    /** Reads exactly {@code length} bytes. */
    public byte[] readBytes(int length) {
        require(length);
        if (length == 0) {
            return EMPTY;
        }
        byte[] value = new byte[length];
        System.arraycopy(bytes, position, value, 0, length);
        position += length;
        return value;
    }

    public void skip(int length) {
        require(length);
        position += length;
    }

    /**
     * Reads a vector's element count and checks that the remaining bytes can hold that many elements.
     *
     * @param minElementBytes the minimum size of an encoded element, at least 1
     * @return the count, or -1 for a null vector
     */
    public int readCount(int minElementBytes) {
        int count = readInt();
        if (count < -1 || count > remaining() / minElementBytes) {
            throw new MalformedRecordException(
                    "a vector of " + count + " elements does not fit in the remaining " + remaining() + " bytes");
        }
        return count;
    }

    /** Reads a vector, or returns null if its count is -1. */
    public <T> @Nullable List<T> readNullableList(int minElementBytes, WireDecoder<T> element) {
        int count = readCount(minElementBytes);
        if (count < 0) {
            return null;
        }
        List<T> list = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            list.add(element.read(this));
        }
        return java.util.Collections.unmodifiableList(list);
    }

    /** Reads a vector, and returns an empty list for a null vector. */
    public <T> List<T> readList(int minElementBytes, WireDecoder<T> element) {
        List<T> list = readNullableList(minElementBytes, element);
        return list == null ? List.of() : list;
    }

    /** Reads a vector of non-null strings, and returns an empty list for a null vector. */
    public List<String> readStrings() {
        return readList(Integer.BYTES, WireReader::readString);
    }

    /** Throws an exception if there are unread bytes. */
    public void expectEnd() {
        if (remaining() != 0) {
            throw new MalformedRecordException(remaining() + " unexpected bytes after the record");
        }
    }

    private int readLength(String what) {
        int length = readInt();
        if (length < -1 || length > remaining()) {
            throw new MalformedRecordException(
                    what + " of length " + length + " does not fit in the remaining " + remaining() + " bytes");
        }
        return length;
    }

    private void require(int count) {
        if (count < 0 || count > limit - position) {
            throw new MalformedRecordException(
                    "truncated record: expected " + count + " more bytes, but only " + remaining() + " remain");
        }
    }
}
