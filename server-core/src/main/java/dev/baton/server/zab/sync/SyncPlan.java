package dev.baton.server.zab.sync;

import dev.baton.server.zab.log.Zxid;
import dev.baton.server.zab.log.ZxidRanges;

/**
 * How to bring a learner's history in line with the leader's.
 *
 * <table>
 * <caption>The plan for a learner whose last zxid is P</caption>
 * <tr><td>P is in the history and committed.</td><td>DIFF from P.</td></tr>
 * <tr><td>P is in the history, but not committed.</td>
 *     <td>TRUNC to the last committed zxid, then continue as for DIFF.</td></tr>
 * <tr><td>P is the start of an epoch.</td>
 *     <td>DIFF from the last zxid before P. The learner has that epoch's initial history, and so does the
 *     leader.</td></tr>
 * <tr><td>The last zxid Q before P is in the same epoch.</td>
 *     <td>TRUNC to Q, or to the last committed zxid if that is earlier. One leader wrote all entries of an epoch, so
 *     the histories agree up to Q.</td></tr>
 * <tr><td>Otherwise, or if P precedes the known history.</td>
 *     <td>SNAP, because the leader cannot tell where the histories diverge.</td></tr>
 * </table>
 *
 * @param action the first message to the learner
 * @param source where the leader reads the transactions between {@code from} and the start of the window
 * @param from the end of the learner's history after the action; for SNAP, the snapshot determines it
 * @protocol quorum-wire.md#6-phase-2-synchronization
 */
public record SyncPlan(Action action, Source source, long from) {
    /** The type of the first message that the leader sends to the learner. */
    public enum Action {
        DIFF,
        TRUNC,
        SNAP
    }

    /** Where the leader reads the transactions that the learner is missing. */
    public enum Source {
        /** The in-memory log window. The leader reads nothing from disk. */
        WINDOW,
        /** The log on disk, up to the first entry that is still in memory. */
        LOG,
        /** The learner gets a snapshot of the tree instead of log entries. */
        SNAPSHOT
    }

    /**
     * Returns the plan for one learner.
     *
     * @param learnerLast the learner's last zxid, P
     * @param history the leader's history
     * @param committed the end of the committed part of that history. A learner may treat all its entries as committed
     *     when it starts serving, so the leader has it truncate uncommitted entries first and resends them as proposals
     *     (ZOOKEEPER-3911)
     * @param windowFloor the zxid after which all entries are in memory
     * @param logEntriesMax the maximum number of entries to read from disk, beyond which a snapshot is cheaper
     */
    public static SyncPlan of(
            long learnerLast, ZxidRanges history, long committed, long windowFloor, long logEntriesMax) {
        if (learnerLast < history.floor()) {
            return snapshot();
        }
        long common = history.floorOf(learnerLast);
        boolean prefix = common == learnerLast || Zxid.isStart(learnerLast);
        boolean sameEpoch = Zxid.epoch(common) == Zxid.epoch(learnerLast) && !Zxid.isStart(common);
        if (!prefix && !sameEpoch) {
            return snapshot();
        }
        return prefix && common <= committed
                ? fromLogOrWindow(Action.DIFF, common, history, windowFloor, logEntriesMax)
                : fromLogOrWindow(Action.TRUNC, Math.min(common, committed), history, windowFloor, logEntriesMax);
    }

    /** Returns the plan to send a snapshot, which works whatever the learner's history is. */
    public static SyncPlan snapshot() {
        return new SyncPlan(Action.SNAP, Source.SNAPSHOT, Zxid.NONE);
    }

    private static SyncPlan fromLogOrWindow(
            Action action, long from, ZxidRanges history, long windowFloor, long logEntriesMax) {
        if (from >= windowFloor) {
            return new SyncPlan(action, Source.WINDOW, from);
        }
        return history.countBetween(from, windowFloor) <= logEntriesMax
                ? new SyncPlan(action, Source.LOG, from)
                : snapshot();
    }
}
