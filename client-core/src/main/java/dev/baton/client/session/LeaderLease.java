package dev.baton.client.session;

/**
 * Calculates the session lease: the time until which the leader cannot have expired the session, as far as the client
 * can prove it.
 *
 * <p>A follower forwards a write to the leader, but does not report the session as active. In Apache ZooKeeper 3.9.5,
 * {@code LeaderZooKeeperServer.submitLearnerRequest} only checks that the session exists, and does not renew it. The
 * leader renews the session of a follower's client in two cases only. The follower reports active sessions in its
 * replies to the leader's pings, every half tick. The leader also decides itself on the opening and the resumption of a
 * session. So these rules apply:
 *
 * <ul>
 *   <li>The opening of a session renews the lease from the time when the client sent the request, since it is a
 *       transaction.
 *   <li>The resumption also renews it from that time, but only the reply to a later write or sync on the same
 *       connection proves this. A former leader that does not know its successor yet still resumes sessions, which the
 *       successor can then expire.
 *   <li>A request counts from the time when the client sent it, after two writes or syncs have proved its report. The
 *       client sends the first at least one reporting period after the request's reply. Its reply travels behind a ping
 *       of the leader, so the follower has sent the report by then.
 *   <li>The client sends the second after that reply. It travels behind the report, so its reply proves that the leader
 *       has the report. One alone proves nothing, because messages can stall in either direction.
 *   <li>The reply to a read or a ping alone proves nothing.
 * </ul>
 *
 * <p>This class uses a third of the session timeout as the reporting period. The real period is half a tick, and a
 * session timeout is at least two ticks unless {@code minSessionTimeout} is below its default.
 * {@code docs/client.md} describes the gap that remains behind an observer master with a leader of Apache ZooKeeper.
 */
final class LeaderLease {
    private static final int CONTACTS_MAX = 64;
    private static final long NONE = -1;

    private final long[] sentNanos = new long[CONTACTS_MAX];
    private final long[] answeredNanos = new long[CONTACTS_MAX];
    private int count;
    private long timeoutNanos;
    private long expiryNanos;
    private long resumedNanos = NONE;

    /** The time of the last request that the follower has reported, while the report's arrival is not proven. */
    private long reportedNanos = NONE;

    /** The time from which the report is known to be on its way. */
    private long reportSentNanos;

    /** Begins a connection. Replies of the former server that it may not have reported no longer count. */
    void connected(long negotiatedNanos) {
        timeoutNanos = negotiatedNanos;
        count = 0;
        resumedNanos = NONE;
        reportedNanos = NONE;
    }

    /**
     * Records that a server resumed the session, perhaps without the present leader. The client sent the handshake at
     * this time.
     */
    void resumed(long askedNanos) {
        resumedNanos = askedNanos;
    }

    /**
     * Renews the lease from this time: the leader opened the session, or the client can prove that the leader renewed
     * it.
     */
    void renewed(long askedNanos) {
        expiryNanos = Math.max(expiryNanos, askedNanos + timeoutNanos);
    }

    /** Records a reply of the connected server. */
    void contact(long sentAtNanos, long nowNanos) {
        if (count > 0 && nowNanos - answeredNanos[(count - 1) % CONTACTS_MAX] < timeoutNanos / CONTACTS_MAX * 2) {
            return;
        }
        int slot = count % CONTACTS_MAX;
        sentNanos[slot] = sentAtNanos;
        answeredNanos[slot] = nowNanos;
        count++;
    }

    /** Records a reply of the leader to a request that the client sent at this time. */
    void proven(long sentAtNanos, long nowNanos) {
        if (resumedNanos != NONE) {
            renewed(resumedNanos);
            resumedNanos = NONE;
        }
        if (reportedNanos != NONE) {
            if (sentAtNanos < reportSentNanos) {
                return; // this request may have travelled before the report
            }
            renewed(reportedNanos);
            reportedNanos = NONE;
        }
        for (int i = 0; i < Math.min(count, CONTACTS_MAX); i++) {
            if (answeredNanos[i] <= sentAtNanos - timeoutNanos / 3) {
                reportedNanos = Math.max(reportedNanos, sentNanos[i]);
            }
        }
        reportSentNanos = nowNanos;
    }

    /** Records the end of the session. */
    void ended() {
        expiryNanos = 0;
        count = 0;
        resumedNanos = NONE;
        reportedNanos = NONE;
    }

    long expiryNanos() {
        return expiryNanos;
    }
}
