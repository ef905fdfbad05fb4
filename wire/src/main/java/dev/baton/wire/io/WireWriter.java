package dev.baton.wire.io;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes big-endian numbers, strings, buffers, vectors and frames into a growable byte array. This class is not
 * thread-safe. Call {@link #clear()} to reuse an instance and its array.
 */
public final class WireWriter {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final int DEFAULT_CAPACITY = 256;
    private static final int CAPACITY_MAX = Integer.MAX_VALUE - 8;

    private byte[] bytes;
    private int size;

    public WireWriter() {
        this(DEFAULT_CAPACITY);
    }

    public WireWriter(int capacity) {
        bytes = new byte[capacity];
    }

    /** Returns the number of bytes written so far. */
    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    /** Returns the backing array. Its first {@link #size()} bytes are valid until the next write. */
    public byte[] array() {
        return bytes;
    }

    public byte[] toByteArray() {
        return Arrays.copyOf(bytes, size);
    }

    /** Discards the content but keeps the array. */
    public void clear() {
        size = 0;
    }

    /** Discards the content, and also the array if it is larger than {@code capacityKept} bytes. */
    public void clear(int capacityKept) {
        size = 0;
        if (bytes.length > capacityKept) {
            bytes = new byte[DEFAULT_CAPACITY];
        }
    }

    /** Removes everything after the first {@code newSize} bytes. */
    public void truncate(int newSize) {
        Objects.checkIndex(newSize, size + 1);
        size = newSize;
    }

    public void writeByte(int value) {
        ensure(1);
        bytes[size++] = (byte) value;
    }

    public void writeBoolean(boolean value) {
        writeByte(value ? 1 : 0);
    }

    public void writeInt(int value) {
        ensure(Integer.BYTES);
        INT.set(bytes, size, value);
        size += Integer.BYTES;
    }

    public void writeLong(long value) {
        ensure(Long.BYTES);
        LONG.set(bytes, size, value);
        size += Long.BYTES;
    }

    /** Overwrites four previously written bytes. */
    public void patchInt(int at, int value) {
        Objects.checkFromIndexSize(at, Integer.BYTES, size);
        INT.set(bytes, at, value);
    }

    /** Writes raw bytes without a length prefix. */
    public void writeBytes(byte[] source, int offset, int length) {
        ensure(length);
        System.arraycopy(source, offset, bytes, size, length);
        size += length;
    }

    /** Writes a length-prefixed buffer; null is written as length -1. */
    public void writeBuffer(byte @Nullable [] value) {
        if (value == null) {
            writeInt(-1);
            return;
        }
        writeInt(value.length);
        writeBytes(value, 0, value.length);
    }

    /** Writes a UTF-8 string prefixed with its length in bytes; null is written as length -1. */
    public void writeString(@Nullable String value) {
        if (value == null) {
            writeInt(-1);
            return;
        }
        int length = value.length();
        ensure(Integer.BYTES + length);
        int at = size + Integer.BYTES;
        for (int i = 0; i < length; i++) {
            char c = value.charAt(i);
            if (c >= 0x80) {
                writeBuffer(value.getBytes(StandardCharsets.UTF_8));
                return;
            }
            bytes[at + i] = (byte) c;
        }
        INT.set(bytes, size, length);
        size = at + length;
    }

    /** Writes a vector; null is written as count -1. */
    public <T> void writeList(@Nullable List<T> elements, BiConsumer<WireWriter, T> encoder) {
        if (elements == null) {
            writeInt(-1);
            return;
        }
        writeInt(elements.size());
        for (T element : elements) {
            encoder.accept(this, element);
        }
    }

    /** Writes a vector of strings. */
    public void writeStrings(List<String> strings) {
        writeInt(strings.size());
        for (String element : strings) {
            writeString(element);
        }
    }

    /** Starts a frame and reserves space for its length. Returns the mark to pass to {@link #endFrame(int)}. */
    public int beginFrame() {
        int mark = size;
        writeInt(0);
        return mark;
    }

    /** Finishes the frame started at {@code mark} by filling in its length, which excludes the length field itself. */
    public void endFrame(int mark) {
        patchInt(mark, size - mark - Integer.BYTES);
    }

    private void ensure(int extra) {
        if (bytes.length - size < extra) {
            grow(extra);
        }
    }

    private void grow(int extra) {
        long needed = (long) size + extra;
        if (needed > CAPACITY_MAX) {
            throw new IllegalStateException("a record of " + needed + " bytes is too large for an array");
        }
        bytes = Arrays.copyOf(bytes, (int) Math.min(CAPACITY_MAX, Math.max(needed, 2L * bytes.length)));
    }
}
