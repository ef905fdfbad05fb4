package dev.baton.server.statemachine;

import dev.baton.server.prepare.PreparedTxn;
import dev.baton.server.prepare.TxnPreparer;
import dev.baton.server.tree.DataTree;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayDeque;

/**
 * Deletes empty containers and expired TTL nodes. A pass starts at each interval and continues until nothing is left,
 * in small steps with pauses in between so that clients are not affected. Before each deletion, the znode is checked
 * again against the state that includes all pending proposals, so a child created in the meantime prevents the
 * deletion.
 *
 * @protocol client-wire.md#7-operation-semantics
 */
final class Reaper {
    /**
     * The maximum number of znodes deleted in one step. A step checks up to twice as many, since it also checks their
     * parents.
     */
    static final int STEP_ZNODES_MAX = 128;

    /**
     * A step also stops after this many path characters, since checking a path takes time proportional to its length.
     */
    private static final int STEP_CHARS_MAX = 64 << 10;

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long NANOS_PER_MINUTE = 60_000 * NANOS_PER_MILLI;
    private static final long STEP_NANOS = 5 * NANOS_PER_MILLI;
    private static final long NEVER = Long.MAX_VALUE;

    /** If the rate is limited, a step deletes at most as many znodes as the rate allows in this time. */
    private static final long BURST_NANOS = 100 * NANOS_PER_MILLI;

    private final ReaperPolicy policy;
    private final ServerContext context;
    private final Proposer proposer;
    private final TxnPreparer preparer;
    private final ArrayDeque<String> due = new ArrayDeque<>();
    private final long stepDeletionsMax;

    // Deletions use at most half of the proposal capacity. Clients keep the rest, and session expiry has its reserve.
    private final int inFlightMax;
    private final int inFlightCharsMax;

    /** The number of deletions proposed since all were last applied, and the total length of their paths. */
    private int inFlightCount;

    private long inFlightChars;

    /** The zxid of the last deletion. */
    private long lastZxid;

    /** Whether the pass needs another search after the znodes in {@link #due}. */
    private boolean moreDue;

    private int unreportedCount;

    /** The time used to decide whether a znode is due. It is never ahead of the wall clock. */
    private long reapMillis;

    private long reapMillisNanos;

    private long nextPassNanos = NEVER;

    /**
     * The earliest time of the next step. It also applies across passes, so that short intervals respect the rate
     * limit.
     */
    private long nextStepNanos = Long.MIN_VALUE;

    Reaper(ServerContext context, Proposer proposer, TxnPreparer preparer) {
        this.context = context;
        this.proposer = proposer;
        this.preparer = preparer;
        policy = context.config.reaper();
        stepDeletionsMax = policy.limitsRate()
                ? Math.min(STEP_ZNODES_MAX, Math.max(1, policy.perMinuteMax() * BURST_NANOS / NANOS_PER_MINUTE))
                : STEP_ZNODES_MAX;
        inFlightMax = Math.max(1, context.limits.proposalCountMax() / 2);
        inFlightCharsMax = Math.max(1, context.limits.proposalBytesMax() / 8);
    }

    /** Starts reaping when this server becomes the leader. */
    void start() {
        reapMillis = context.wallMillis;
        reapMillisNanos = context.nowNanos;
        if (policy.checkIntervalMillis() > 0) {
            nextPassNanos = context.nowNanos + policy.checkIntervalMillis() * NANOS_PER_MILLI;
        }
    }

    /** Stops when this server no longer leads. */
    void stop() {
        due.clear();
        moreDue = false;
        lastZxid = 0;
        nextPassNanos = NEVER;
        report();
    }

    long nextDeadlineNanos() {
        return isInPass() ? Math.min(nextPassNanos, nextStepNanos) : nextPassNanos;
    }

    private boolean isInPass() {
        return moreDue || !due.isEmpty();
    }

