package dev.baton.server.statemachine;

import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.TreeSnapshotter;
import dev.baton.server.zab.PeerCommand;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a snapshot of the data tree to each learner that needs one, in slices between transactions. Each learner has a
 * separate snapshot, and the learners take turns, so a slow learner does not delay the others. Transactions that are
 * committed meanwhile stay in the leader's in-memory log and are sent after the snapshot.
 */
final class TreeSender {
    private final ServerOutbox out;
    private final DataTree tree;
    private final LongSupplier oldStateBytesMax;
    private final SortedSet<Long> wanted = new TreeSet<>();
    private final SortedSet<Long> congested = new TreeSet<>();
    private final SortedMap<Long, TreeSnapshotter> running = new TreeMap<>();

    /** The learner that received the last slice. */
    private long lastServed = Long.MIN_VALUE;

    /**
     * @param oldStateBytesMax the maximum memory that running snapshots may use for copies of znodes that have since
     *     changed
     */
    TreeSender(ServerOutbox out, DataTree tree, LongSupplier oldStateBytesMax) {
        this.out = out;
        this.tree = tree;
        this.oldStateBytesMax = oldStateBytesMax;
    }

    /** Records that a learner needs a full snapshot. */
    void want(long learner) {
        wanted.add(learner);
    }

    /** Drops the snapshot of a learner whose connection has closed. */
    void forget(long learner) {
        wanted.remove(learner);
        congested.remove(learner);
        TreeSnapshotter snapshotter = running.remove(learner);
        if (snapshotter != null) {
            snapshotter.cancel();
        }
    }

    /** Drops the snapshots of all learners. */
    void forgetAll() {
        wanted.clear();
        congested.clear();
        running.values().forEach(TreeSnapshotter::cancel);
        running.clear();
    }

    void congestion(long learner, boolean much) {
        if (much) {
            congested.add(learner);
        } else {
            congested.remove(learner);
        }
    }

    /**
     * Starts snapshots for the learners added since the last call. The server calls this method between transactions.
     */
    void begin() {
        for (long learner : wanted) {
            TreeSnapshotter begun = tree.beginSnapshot(oldStateBytesMax);
            running.put(learner, begun);
            out.add(new PeerCommand.SnapshotBegin(learner, begun.zxid()));
        }
        wanted.clear();
    }

    /** Returns whether {@link #slice()} has something to do. */
    boolean isReady() {
        return next() != null;
    }

    /** Returns the next learner to receive a slice, or null if no connection can accept data. */
    private @Nullable Long next() {
        Long first = null;
        for (SortedMap.Entry<Long, TreeSnapshotter> each : running.entrySet()) {
            long learner = each.getKey();
            if (!congested.contains(learner) || each.getValue().hasEnded()) {
                if (learner > lastServed) {
                    return learner;
                }
                first = first == null ? Long.valueOf(learner) : first;
            }
        }
        return first;
    }

    /**
     * Writes a slice for the next learner.
     *
     * @return the outcome if its snapshot has finished, or null if the learner needs more slices
     */
    @Nullable
    End slice() {
        Long learner = next();
        TreeSnapshotter snapshotter = learner == null ? null : running.get(learner);
        if (learner == null || snapshotter == null) {
            return null;
        }
        lastServed = learner;
        long zxid = snapshotter.zxid();
        if (snapshotter.hasEnded()) {
            running.remove(learner);
            out.report(events -> events.snapshotOvertaken(zxid, "member " + learner));
            return new End(learner, zxid, false);
        }
        boolean more = snapshotter.emitTurn(bytes -> out.add(new PeerCommand.SnapshotBytes(learner, bytes)));
        if (more) {
            return null;
        }
        out.add(new PeerCommand.SnapshotEnd(learner));
        running.remove(learner);
        return new End(learner, zxid, true);
    }

    /**
     * The outcome of sending a snapshot to a learner.
     *
     * @param complete whether the whole snapshot was sent; if not, the learner must reconnect
     */
    record End(long learner, long zxid, boolean complete) {}
}
