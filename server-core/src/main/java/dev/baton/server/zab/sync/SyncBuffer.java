package dev.baton.server.zab.sync;

import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import dev.baton.server.zab.log.ZxidRanges;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds the entries that a learner receives during synchronization, until it appends them to its log. It keeps the
 * proposals in order, and the position up to which the leader sent COMMIT. The learner logs proposals without a COMMIT
 * only after UPTODATE, since they may never be committed.
 */
public final class SyncBuffer {
    /** The memory overhead of a buffered entry. */
    private static final int ENTRY_OVERHEAD_BYTES = 64;

    private final List<LogEntry> committedEntries = new ArrayList<>();
    private final ArrayDeque<LogEntry> openEntries = new ArrayDeque<>();
    private final long covered;
    private final ZxidRanges zxids;
    private long committedBytes;
    private long committed;

    private SyncBuffer(long base, long covered) {
        this.covered = covered;
        zxids = ZxidRanges.startingAt(base);
        committed = base;
    }

    /**
     * Creates a buffer for entries after {@code base}, which is the end of the learner's history after the leader's
     * DIFF or TRUNC.
     */
    public static SyncBuffer behind(long base) {
        return new SyncBuffer(base, Long.MIN_VALUE);
    }

    /**
     * Creates a buffer for entries after a snapshot at {@code base}. Some leaders serialize the tree while it is
     * changing and also send proposals that the snapshot already contains. The buffer skips those.
     */
    public static SyncBuffer afterSnapshot(long base) {
        return new SyncBuffer(base, base);
    }

    /** Returns the last zxid in the history, including the buffered entries. */
    public long last() {
        return zxids.last();
    }

    /** Returns the last zxid for which the leader sent COMMIT, or the buffer's base zxid if there is none. */
    public long committed() {
        return committed;
    }

    /**
     * Adds a proposal.
     *
     * @return false if the proposal leaves a gap or conflicts with an earlier one, which is a protocol violation
     */
    public boolean onProposal(LogEntry entry) {
        if (entry.zxid() <= last()) {
            // The leader sends a proposal twice if it was uncommitted when this learner connected.
            boolean known = entry.zxid() > zxids.floor() && entry.zxid() <= committed && zxids.contains(entry.zxid());
            return entry.zxid() <= covered || known || openEntries.contains(entry);
        }
        if (!Zxid.follows(entry.zxid(), last())) {
            return false;
        }
        openEntries.add(entry);
        zxids.append(entry.zxid());
        return true;
    }

    /**
     * Handles a COMMIT for a proposal and all earlier ones.
     *
     * @return false if there is no such proposal
     */
    public boolean onCommit(long zxid) {
        if (zxid > zxids.floor() && !zxids.contains(zxid)) {
            return false;
        }
        committed = Math.max(committed, zxid);
        while (!openEntries.isEmpty() && openEntries.element().zxid() <= committed) {
            LogEntry entry = openEntries.remove();
            committedEntries.add(entry);
            committedBytes += entry.sizeBytes() + ENTRY_OVERHEAD_BYTES;
        }
        return true;
    }

    /** Removes and returns the committed proposals, in order. */
    public List<LogEntry> takeCommitted() {
        List<LogEntry> taken = List.copyOf(committedEntries);
        committedEntries.clear();
        committedBytes = 0;
        return taken;
    }

    /** Returns the memory used by the entries that {@link #takeCommitted} would return. */
    public long committedBytes() {
        return committedBytes;
    }

    /** Removes and returns all remaining proposals, in order. */
    public List<LogEntry> takeRest() {
        committedEntries.addAll(openEntries);
        openEntries.clear();
        return takeCommitted();
    }
}
