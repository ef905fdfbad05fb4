package dev.baton.simulation.disk;

import dev.baton.simulation.context.SeededRandom;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The bytes of one file, in the page cache and on the device. Both arrays are zero-filled beyond the file size. */
final class SimFile {
    private static final int SECTOR_BYTES = 512;

    private byte[] cached;
    private int size;
    private byte[] durable;
    private int durableSize;

    /** The range that contains all writes since the last sync. */
    private int writtenFrom = Integer.MAX_VALUE;

    private int writtenTo;

    /** The smallest size that the file has had since the last sync. */
    private int sizeMin;

    /** Creates a file with this durable content. */
    SimFile(byte[] content) {
        cached = content.clone();
        durable = content.clone();
        size = content.length;
        durableSize = size;
        sizeMin = size;
    }

    int size() {
        return size;
    }

    byte[] content() {
        return Arrays.copyOf(cached, size);
    }

    /** Returns whether there are unsynced writes. */
    boolean isDirty() {
        return writtenTo > 0;
    }

    /**
     * Reads into the buffer, starting at the given file position. Returns the number of bytes read, or -1 at the end of
     * the file.
     */
    int read(ByteBuffer target, int position) {
        if (position >= size) {
            return -1;
        }
        int length = Math.min(target.remaining(), size - position);
        target.put(cached, position, length);
        return length;
    }

    void write(ByteBuffer source, int position, int length) {
        int end = position + length;
        if (end > cached.length) {
            cached = Arrays.copyOf(cached, Math.max(end, 2 * cached.length));
            durable = Arrays.copyOf(durable, cached.length);
        }
        source.get(cached, position, length);
        size = Math.max(size, end);
        writtenFrom = Math.min(writtenFrom, position);
        writtenTo = Math.max(writtenTo, end);
    }

    void truncate(int newSize) {
        if (newSize < size) {
            Arrays.fill(cached, newSize, size, (byte) 0);
            size = newSize;
            sizeMin = Math.min(sizeMin, size);
        }
    }

    void sync() {
        Arrays.fill(durable, Math.min(sizeMin, durableSize), durableSize, (byte) 0);
        if (isDirty()) {
            System.arraycopy(cached, writtenFrom, durable, writtenFrom, writtenTo - writtenFrom);
        }
        durableSize = size;
        sizeMin = size;
        writtenFrom = Integer.MAX_VALUE;
        writtenTo = 0;
    }

    /**
     * Returns whether the given content, which a power cut has left, includes any unsynced data. The caller must
     * already have ruled out that all unsynced data has survived.
     */
    boolean isTorn(byte[] left) {
        return !Arrays.equals(left, 0, left.length, durable, 0, left.length);
    }

    /**
     * Returns the content after a power cut. Any subset of the written sectors survives, and the file size is the old
     * one, the new one, or the size after only some of the writes.
     */
    byte[] afterPowerCut(SeededRandom random) {
        int length = random.oneIn(2) ? size : durableSize;
        if (size > durableSize && random.oneIn(3)) {
            length = Math.max(durableSize, random.between(durableSize, size) / SECTOR_BYTES * SECTOR_BYTES);
        }
        byte[] left = Arrays.copyOf(durable, length);
        int keptOfFour = random.nextInt(5);
        int end = Math.min(writtenTo, Math.min(size, length));
        for (int at = writtenFrom; at < end; ) {
            int next = Math.min(end, (at / SECTOR_BYTES + 1) * SECTOR_BYTES);
            if (random.nextInt(4) < keptOfFour) {
                System.arraycopy(cached, at, left, at, next - at);
            }
            at = next;
        }
        return left;
    }
}
