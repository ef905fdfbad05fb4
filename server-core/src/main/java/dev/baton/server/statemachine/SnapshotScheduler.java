package dev.baton.server.statemachine;

import dev.baton.server.statemachine.MemoryBudget.Share;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.tree.TreeSnapshotter;
import dev.baton.server.verify.Verify;
import dev.baton.server.zab.StorageOp;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the server takes a snapshot, writes it slice by slice, and requests purges. A failed snapshot is retried
 * after a short delay, since old log files cannot be deleted without one.
 *
 * @protocol storage.md#6-fuzzy-snapshots-recovery
 */
final class SnapshotScheduler {
    private static final long NEVER = Long.MAX_VALUE;
    private static final int SHARE_STEPS = 1000;

    /** The delay before retrying a failed snapshot. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * How many bytes of a snapshot go to the disk at a time. If the log is on the same disk, its syncs wait for them, so
     * one sync of a whole snapshot would stall all writes.
     */
    private static final int SYNC_BYTES = 2 << 20;

    private final SnapshotPolicy policy;
    private final LongSupplier oldStateBytesMax;
    private final ServerContext context;
    private long seed;
    private long txnsSince;
    private long bytesSince;

    /** The random fraction of the policy's thresholds at which the next snapshot is due. */
    private double share;

    /** Whether the disk has no snapshot to recover from, or the last snapshot attempt failed. */
    private boolean missing;

    /** Whether an operator is waiting for a snapshot. */
    private boolean requested;

    /** Whether the storage has yet to report the result of the last snapshot. */
    private boolean open;

    /** The snapshot in progress, if it still has slices to write. */
    private @Nullable TreeSnapshotter running;

    private long unsyncedBytes;
    private long begunNanos;
    private long retryNanos = NEVER;
    private long nextPurgeNanos = NEVER;

    SnapshotScheduler(ServerContext context, RecoveredState state, LongSupplier oldStateBytesMax) {
        this.oldStateBytesMax = oldStateBytesMax;
        this.context = context;
        this.policy = context.config.snapshots();
        this.seed = context.config.seed();
        this.txnsSince = state.logTxnsSinceSnapshot();
        this.bytesSince = state.logBytesSinceSnapshot();
        // A server cannot recover from a log without any snapshot, so the first snapshot does not wait for the
        // thresholds.
        this.missing = state.snapshotZxid() == RecoveredState.NO_SNAPSHOT;
        drawShare();
    }

    /** Schedules the first purge to run at startup, so that restarting the server frees space on a full disk. */
    void start() {
        if (policy.purgeIntervalMillis() > 0) {
            nextPurgeNanos = context.nowNanos;
        }
    }

    void logged(int bytes) {
        txnsSince++;
        bytesSince += bytes;
    }

    /** Requests a snapshot, even if nothing has changed since the last one. */
    void request() {
        requested = true;
    }

    long nextDeadlineNanos() {
        return Math.min(nextPurgeNanos, retryNanos);
    }

    void run() {
        if (context.nowNanos >= nextPurgeNanos) {
            context.out.add(new StorageOp.Purge(policy.retainCount()));
            nextPurgeNanos = context.nowNanos + TimeUnit.MILLISECONDS.toNanos(policy.purgeIntervalMillis());
        }
        if (context.nowNanos >= retryNanos) {
            retryNanos = NEVER;
            missing = true;
        }
    }

    /**
     * Begins a snapshot if one is due. The server calls this method between transactions, when the tree contains only
     * committed changes.
     */
    void beginIfDue() {
        boolean due = missing || requested || policy.isDue(txnsSince, bytesSince, context.tree, share);
        if (!due || open) {
            return;
        }
        if (txnsSince > 0) {
            context.out.add(new StorageOp.Roll());
        }
        TreeSnapshotter snapshotter = context.tree.beginSnapshot(oldStateBytesMax);
        running = snapshotter;
        unsyncedBytes = 0;
        begunNanos = context.nowNanos;
        open = true;
        missing = false;
        requested = false;
        retryNanos = NEVER;
        txnsSince = 0;
        bytesSince = 0;
        drawShare();
        long zxid = snapshotter.zxid();
        context.out.add(new StorageOp.SnapshotBegin(zxid));
        context.out.report(events -> events.snapshotBegun(zxid));
    }

    /**
     * Writes the next slice of the running snapshot.
     *
     * @param diskAccepts whether the storage can accept more bytes now
     * @return whether more slices remain
     */
    boolean slice(boolean diskAccepts) {
        TreeSnapshotter snapshotter = running;
        if (snapshotter == null) {
            return false;
        }
        if (snapshotter.hasEnded()) {
            abort();
            context.out.report(events -> events.snapshotOvertaken(snapshotter.zxid(), "disk"));
            return false;
        }
        if (!diskAccepts) {
            return true;
        }
        boolean more = snapshotter.emitTurn(this::write);
        if (!more) {
            running = null;
            context.out.add(new StorageOp.SnapshotCommit(snapshotter.digest()));
        }
        return more;
    }

    private void write(byte[] bytes) {
        unsyncedBytes += bytes.length;
        // Syncing slows the snapshot down to the speed of the disk. If clients change the tree faster than that, the
        // copies of old znodes would reach their limit and cancel the snapshot, so let the page cache take the rest.
        boolean sync = unsyncedBytes >= SYNC_BYTES && context.tree.oldStateBytes() <= oldStateBytesMax.getAsLong() / 8;
        if (sync) {
            unsyncedBytes = 0;
        }
        context.out.add(new StorageOp.SnapshotBytes(bytes, sync));
    }

    private void abort() {
        running = null;
        context.out.add(new StorageOp.SnapshotAbort());
    }

    /**
     * Aborts the running snapshot because the storage is replacing the tree. The storage already has a snapshot of the
     * new tree, or a log that leads to it. An operator's request stays pending and applies to the new tree.
     */
    void replacingTree() {
        if (running != null) {
            running.cancel();
            abort();
        }
        missing = false;
        txnsSince = 0;
        bytesSince = 0;
    }

    /** Records that the snapshot was written to disk, or that it failed. */
    void done(long zxid, boolean ok) {
        open = false;
        if (ok) {
            context.counters.snapshotTaken(context.nowNanos - begunNanos);
        } else {
            retryNanos = context.nowNanos + RETRY_NANOS;
        }
        context.out.report(events -> events.snapshotEnded(zxid, ok));
    }

    /** Throws if the running snapshots keep more copies of modified znodes in memory than the limit allows. */
    void verify() {
        long bytes = context.tree.oldStateBytes();
        long max = context.limits.memory().max(Share.SNAPSHOTS);
        Verify.that(bytes <= max, "the memory retained for a snapshot must stay within its limit", bytes, max);
    }

    /** Picks a random fraction of the thresholds for the next snapshot, from 0.5 (inclusive) to 1 (exclusive). */
    private void drawShare() {
        seed += 0x9E3779B97F4A7C15L;
        long mixed = (seed ^ seed >>> 30) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
        share = (SHARE_STEPS + Math.floorMod(mixed ^ mixed >>> 31, SHARE_STEPS)) / (2.0 * SHARE_STEPS);
    }
}
