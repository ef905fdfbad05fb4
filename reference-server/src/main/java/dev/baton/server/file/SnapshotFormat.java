package dev.baton.server.file;

/**
 * Constants for the snapshot file format.
 *
 * @protocol storage.md#5-snapshot-file
 */
final class SnapshotFormat {
    /** The magic number of a snapshot file: "ZKSN" in ASCII. */
    static final int MAGIC = 0x5A4B534E;

    static final int VERSION = 2;
    static final long DATABASE_ID = -1;

    /** The string that follows every checksum. */
    static final String SEAL = "/";

    /** The size of the last zxid and its checksum, at the end of a snapshot. */
    static final int LAST_ZXID_BYTES = 21;

    /** The version of the tree digest algorithm. */
    static final int DIGEST_VERSION = 2;

    private SnapshotFormat() {}
}
