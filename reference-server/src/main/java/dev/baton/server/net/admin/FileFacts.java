package dev.baton.server.net.admin;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * File statistics and the certificate's expiry. They are read on another thread, since a slow disk would block the
 * event loop.
 *
 * @param snapshotDirBytes total size of the snapshots
 * @param logDirBytes total size of the logs
 * @param snapshotDirFreeBytes free space on the disk of the snapshots, negative if unknown
 * @param logDirFreeBytes free space on the disk of the log, negative if unknown
 * @param lastSnapshot the newest snapshot, or null if there is none
 * @param certificateExpires expiry of the TLS certificate, or null if there is none
 * @param hostName name of this machine
 * @param readMillis when the values were read, in milliseconds since 1970
 */
public record FileFacts(
        long snapshotDirBytes,
        long logDirBytes,
        long snapshotDirFreeBytes,
        long logDirFreeBytes,
        @Nullable Snapshot lastSnapshot,
        @Nullable Instant certificateExpires,
        String hostName,
        long readMillis) {
    /** Placeholder values until the first read. */
    public static final FileFacts NONE = new FileFacts(0, 0, -1, -1, null, null, "<NA>", 0);

    /**
     * A snapshot on the disk.
     *
     * @param zxid the transaction at which it began
     * @param wallMillis time at which it was completed
     */
    public record Snapshot(long zxid, long wallMillis) {}
}
