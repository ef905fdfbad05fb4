package dev.baton.server.file;

import java.nio.file.Path;

/**
 * The settings of a {@link FileStorage}.
 *
 * @param dataDir the snapshot directory; the files are in its {@code version-2} subdirectory
 * @param logDir the transaction log directory, which may be the same as {@code dataDir}
 * @param forceSync whether the storage syncs appended entries before it reports them as durable
 * @param preallocBytes the maximum number of bytes to preallocate for a log file, or 0 for none
 * @param compress whether the storage compresses new snapshots with gzip
 * @param trustEmpty whether recovery replays logs without a snapshot onto an empty tree
 * @param autocreate whether empty directories count as an empty database even without a file named {@code initialize}
 * @param slowSyncMillis the threshold for reporting a slow log sync
 * @param hashSeed the seed for the tree's hash tables; see {@link dev.baton.server.tree.DataTree#DataTree(long)}
 * @param memberId the server's ID in its ensemble, or {@link #STANDALONE}
 */
public record FileStorageOptions(
        Path dataDir,
        Path logDir,
        boolean forceSync,
        long preallocBytes,
        boolean compress,
        boolean trustEmpty,
        boolean autocreate,
        long slowSyncMillis,
        long hashSeed,
        long memberId) {
    /** The {@link #memberId()} of a server that cannot get lost data back, because there is no other voter. */
    public static final long STANDALONE = -1;

    private static final long DEFAULT_PREALLOC_BYTES = 64L << 20;
    private static final long SLOW_SYNC_MILLIS = 1_000;

    /** Returns the default options, with a single directory for all files. */
    public static FileStorageOptions in(Path dir) {
        return new FileStorageOptions(
                dir, dir, true, DEFAULT_PREALLOC_BYTES, false, false, true, SLOW_SYNC_MILLIS, 1, STANDALONE);
    }

    public FileStorageOptions withPreallocBytes(long bytes) {
        return new FileStorageOptions(
                dataDir,
                logDir,
                forceSync,
                bytes,
                compress,
                trustEmpty,
                autocreate,
                slowSyncMillis,
                hashSeed,
                memberId);
    }

    public FileStorageOptions withLogDir(Path dir) {
        return new FileStorageOptions(
                dataDir,
                dir,
                forceSync,
                preallocBytes,
                compress,
                trustEmpty,
                autocreate,
                slowSyncMillis,
                hashSeed,
                memberId);
    }
}
