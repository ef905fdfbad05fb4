package dev.baton.server.storage;

/**
 * How long the server took to load its data at startup.
 *
 * @param totalMillis the total time
 * @param snapshotMillis the time to find and load the snapshot
 * @param logMillis the time to replay the log after the snapshot
 * @param txnCount the number of transactions replayed
 */
public record StartTimes(long totalMillis, long snapshotMillis, long logMillis, long txnCount) {
    /** All zeros, for a server that has not loaded its data yet. */
    public static final StartTimes NONE = new StartTimes(0, 0, 0, 0);
}
