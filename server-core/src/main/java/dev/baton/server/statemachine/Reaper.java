package dev.baton.server.statemachine;

import dev.baton.server.prepare.PreparedTxn;
import dev.baton.server.prepare.TxnPreparer;
import dev.baton.server.stats.Counter;
import dev.baton.server.tree.DataTree;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Deletes empty containers and expired TTL nodes. A pass starts at each interval, or earlier if they pile up, and
 * continues until nothing is left, in small steps with pauses in between so that clients are not affected. Before each
 * deletion, the znode is checked again against the state that includes all pending proposals, so a child created in the
 * meantime prevents the deletion.
 *
 * @protocol client-wire.md#7-operation-semantics
 */
final class Reaper {
    /**
     * The maximum number of znodes that one step of the reaper deletes. A step checks up to twice as many, since it
     * also checks their parents.
     */
    static final int STEP_ZNODES_MAX = 128;

    /**
     * The average path length that a step of the reaper allows for each deletion. Checking a path takes time
     * proportional to its length, so a step stops early if the paths are longer.
     */
    private static final int CHARS_PER_ZNODE = 512;

    /**
     * The reaper starts its next pass early once the memory used by childless containers and TTL nodes has grown by
     * this many bytes, the equivalent of about 17,000 empty containers.
     */
    private static final long EARLY_PASS_BYTES = 4 << 20;

    /**
     * Limits how often a pass may start ahead of schedule: once per second at the default check interval, and
     * proportionally less often at a longer one.
     */
    private static final int PASSES_PER_INTERVAL_MAX = 60;

    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long NEVER = Long.MAX_VALUE;

    /**
     * The maximum burst under a rate limit: one step may delete as many znodes as the limit allows in this much time.
     */
    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ReaperPolicy policy;
    private final ServerContext context;
    private final Proposer proposer;
    private final TxnPreparer preparer;
    private final ArrayDeque<String> due = new ArrayDeque<>();
    private final int stepDeletionsMax;

    // Deletions use at most half of the capacity for proposals. The rest is left to clients; session expiry has
    // separate capacity.
    private final int inFlightMax;
    private final int inFlightCharsMax;

    /** The paths and zxids of the deletions that are proposed but not yet applied, oldest first. */
    private final Map<String, Long> inFlight = new LinkedHashMap<>();

    private long inFlightChars;

    /**
     * The last observed value of {@link DataTree#reapableCreateCount}, which shows how many containers and TTL nodes
     * have been created since.
     */
    private long createCount;

    /**
     * The number of extra deletions allowed in this pass, to keep up with clients that create containers and TTL nodes
     * meanwhile.
     */
    private int extraDeletions;

    /** The zxid of the last deletion. */
    private long lastZxid;

    /** Whether the pass must search again once the znodes in {@link #due} are processed. */
    private boolean moreDue;

    private int unreportedCount;

    /** The time used to decide whether a znode is due for deletion. It is never ahead of the wall clock. */
    private long reapMillis;

    private long reapMillisNanos;

    private long nextPassNanos = NEVER;
    private long earliestPassNanos;

    /** The lowest {@link DataTree#reapCandidateBytes} since the last pass started. */
    private long lowestBytes;

    /**
     * The earliest time for the next batch of deletions. It carries over from one pass to the next, so that the rate
     * limit holds even with a short check interval.
     */
    private long nextStepNanos = Long.MIN_VALUE;

    Reaper(ServerContext context, Proposer proposer, TxnPreparer preparer) {
        this.context = context;
        this.proposer = proposer;
        this.preparer = preparer;
        policy = context.config.reaper();
        stepDeletionsMax = policy.limitsRate()
                ? (int) Math.min(
                        STEP_ZNODES_MAX, Math.max(1, policy.perMinuteMax() * BURST_NANOS / TimeUnit.MINUTES.toNanos(1)))
                : STEP_ZNODES_MAX;
        inFlightMax = Math.max(1, context.limits.proposalCountMax() / 2);
        inFlightCharsMax = Math.max(1, context.limits.proposalBytesMax() / 8);
    }

    /** Starts reaping when this server becomes the leader. */
    void start() {
        reapMillis = context.wallMillis;
        reapMillisNanos = context.nowNanos;
        createCount = context.tree.reapableCreateCount();
        if (policy.checkIntervalMillis() > 0) {
            scheduleNextPass();
        }
    }

    private void scheduleNextPass() {
        long intervalNanos = TimeUnit.MILLISECONDS.toNanos(policy.checkIntervalMillis());
        nextPassNanos = context.nowNanos + intervalNanos;
        earliestPassNanos = context.nowNanos + intervalNanos / PASSES_PER_INTERVAL_MAX;
        lowestBytes = context.tree.reapCandidateBytes();
    }

    /**
     * Adjusts the schedule after transactions have been applied. Must be called before waiting writers are admitted.
     */
    void treeChanged() {
        if (nextPassNanos != NEVER) {
            startEarlyIfGrown();
            keepPaceWithClients();
        }
    }

    /**
     * Starts the next pass early if containers and TTL nodes pile up. Those created during a full check interval could
     * fill the tree, and the server would then reject writes even though little of its data is live.
     */
    private void startEarlyIfGrown() {
        long bytes = context.tree.reapCandidateBytes();
        lowestBytes = Math.min(lowestBytes, bytes);
        if (bytes - lowestBytes >= EARLY_PASS_BYTES) {
            nextPassNanos = Math.min(nextPassNanos, Math.max(earliestPassNanos, context.nowNanos));
        }
    }

