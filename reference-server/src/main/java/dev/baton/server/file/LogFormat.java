package dev.baton.server.file;

import java.nio.ByteBuffer;
import java.util.zip.Adler32;

/**
 * Constants for the transaction log file format.
 *
 * @protocol storage.md#2-transaction-log-file
 */
final class LogFormat {
    /** The magic number of a log file: "ZKLG" in ASCII. */
    static final int MAGIC = 0x5A4B4C47;

    static final int VERSION = 2;

    /** The length of the file header: magic number, version and database ID. */
    static final int HEADER_BYTES = 16;

    /**
     * The offset of the database ID in the header, which Apache ZooKeeper leaves 0 and never uses. If a file begins
     * with a new epoch, Baton stores the zxid of the preceding transaction there. The zxids alone cannot show that the
     * end of an epoch is missing, because a new epoch may follow any counter.
     */
    static final int PREVIOUS_ZXID_OFFSET = 8;

    /** The size of the checksum and length fields that precede an entry. */
    static final int RECORD_HEADER_BYTES = 12;

    /** The byte that terminates each record. A record without it is incomplete. */
    static final byte END_OF_RECORD = 'B';

    /** The size of a record, excluding its entry. */
    static final int RECORD_OVERHEAD_BYTES = RECORD_HEADER_BYTES + 1;

    /** The length of the transaction header, which starts every entry. */
    static final int ENTRY_BYTES_MIN = 32;

    /** The offset of the zxid in an entry, after the session ID and the cxid. */
    static final int ZXID_OFFSET = 12;

    /** The offset of the leader's timestamp in an entry, after the zxid. */
    static final int TIME_OFFSET = 20;

    private LogFormat() {}

    /** Returns a log file header, ready to be written. */
    static ByteBuffer header() {
        return ByteBuffer.allocate(HEADER_BYTES)
                .putInt(MAGIC)
                .putInt(VERSION)
                .putLong(0)
                .flip();
    }

    /** Returns the zxid of an encoded entry. */
    static long zxidOf(byte[] entry) {
        return ByteBuffer.wrap(entry).getLong(ZXID_OFFSET);
    }

    /** Returns the leader's timestamp from an encoded entry. */
    static long timeOf(byte[] entry) {
        return ByteBuffer.wrap(entry).getLong(TIME_OFFSET);
    }

    /** Wraps an entry in a log record. */
    static ByteBuffer record(byte[] entry) {
        Adler32 adler = new Adler32();
        adler.update(entry);
        return ByteBuffer.allocate(entry.length + RECORD_OVERHEAD_BYTES)
                .putLong(adler.getValue())
                .putInt(entry.length)
                .put(entry)
                .put(END_OF_RECORD)
                .flip();
    }
}