    void run() {
        long now = context.nowNanos;
        if (now >= nextPassNanos) {
            nextPassNanos = now + policy.checkIntervalMillis() * NANOS_PER_MILLI;
            if (!isInPass()) {
                nextStepNanos = Math.max(nextStepNanos, now);
            }
            moreDue = true;
            report();
        }
        if (isInPass() && now >= nextStepNanos) {
            int deleted = step();
            long rateNanos = policy.limitsRate() ? deleted * NANOS_PER_MINUTE / policy.perMinuteMax() : 0;
            // Schedule from when this step was due, so that late turns don't lower the rate.
            nextStepNanos = Math.max(nextStepNanos + Math.max(STEP_NANOS, rateNanos), now + 1);
            if (!isInPass()) {
                report();
            }
        }
    }

    /** Proposes the next few deletions, and returns their number. */
    private int step() {
        // Search again only once all proposed deletions are applied, or the search would find the same znodes.
        if (context.tree.lastZxid() >= lastZxid) {
            inFlightCount = 0;
            inFlightChars = 0;
            if (due.isEmpty()) {
                search();
            }
        }
        // While a voter is lagging, take only one step after each client write. Running freely would leave that voter
        // behind, and waiting for it would starve the reaper, since clients refill its backlog as soon as it shrinks.
        if (context.zab.lastZxid() == lastZxid && context.zab.awaitsSlowVoter()) {
            return 0;
        }
        int deleted = 0;
        long chars = 0;
        for (int checked = 0; checked < 2 * STEP_ZNODES_MAX && chars < STEP_CHARS_MAX; checked++) {
            if (due.isEmpty() || deleted == stepDeletionsMax || !hasRoom()) {
                break;
            }
            String path = due.remove();
            chars += path.length();
            deleted += deleteIfDue(path) ? 1 : 0;
        }
        return deleted;
    }

    private boolean hasRoom() {
        return inFlightCount < inFlightMax && inFlightChars < inFlightCharsMax && proposer.hasReserveCapacity();
    }

    private boolean deleteIfDue(String path) {
        PreparedTxn txn = preparer.reap(path, reapMillis(), policy.neverUsedMillis(), proposer.nextServerContext(0));
        if (txn == null) {
            return false;
        }
        lastZxid = txn.entry().zxid();
        proposer.propose(txn);
        inFlightCount++;
        inFlightChars += path.length();
        unreportedCount++;
        context.counters.reapedCount++;
        String parent = ZnodePath.parentKey(path);
        if (!parent.isEmpty()) {
            // Check the parent next, since this may have been its last child. Nested containers would otherwise need
            // one pass per level.
            due.addFirst(parent);
        }
        return true;
    }

    private void search() {
        advanceReapMillis();
        DataTree.Reapable found = context.tree.reapable(reapMillis, policy.neverUsedMillis(), inFlightMax);
        due.addAll(found.paths());
        // The pass finishes with the first complete search. If it continued while there was anything to delete, it
        // would delete the container of a busy lock every time the lock was free.
        moreDue = !found.complete();
    }

    private long reapMillis() {
        return Math.min(reapMillis, context.wallMillis);
    }

    /**
     * Follows the wall clock, but advances at most 25% faster than elapsed time. If an operator or a hypervisor sets
     * the clock forward by hours, clients still have time to renew their TTL nodes.
     */
    private void advanceReapMillis() {
        long passedMillis = (context.nowNanos - reapMillisNanos) / NANOS_PER_MILLI;
        reapMillis = Math.min(context.wallMillis, reapMillis + passedMillis + passedMillis / 4);
        reapMillisNanos += passedMillis * NANOS_PER_MILLI;
    }

    /** Reports once for each pass or interval. A line for each step would crowd everything else out of the log. */
    private void report() {
        int nodeCount = unreportedCount;
        unreportedCount = 0;
        if (nodeCount > 0) {
            context.out.report(events -> events.reaped(nodeCount));
        }
    }
}
