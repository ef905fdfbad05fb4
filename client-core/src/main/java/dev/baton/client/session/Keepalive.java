package dev.baton.client.session;

import dev.baton.data.ErrorCode;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.session.ReservedXids;

/**
 * Tracks the session's deadlines: when to ping, when to give up on a silent server, and when the session counts as
 * expired. The session timeout is measured from when the client sent the last answered request, not from when the reply
 * arrived. The server started counting at that time or later, so the client may declare the session expired too early,
 * but never too late.
 */
final class Keepalive {
    static final long NEVER = Long.MAX_VALUE;

    private static final long PING_INTERVAL_NANOS_MAX = 10_000_000_000L;

    private long timeoutNanos;
    private long sessionDeadlineNanos = NEVER;
    private final LeaderLease lease = new LeaderLease();
    private final LeaseRenewal renewal = new LeaseRenewal(lease);
    private final SilenceTimeout silence = new SilenceTimeout();
    private long lastSentNanos;
    private long lastHeardNanos;
    private long pingSentNanos = NEVER;

    /** Records the handshake reply. */
    void opened(long negotiatedNanos, long sentNanos, long nowNanos) {
        timeoutNanos = negotiatedNanos;
        lease.connected(negotiatedNanos);
        renewal.connected();
        silence.opened(negotiatedNanos);
        sessionDeadlineNanos = sentNanos + negotiatedNanos;
        lastSentNanos = nowNanos;
        lastHeardNanos = nowNanos;
        pingSentNanos = NEVER;
    }

    /** Records that the session has expired or been closed. */
    void ended() {
        sessionDeadlineNanos = NEVER;
        lease.ended();
        pingSentNanos = NEVER;
    }

    void disconnected() {
        pingSentNanos = NEVER;
    }

    void sent(long nowNanos) {
        lastSentNanos = nowNanos;
    }

    void heard(long nowNanos) {
        silence.heard(isPingOutstanding() ? nowNanos - unansweredSinceNanos() : 0, nowNanos);
        lastHeardNanos = nowNanos;
    }

    long lastHeardNanos() {
        return lastHeardNanos;
    }

    /** Records a reply to a request that was sent at the given time. */
    void answered(long sentNanos) {
        lease.contact(sentNanos, lastHeardNanos);
        sessionDeadlineNanos = Math.max(sessionDeadlineNanos, sentNanos + timeoutNanos);
    }

    /**
     * Updates the session lease from the reply to an operation.
     *
     * @param body the body of the reply, which this method does not consume
     */
    void updateLease(Operation operation, ErrorCode code, WireReader body, SessionOutbox out) {
        OpCode op = operation.wireOp();
        // An error reply never extends the lease. A server reports some errors without asking the leader, and which
        // ones depends on its version and settings. A multi reports its errors in the body, under a header that says
        // OK.
        boolean accepted = code == ErrorCode.OK && (op != OpCode.MULTI || QuorumCheck.foundSession(body));
        if (accepted && op.isWrite()) {
            lease.committed(operation.sentNanos, lastHeardNanos);
        } else if (accepted && op == OpCode.SYNC) {
            lease.synced(operation.sentNanos, lastHeardNanos);
        }
        if (renewal.owns(operation)) {
            renewal.answered(accepted, lastHeardNanos, out);
        }
    }

    /** Shortens the lease. The session's deadline stays, because only a server can tell a sleep from a step. */
    void clockGained(long nanos, long nowNanos) {
        lease.clockGained(nanos, nowNanos);
    }

    LeaseRenewal renewal() {
        return renewal;
    }

    /** Records that a server has created the session, in reply to a handshake sent at the given time. */
    void sessionCreated(long sentNanos) {
        lease.opened(sentNanos);
    }

    /** Records that a server has resumed the session, in reply to a handshake sent at the given time. */
    void sessionResumed(long sentNanos) {
        lease.resumed(sentNanos);
        renewal.resumed();
    }

    void ping(long nowNanos, SessionOutbox out) {
        int mark = out.frames().beginFrame();
        out.frames().writeInt(ReservedXids.PING);
        out.frames().writeInt(OpCode.PING.code());
        out.frames().endFrame(mark);
        pingSentNanos = nowNanos;
        lastSentNanos = nowNanos;
    }

    /** Records a ping reply. Returns false if no ping was outstanding. */
    boolean takePong() {
        if (pingSentNanos == NEVER) {
            return false;
        }
        answered(pingSentNanos);
        pingSentNanos = NEVER;
        return true;
    }

    boolean isPingOutstanding() {
        return pingSentNanos != NEVER;
    }

    /**
     * Returns when the next ping is due: once the client has sent nothing, or has received nothing, for a quarter of
     * the timeout or 10 s, whichever is shorter. At most one ping is outstanding at a time.
     *
     * @param canMove whether the client could go to another server, in which case it pings a quiet server sooner
     */
    long pingDueNanos(boolean canMove) {
        if (isPingOutstanding()) {
            return NEVER;
        }
        long due = Math.min(lastSentNanos, lastHeardNanos) + Math.min(timeoutNanos / 4, PING_INTERVAL_NANOS_MAX);
        return canMove ? Math.min(due, lastHeardNanos + silence.pingIntervalNanos()) : due;
    }

    /**
     * Returns when to give up on a silent server. That leaves at least a third of the timeout to reconnect.
     *
     * @param canMove whether the client could go to another server, in which case the {@link SilenceTimeout} applies
     */
    long silenceDeadlineNanos(boolean canMove, OperationQueue operations, long nowNanos) {
        long latest = lastHeardNanos + timeoutNanos / 3 * 2;
        if (!canMove || !isPingOutstanding()) {
            return latest;
        }
        long since = unansweredSinceNanos();
        return Math.min(latest, silence.deadlineNanos(since, leaseAtStakeNanos(since), operations, nowNanos));
    }

    /** Returns when the lease runs out if it is valid at the given time and a recipe relies on it, or else NEVER. */
    long leaseAtStakeNanos(long atNanos) {
        return renewal.isWanted(atNanos) && lease.expiryNanos() > atNanos ? lease.expiryNanos() : NEVER;
    }

    private long unansweredSinceNanos() {
        return Math.max(pingSentNanos, lastHeardNanos);
    }

    void leftSilentServer(long nowNanos) {
        silence.timedOut(nowNanos);
    }

    /** Returns when the client must consider the session expired. */
    long sessionDeadlineNanos() {
        return sessionDeadlineNanos;
    }

    long leaseExpiryNanos() {
        return lease.expiryNanos();
    }

    long timeoutNanos() {
        return timeoutNanos;
    }
}
