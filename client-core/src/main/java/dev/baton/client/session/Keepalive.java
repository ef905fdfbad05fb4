package dev.baton.client.session;

import dev.baton.wire.op.OpCode;
import dev.baton.wire.session.ReservedXids;

/**
 * Calculates the deadlines of the session: the next ping, a silent server, the loss of the session. Each period begins
 * when the client sent a request that the server answered, not when the reply came. The server began to count at that
 * time or later. So this class may report the end of a period too early, but never too late.
 */
final class Keepalive {
    static final long NEVER = Long.MAX_VALUE;

    private static final long PING_INTERVAL_NANOS_MAX = 10_000_000_000L;

    private long timeoutNanos;
    private long sessionDeadlineNanos = NEVER;
    private final LeaderLease lease = new LeaderLease();
    private long lastSentNanos;
    private long lastHeardNanos;
    private long pingSentNanos = NEVER;

    /** Records the reply to the handshake. */
    void opened(long negotiatedNanos, long sentNanos, long nowNanos) {
        timeoutNanos = negotiatedNanos;
        lease.connected(negotiatedNanos);
        sessionDeadlineNanos = sentNanos + negotiatedNanos;
        lastSentNanos = nowNanos;
        lastHeardNanos = nowNanos;
        pingSentNanos = NEVER;
    }

    /** Records the end of the session. */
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
        lastHeardNanos = nowNanos;
    }

    /** Records a reply to a request that the client sent at this time. */
    void answered(long sentNanos) {
        lease.contact(sentNanos, lastHeardNanos);
        sessionDeadlineNanos = Math.max(sessionDeadlineNanos, sentNanos + timeoutNanos);
    }

    /** Records a reply that came from the leader, to a request that the client sent at this time. */
    void confirmedByLeader(long sentNanos) {
        lease.proven(sentNanos, lastHeardNanos);
    }

    /** Records that a server opened or resumed the session. The client sent the handshake at this time. */
    void granted(boolean resumed, long sentNanos) {
        if (resumed) {
            lease.resumed(sentNanos);
        } else {
            lease.renewed(sentNanos);
        }
    }

    void ping(long nowNanos, SessionOutbox out) {
        int mark = out.frames().beginFrame();
        out.frames().writeInt(ReservedXids.PING);
        out.frames().writeInt(OpCode.PING.code());
        out.frames().endFrame(mark);
        pingSentNanos = nowNanos;
        lastSentNanos = nowNanos;
    }

    /** Records a reply to a ping. Returns false if the client has sent no ping. */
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
     * Returns the time of the next ping: after a quarter of the timeout in which the client sent nothing or received
     * nothing. While a ping has no reply, no further ping is due.
     */
    long pingDueNanos() {
        if (isPingOutstanding()) {
            return NEVER;
        }
        return Math.min(lastSentNanos, lastHeardNanos) + Math.min(timeoutNanos / 4, PING_INTERVAL_NANOS_MAX);
    }

    /** Returns when the client must give up a server that sends nothing. */
    long silenceNanos() {
        return lastHeardNanos + timeoutNanos / 3 * 2;
    }

    /** Returns when the client must regard the session as lost. */
    long sessionDeadlineNanos() {
        return sessionDeadlineNanos;
    }

    long leaderSafeNanos() {
        return lease.expiryNanos();
    }

    long timeoutNanos() {
        return timeoutNanos;
    }
}
