package dev.baton.server.file;

import java.nio.file.Path;

/**
 * The settings of a {@link FileStorage}.
 *
 * @param dataDir directory of the snapshots; the files are in its subdirectory {@code version-2}
 * @param logDir directory of the log; it can be the same
 * @param forceSync whether the storage syncs appended entries before it reports them as durable
 * @param preallocBytes maximum number of bytes to preallocate for a log file, 0 for none
 * @param compress whether the storage compresses new snapshots with gzip
 * @param trustEmpty whether recovery replays logs without a snapshot onto an empty tree
 * @param autocreate whether empty directories are an empty database even without a file named {@code initialize}
 * @param slowSyncMillis threshold for reporting a slow log sync
 * @param hashSeed seed for the hash tables of the tree, see {@link dev.baton.server.tree.DataTree#DataTree(long)}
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
        long hashSeed) {
    private static final long DEFAULT_PREALLOC_BYTES = 64L << 20;
    private static final long SLOW_SYNC_MILLIS = 1_000;

    /** Returns options with one directory for all files, and the defaults of the server. */
    public static FileStorageOptions in(Path dir) {
        return new FileStorageOptions(dir, dir, true, DEFAULT_PREALLOC_BYTES, false, false, true, SLOW_SYNC_MILLIS, 1);
    }

    public FileStorageOptions withPreallocBytes(long bytes) {
        return new FileStorageOptions(
                dataDir, logDir, forceSync, bytes, compress, trustEmpty, autocreate, slowSyncMillis, hashSeed);
    }

    public FileStorageOptions withCompress(boolean gz) {
        return new FileStorageOptions(
                dataDir, logDir, forceSync, preallocBytes, gz, trustEmpty, autocreate, slowSyncMillis, hashSeed);
    }

    public FileStorageOptions withTrustEmpty(boolean trust) {
        return new FileStorageOptions(
                dataDir, logDir, forceSync, preallocBytes, compress, trust, autocreate, slowSyncMillis, hashSeed);
    }

    public FileStorageOptions withAutocreate(boolean create) {
        return new FileStorageOptions(
                dataDir, logDir, forceSync, preallocBytes, compress, trustEmpty, create, slowSyncMillis, hashSeed);
    }

    public FileStorageOptions withLogDir(Path dir) {
        return new FileStorageOptions(
                dataDir, dir, forceSync, preallocBytes, compress, trustEmpty, autocreate, slowSyncMillis, hashSeed);
    }
}
