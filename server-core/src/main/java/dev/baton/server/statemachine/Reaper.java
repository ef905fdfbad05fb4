package dev.baton.server.statemachine;

import dev.baton.server.prepare.PreparedTxn;
import dev.baton.server.prepare.TxnPreparer;
import java.util.ArrayDeque;

/**
 * Deletes containers and TTL nodes that are due. The reaper searches for them at intervals and proposes their deletion
 * at a bounded rate. Before each deletion, it checks the znode again, against the state after all proposals. A child
 * that was created meanwhile therefore prevents the deletion.
 *
 * @protocol client-wire.md#7-operation-semantics
 */
final class Reaper {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long NANOS_PER_MINUTE = 60_000 * NANOS_PER_MILLI;

    /** The reaper proposes deletions in batches. One batch contains as many as the rate allows in this time. */
    private static final long BATCH_NANOS = 100 * NANOS_PER_MILLI;

    private final ReaperPolicy policy;
    private final ServerContext context;
    private final Proposer proposer;
    private final TxnPreparer preparer;
    private final ArrayDeque<String> due = new ArrayDeque<>();
    private final int batchMax;
    private final long batchNanos;

    /** Whether the last search found as many znodes as it requested, so that there may be more. */
    private boolean moreDue;

    /** The time that decides whether a znode is due. It is never later than the clock of this machine. */
    private long reapMillis;

    private long reapMillisNanos;

    private long nextSearchNanos = Long.MAX_VALUE;
    private long nextBatchNanos = Long.MAX_VALUE;

    Reaper(ServerContext context, Proposer proposer, TxnPreparer preparer) {
        this.context = context;
        this.proposer = proposer;
        this.preparer = preparer;
        policy = context.config.reaper();
        batchMax = (int) Math.max(1, policy.perMinuteMax() * BATCH_NANOS / NANOS_PER_MINUTE);
        batchNanos = batchMax * NANOS_PER_MINUTE / policy.perMinuteMax();
    }

    /** Starts to delete znodes when this server begins to lead. */
    void start() {
        reapMillis = context.wallMillis;
        reapMillisNanos = context.nowNanos;
        if (policy.checkIntervalMillis() > 0) {
            nextSearchNanos = context.nowNanos + policy.checkIntervalMillis() * NANOS_PER_MILLI;
        }
    }

    /** Stops when this server no longer leads. */
    void stop() {
        due.clear();
        moreDue = false;
        nextSearchNanos = Long.MAX_VALUE;
        nextBatchNanos = Long.MAX_VALUE;
    }

    long nextDeadlineNanos() {
        return Math.min(nextSearchNanos, nextBatchNanos);
    }

    void run() {
        long now = context.nowNanos;
        if (now >= nextSearchNanos) {
            nextSearchNanos = now + policy.checkIntervalMillis() * NANOS_PER_MILLI;
            search();
        }
        if (now >= nextBatchNanos) {
            reapBatch();
        }
    }

    /**
     * Searches for as many znodes as the rate allows within an interval. If there are more, the next search follows
     * after these deletions.
     */
    private void search() {
        if (!due.isEmpty()) {
            return;
        }
        long rate = policy.perMinuteMax() * policy.checkIntervalMillis() * NANOS_PER_MILLI / NANOS_PER_MINUTE;
        int max = (int) Math.min(Math.max(batchMax, rate), 1 << 20);
        advanceReapMillis();
        due.addAll(context.tree.reapable(reapMillis, policy.neverUsedMillis(), max));
        moreDue = due.size() == max;
        if (!due.isEmpty() && nextBatchNanos == Long.MAX_VALUE) {
            nextBatchNanos = context.nowNanos;
        }
    }

    /**
     * Follows the clock of this machine, but at most a quarter faster than the time that has passed. When an operator or
     * a hypervisor sets the clock forward by hours, clients still have time to renew their TTL nodes.
     */
    private void advanceReapMillis() {
        long passedMillis = (context.nowNanos - reapMillisNanos) / NANOS_PER_MILLI;
        reapMillis = Math.min(context.wallMillis, reapMillis + passedMillis + passedMillis / 4);
        reapMillisNanos = context.nowNanos;
    }

    private void reapBatch() {
        int reaped = 0;
        while (reaped < batchMax && !due.isEmpty() && !proposer.isFull()) {
            PreparedTxn txn = preparer.reap(due.remove(), policy.neverUsedMillis(), proposer.nextOfServer(0));
            if (txn != null) {
                proposer.propose(txn);
                reaped++;
            }
        }
        if (reaped > 0) {
            context.counters.reapedCount += reaped;
            int nodeCount = reaped;
            context.out.report(events -> events.reaped(nodeCount));
        }
        // The next batch counts from the time when this one was due, so that late turns do not lower the rate.
        nextBatchNanos = Math.max(nextBatchNanos + batchNanos, context.nowNanos);
        if (due.isEmpty() && moreDue) {
            search();
        }
        if (due.isEmpty()) {
            nextBatchNanos = Long.MAX_VALUE;
        }
    }
}
