package dev.baton.server.file;

import java.nio.ByteBuffer;
import java.util.zip.Adler32;

/**
 * Constants of the transaction log file.
 *
 * @protocol storage.md#2-transaction-log-file
 */
final class LogFormat {
    /** "ZKLG". */
    static final int MAGIC = 0x5A4B4C47;

    static final int VERSION = 2;

    /** Length of the file header: magic number, version and database id. */
    static final int HEADER_BYTES = 16;

    /**
     * Position of the database id in the header, which Apache ZooKeeper leaves 0 and never uses. If a file begins with
     * a new epoch, Baton stores the zxid of the preceding transaction there. The zxids alone cannot show that the end
     * of an epoch is missing, because a new epoch may follow any counter.
     */
    static final int PREVIOUS_ZXID_OFFSET = 8;

    /** Length of the checksum and the length field in front of an entry. */
    static final int RECORD_HEADER_BYTES = 12;

    /** The byte after each entry. A record without it is not complete. */
    static final byte END_OF_RECORD = 'B';

    /** The size of a record, excluding its entry. */
    static final int RECORD_OVERHEAD_BYTES = RECORD_HEADER_BYTES + 1;

    /** Length of the transaction header, with which every entry begins. */
    static final int ENTRY_BYTES_MIN = 32;

    /** Position of the zxid in an entry, after session id and cxid. */
    static final int ZXID_OFFSET = 12;

    /** Position of the leader's clock time in an entry, after the zxid. */
    static final int TIME_OFFSET = 20;

    private LogFormat() {}

    /** Returns the header of a file, ready to be written. */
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

    /** Returns the leader's clock time of an encoded entry. */
    static long timeOf(byte[] entry) {
        return ByteBuffer.wrap(entry).getLong(TIME_OFFSET);
    }

    /** Returns an entry as a record of a log file. */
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
