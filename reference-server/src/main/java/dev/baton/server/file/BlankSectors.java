package dev.baton.server.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Counts the disk sectors of a log batch that contain only zeros. The writer stores this count with the batch. After a
 * power cut, a sector that was never written also reads as zeros, so a higher count during recovery shows that the
 * batch is incomplete.
 *
 * <p>The first bytes of a batch are treated as zeros. They overwrite the previous batch's {@link BatchEnd} mark, so a
 * sector that was never written would still hold that mark instead of zeros.
 */
final class BlankSectors {
    /** The smallest unit that disks write atomically. */
    static final int SECTOR_BYTES = 512;

    private static final int CHUNK_BYTES = 1 << 18;

    private long position;
    private long ignoredUpTo;
    private boolean blank;
    private int count;

    /** @param position the file offset at which the batch starts */
    void begin(long position) {
        this.position = position;
        this.ignoredUpTo = position + BatchEnd.BYTES;
        this.blank = position % SECTOR_BYTES == 0;
        this.count = 0;
    }

    /** Counts the all-zero sectors in the next part of the batch, which is given by the buffer's remaining bytes. */
    void add(ByteBuffer bytes) {
        int at = bytes.position();
        while (at < bytes.limit()) {
            int length = (int) Math.min(bytes.limit() - at, SECTOR_BYTES - position % SECTOR_BYTES);
            if (blank) {
                int ignored = (int) Math.max(0, Math.min(length, ignoredUpTo - position));
                blank = isZero(bytes, at + ignored, at + length);
            }
            at += length;
            position += length;
            if (position % SECTOR_BYTES == 0) {
                count += blank ? 1 : 0;
                blank = true;
            }
        }
    }

    private static boolean isZero(ByteBuffer bytes, int from, int to) {
        for (int i = from; i < to; i++) {
            if (bytes.get(i) != 0) {
                return false;
            }
        }
        return true;
    }

    int count() {
        return count;
    }

    /** Counts the blank sectors of a batch in a file. */
    static int count(FileChannel channel, long from, long to) throws IOException {
        BlankSectors sectors = new BlankSectors();
        sectors.begin(from);
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
        long at = from;
        while (at < to) {
            chunk.clear().limit((int) Math.min(chunk.capacity(), to - at));
            int read = channel.read(chunk, at);
            if (read <= 0) {
                break;
            }
            at += read;
            sectors.add(chunk.flip());
        }
        return sectors.count();
    }
}
