package dev.baton.server.admin;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * File statistics and the certificate's expiry. They are read on another thread, since a slow disk would block the
 * event loop.
 *
 * @param snapshotDirBytes the total size of the snapshots
 * @param logDirBytes the total size of the logs
 * @param snapshotDirFreeBytes the free space on the snapshot disk, or negative if unknown
 * @param logDirFreeBytes the free space on the log disk, or negative if unknown
 * @param lastSnapshot the newest snapshot, or null if there is none
 * @param certificateExpires when the first TLS certificate expires, or null if there is none
 * @param readMillis when the values were read, in milliseconds since the Unix epoch
 */
public record FileFacts(
        long snapshotDirBytes,
        long logDirBytes,
        long snapshotDirFreeBytes,
        long logDirFreeBytes,
        @Nullable Snapshot lastSnapshot,
        @Nullable Instant certificateExpires,
        long readMillis) {
    /** Placeholder values until the first read. */
    public static final FileFacts NONE = new FileFacts(0, 0, -1, -1, null, null, 0);

    /**
     * A snapshot file on disk.
     *
     * @param zxid the zxid at which the snapshot started
     * @param wallMillis the time at which it was completed
     */
    public record Snapshot(long zxid, long wallMillis) {}
}
