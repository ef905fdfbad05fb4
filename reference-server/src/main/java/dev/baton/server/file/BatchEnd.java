package dev.baton.server.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.zip.Adler32;
import org.jspecify.annotations.Nullable;

/**
 * An end-of-batch mark, which is written to the transaction log after each batch of records and overwritten by the next
 * batch. It says which bytes may not be durable yet, so that recovery can distinguish an interrupted write from damage.
 *
 * <p>The mark begins with zeros, which every server reads as the end of the log. It is shorter than a record, so no
 * part of it remains after the next write.
 *
 * @param unsyncedBytes the number of bytes before the mark that were not yet synced when the mark was written
 * @param blankSectors the number of sectors in those bytes that contain only zeros; see {@link BlankSectors}
 */
record BatchEnd(long unsyncedBytes, int blankSectors) {
    private static final int ZERO_BYTES = LogFormat.RECORD_HEADER_BYTES;

    /**
     * The last byte of the end-of-batch mark. It is non-zero, so that the end of the mark can be found in a zero-padded
     * file.
     */
    private static final byte LAST_BYTE = 'E';

    /** The length of the end-of-batch mark in bytes. */
    static final int BYTES = ZERO_BYTES + Long.BYTES + Integer.BYTES + Integer.BYTES + 1;

    void putInto(ByteBuffer target) {
        target.put(new byte[ZERO_BYTES])
                .putLong(unsyncedBytes)
                .putInt(blankSectors)
                .putInt(checksum())
                .put(LAST_BYTE);
    }

    private int checksum() {
        Adler32 adler = new Adler32();
        adler.update(ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(unsyncedBytes)
                .putInt(blankSectors)
                .flip());
        return (int) adler.getValue();
    }

    /** Returns the end-of-batch mark at a position in a file, or null if there is none. */
    static @Nullable BatchEnd read(FileChannel channel, long position) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        while (position >= 0 && bytes.hasRemaining() && channel.read(bytes, position + bytes.position()) > 0) {
            // read until the buffer is full
        }
        if (bytes.flip().limit() < BYTES || bytes.getLong() != 0 || bytes.getInt() != 0) {
            return null;
        }
        BatchEnd found = new BatchEnd(bytes.getLong(), bytes.getInt());
        return bytes.getInt() == found.checksum() && bytes.get() == LAST_BYTE ? found : null;
    }

    /**
     * Durably truncates the file at a position, and then appends an end-of-batch mark that declares everything before
     * it durable. The order matters: after a crash, a mark followed by old records would look like damage.
     */
    static void seal(FileChannel channel, long position) throws IOException {
        channel.truncate(position);
        channel.force(true);
        ByteBuffer mark = ByteBuffer.allocate(BYTES);
        new BatchEnd(0, 0).putInto(mark);
        mark.flip();
        while (mark.hasRemaining()) {
            channel.write(mark, position + mark.position());
        }
        channel.force(true);
    }
}
