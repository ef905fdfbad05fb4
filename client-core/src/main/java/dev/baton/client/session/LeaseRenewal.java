package dev.baton.client.session;

import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.Sync;
import dev.baton.wire.path.ZnodePath;

/**
 * Decides when to renew the {@link LeaderLease}. A renewal is a sync followed, after its reply, by a
 * {@link QuorumCheck}. It serves all recipes of the session and runs only while one of them asks for it.
 *
 * <p>Followers report session activity to the leader periodically. Regular renewals are one such period apart, so that
 * each one proves that the previous one was reported. That costs three writes per session timeout and keeps the
 * remaining lease between one third and two thirds of the timeout. If the application writes frequently, its writes
 * keep the lease long enough and no renewals are sent.
 */
final class LeaseRenewal {
    private static final long NEVER = Keepalive.NEVER;

    /** The lease needs no renewal while more than this fraction of the session timeout remains. */
    private static final double SUFFICIENT_FRACTION = 0.4;

    /**
     * An extra renewal is sent when the remaining lease falls to this fraction of the session timeout. The value is
     * just below the minimum that regular renewals maintain.
     */
    private static final double LOW_FRACTION = 0.3;

    /**
     * The minimum delay before an extra renewal, or before retrying a rejected one, as a fraction of the session
     * timeout.
     */
    private static final double RETRY_DELAY_FRACTION = 0.05;

    private enum Phase {
        IDLE,
        SYNCING,
        SYNCED,
        CHECKING
    }

    private final OpRequest sync = new Sync.Request(ZnodePath.ROOT);
    private final OpRequest check = new Multi.Request(QuorumCheck.REQUEST.ops());
    private final LeaderLease lease;
    private Phase phase = Phase.IDLE;
    private long wantedUntilNanos = -1;
    private long nextRegularNanos;
    private long notBeforeNanos;

    /** Whether the current or most recent renewal is a regularly scheduled one rather than an extra one. */
    private boolean regular;

    private boolean failing;

    LeaseRenewal(LeaderLease lease) {
        this.lease = lease;
    }

    /** Keeps renewals running until the given time. */
    void wantedUntil(long nanos) {
        wantedUntilNanos = nanos;
    }

    boolean isWanted(long atNanos) {
        return atNanos <= wantedUntilNanos;
    }

    /** Resets the state for a new connection. Any unfinished renewal was lost with the previous connection. */
    void connected() {
        phase = Phase.IDLE;
        regular = true;
        failing = false;
        nextRegularNanos = 0;
        notBeforeNanos = 0;
    }

    /**
     * Makes the next renewal due immediately. The first write after a resumption restores the full lease, which the
     * client may need soon: in a rolling restart, its new server is one of the next to go.
     */
    void resumed() {
        regular = false;
    }

    /** Returns when the {@link #nextRequest} is due, or {@link Keepalive#NEVER} if none is. */
    long dueNanos() {
        if (phase != Phase.IDLE) {
            // Send the quorum check as soon as the sync is answered, but no sooner: only a write sent after that reply
            // is certain to reach the leader after the follower's report of session activity.
            return phase == Phase.SYNCED ? 0 : NEVER;
        }
        // After an idle period, the first renewal extends the lease only from the time of an earlier ping, so the lease
        // may run out before the next regular renewal. Schedule an extra renewal to prevent that.
        long extraDueNanos = Math.max(notBeforeNanos, lease.expiryNanos() - fractionOfTimeout(LOW_FRACTION));
        long due = failing ? notBeforeNanos : Math.min(regularDueNanos(), extraDueNanos);
        return isWanted(due) ? due : NEVER;
    }

    private long regularDueNanos() {
        // Postpone a regular renewal if the application's writes have already extended the lease. The exception is the
        // first regular renewal after an extra one: if postponed, it would come too late and cause another extra
        // renewal, over and over.
        return regular
                ? Math.max(nextRegularNanos, lease.expiryNanos() - fractionOfTimeout(SUFFICIENT_FRACTION))
                : nextRegularNanos;
    }

    /** Returns the request that is due. */
    OpRequest nextRequest(long nowNanos) {
        if (phase == Phase.SYNCED) {
            phase = Phase.CHECKING;
            return check;
        }
        phase = Phase.SYNCING;
        regular = nowNanos >= regularDueNanos();
        return sync;
    }

    /** Returns whether an operation belongs to a renewal. */
    @SuppressWarnings("ReferenceEquality") // identity matters: equal requests are also sent for other purposes
    boolean owns(Operation operation) {
        return operation.request() == sync || operation.request() == check;
    }

    /**
     * Handles the reply to the sync or the check of a renewal.
     *
     * @param accepted whether the reply counts toward the lease
     */
    void answered(boolean accepted, long nowNanos, SessionOutbox out) {
        if (phase == Phase.SYNCING && accepted) {
            phase = Phase.SYNCED;
            if (regular) {
                // Schedule the next renewal from the time of this reply, not from the send time. Followers report
                // session activity to the leader periodically, and the next sync proves that this renewal was reported
                // only if it is sent a full period later.
                nextRegularNanos = nowNanos + lease.reportingPeriodNanos();
            }
            return;
        }
        // Warn only about the first of a series of rejections.
        if (!accepted && !failing) {
            out.add(SessionOutput.Trace.warn(
                    "the server rejected the " + (phase == Phase.SYNCING ? "sync" : "transaction")
                            + " that renews the session lease; locks and leaderships are suspended when the lease"
                            + " runs out. Check whether the ensemble is overloaded or throttles this client"));
        }
        failing = !accepted;
        phase = Phase.IDLE;
        notBeforeNanos = nowNanos + fractionOfTimeout(RETRY_DELAY_FRACTION);
    }

    private long fractionOfTimeout(double fraction) {
        return (long) (lease.timeoutNanos() * fraction);
    }
}
