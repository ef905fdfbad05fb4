package dev.baton.server.stats;

/**
 * Statistics about this member's part in the ensemble. Totals are counted since startup.
 *
 * @param voterCount the voters in the active configuration
 * @param syncedNonVoterCount the learners served by this leader that are neither voters nor observers
 * @param syncedObserverCount the observers that this member serves
 * @param pendingSyncCount the client syncs waiting for confirmation by a quorum
 * @param leadingMillis how long this member has been the leader, or 0
 * @param lookingCount how many times this member has started looking for a leader
 * @param snapshotSyncCount the learners that this member has synchronized with a snapshot
 * @param logSyncCount the learners that this member has synchronized from the log
 * @param times how long the steps of the protocol took
 */
public record MemberStats(
        int voterCount,
        int syncedNonVoterCount,
        int syncedObserverCount,
        int pendingSyncCount,
        long leadingMillis,
        long lookingCount,
        long snapshotSyncCount,
        long logSyncCount,
        long proposalReceivedCount,
        long commitReceivedCount,
        MemberTimes times) {
    /** The statistics of a standalone server. */
    public static final MemberStats NONE = new MemberStats(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, MemberTimes.NONE);
}