    /**
     * Allows two extra deletions for each container or TTL node that clients create during a pass. The reaper otherwise
     * deletes at a fixed rate, which a single pipelining client can exceed.
     */
    private void keepPaceWithClients() {
        long created = context.tree.reapableCreateCount() - createCount;
        createCount += created;
        extraDeletions =
                isInPass() && !policy.limitsRate() ? (int) Math.min(inFlightMax, extraDeletions + 2 * created) : 0;
        if (extraDeletions > 0) {
            extraDeletions -= step(extraDeletions);
        }
    }

    /** Stops reaping when this server is no longer the leader. */
    void stop() {
        due.clear();
        moreDue = false;
        inFlight.clear();
        inFlightChars = 0;
        extraDeletions = 0;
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
            scheduleNextPass();
            if (!isInPass()) {
                nextStepNanos = Math.max(nextStepNanos, now);
            }
            moreDue = true;
            report();
        }
        if (isInPass() && now >= nextStepNanos) {
            int deleted = step(stepDeletionsMax);
            long rateNanos = policy.limitsRate() ? TimeUnit.MINUTES.toNanos(deleted) / policy.perMinuteMax() : 0;
            // Schedule the next step relative to when this one was due, so that delays in the event loop don't lower
            // the deletion rate.
            nextStepNanos = Math.max(nextStepNanos + Math.max(STEP_NANOS, rateNanos), now + 1);
        }
    }

    /** Proposes the next few deletions, and returns how many it proposed. */
    private int step(int deletionsMax) {
        forgetApplied();
        if (due.isEmpty() && hasRoom()) {
            search();
        }
        // While a voter is lagging, run only one batch of deletions after each client write. Deleting at full speed
        // would leave that voter further behind, whereas waiting for the voter to catch up would starve the reaper,
        // since client writes keep refilling the voter's backlog.
        boolean waits = context.zab.lastZxid() == lastZxid && context.zab.awaitsSlowVoter();
        int deleted = waits ? 0 : deleteDue(deletionsMax);
        if (!isInPass()) {
            report();
        }
        return deleted;
    }

    private void forgetApplied() {
        for (Iterator<Map.Entry<String, Long>> oldest = inFlight.entrySet().iterator(); oldest.hasNext(); ) {
            Map.Entry<String, Long> deletion = oldest.next();
            if (deletion.getValue() > context.tree.lastZxid()) {
                return;
            }
            inFlightChars -= deletion.getKey().length();
            oldest.remove();
        }
    }

    private int deleteDue(int deletionsMax) {
        int size = Math.max(STEP_ZNODES_MAX, deletionsMax);
        int deleted = 0;
        long chars = 0;
        for (int checked = 0; checked < 2 * size && chars < (long) CHARS_PER_ZNODE * size; checked++) {
            if (due.isEmpty() || deleted == deletionsMax || !hasRoom()) {
                break;
            }
            String path = due.remove();
            chars += path.length();
            deleted += !inFlight.containsKey(path) && deleteIfDue(path) ? 1 : 0;
        }
        return deleted;
    }

    private boolean hasRoom() {
        return inFlight.size() < inFlightMax && inFlightChars < inFlightCharsMax && proposer.hasReserveCapacity();
    }

    private boolean deleteIfDue(String path) {
        PreparedTxn txn = preparer.reap(path, reapMillis(), policy.neverUsedMillis(), proposer.nextServerContext(0));
        if (txn == null) {
            return false;
        }
        lastZxid = txn.entry().zxid();
        proposer.propose(txn);
        inFlight.put(path, lastZxid);
        inFlightChars += path.length();
        unreportedCount++;
        context.counters.increment(Counter.REAPED_ZNODES);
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
        // The tree still contains the znodes whose deletion is in flight, so ask for that many more results and skip
        // them.
        DataTree.Reapable found =
                context.tree.reapable(reapMillis, policy.neverUsedMillis(), inFlight.size() + inFlightMax);
        found.paths().stream().filter(path -> !inFlight.containsKey(path)).forEach(due::add);
        // End the pass after the first search that finds all due znodes. If the pass continued while there was anything
        // to delete, it would delete the container of a busy lock every time the lock was free.
        moreDue = !found.complete();
    }

    private long reapMillis() {
        return Math.min(reapMillis, context.wallMillis);
    }

    /**
     * Advances the reaper's clock toward the wall clock, at most 25% faster than real time. If an operator or a
     * hypervisor sets the wall clock forward by hours, clients then still have time to renew their TTL nodes.
     */
    private void advanceReapMillis() {
        long passedMillis = TimeUnit.NANOSECONDS.toMillis(context.nowNanos - reapMillisNanos);
        reapMillis = Math.min(context.wallMillis, reapMillis + passedMillis + passedMillis / 4);
        reapMillisNanos += TimeUnit.MILLISECONDS.toNanos(passedMillis);
    }

    /** Reports deletions once per pass or interval. One line per step would flood the log. */
    private void report() {
        int nodeCount = unreportedCount;
        unreportedCount = 0;
        if (nodeCount > 0) {
            context.out.report(events -> events.reaped(nodeCount));
        }
    }
}
