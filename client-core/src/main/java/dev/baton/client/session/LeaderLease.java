package dev.baton.client.session;

import java.util.Map;
import java.util.TreeMap;

/**
 * Calculates the session lease: the time until which no leader can have expired the session. It relies only on what
 * Apache ZooKeeper guarantees, because a mixed ensemble can elect an Apache leader at any time.
 *
 * <p>Two leaders matter. <b>A future leader</b> gives every session a full timeout from the moment it takes over. It
 * takes over after the last write that its predecessor commits, so a committed write protects the session from it for
 * one timeout after the write was sent. A {@code sync} does not: a deposed Apache leader answers it without a quorum
 * for up to {@code syncLimit} ticks. That is why only {@link #committed} extends the lease.
 *
 * <p><b>The current leader</b> does not count a write that a follower forwards as session activity
 * ({@code LeaderZooKeeperServer.submitLearnerRequest}). It learns of a follower's active sessions only from the report
 * in the follower's replies to its pings, which it sends every half tick. Messages between the two can stall in either
 * direction, so the client tracks each request through three stages before it relies on it:
 *
 * <ol>
 *   <li>The client's server has answered the request, so it will mention the session in its next report.
 *   <li>A sync or write that was sent at least one reporting period later has been answered. That reply traveled behind
 *       a ping, so the report has been sent.
 *   <li>A write that was sent after that reply has been committed. It traveled behind the report, and the leader still
 *       knew the session. The lease now lasts for one timeout from when the original request was sent.
 * </ol>
 *
 * <p>The leader itself takes part in opening and resuming a session, so these need no report. A resumption still needs
 * a committed write on the same connection, because a deposed leader resumes sessions too.
 *
 * <p>The client's clock stops while its machine sleeps. So the lease also counts what the wall clock has gained since the
 * request that starts it was sent. The reporting period does not, because a gain may be a mere step of that clock.
 *
 * <p>An observer that follows an observer master reports in two hops, and this proof covers only the first. Covering
 * both would make every idle client's first acquisition wait for a reporting period, since a client cannot tell what
 * kind of server it is talking to. {@code docs/guarantees.md} describes the consequence.
 */
final class LeaderLease {
    /**
     * The capacity of the ring buffer of answered requests. Entries are at least {@code timeout / REPLIES_MAX} apart,
     * so it covers a whole session timeout.
     */
    private static final int REPLIES_MAX = 64;

    private static final int GAINS_MAX = 16;
    private static final long NONE = -1;

    /** For each time at which the wall clock has gained, the sum of the earlier gains. */
    private final TreeMap<Long, Long> gainedBefore = new TreeMap<>();

    /** The sum of all gains. The start of the lease, and each send time that may become it, includes the earlier gains. */
    private long gainedNanos;

    // A ring buffer of answered requests, oldest first. For the entries below index "reported", the follower has sent
    // its session activity report to the leader. For those below "proven", the leader is known to have received that
    // report.
    private final long[] sentNanos = new long[REPLIES_MAX];
    private final long[] answeredNanos = new long[REPLIES_MAX];
    private final long[] reportedNanos = new long[REPLIES_MAX];
    private long count;
    private long reported;
    private long proven;

    private long timeoutNanos;
    private long resumedNanos = NONE;

    /** The start of the lease. No leader expires the session until at least one full timeout after this time. */
    private long startNanos = NONE;

    /**
     * Starts a new connection. Forgets the tracked requests, because the previous server may never report them. The
     * lease that has already been proven remains valid.
     */
    void connected(long sessionTimeoutNanos) {
        timeoutNanos = sessionTimeoutNanos;
        count = 0;
        reported = 0;
        proven = 0;
        resumedNanos = NONE;
    }

    /** Records that the handshake sent at the given time has opened the session. */
    void opened(long sentAtNanos) {
        startNanos = withGains(sentAtNanos);
    }

    /**
     * Records that the handshake sent at the given time has resumed the session. This extends the lease only after a
     * write has been committed.
     */
    void resumed(long sentAtNanos) {
        resumedNanos = withGains(sentAtNanos);
    }

    /**
     * Records any reply from the connected server, which will now report the session to the leader as active (stage 1
     * in the class comment).
     */
    void contact(long sentAtNanos, long nowNanos) {
        // Sample the replies to keep the ring small. Skipping one can only make the lease shorter, never unsafe.
        if (count > 0 && nowNanos - answeredNanos[slot(count - 1)] < timeoutNanos / REPLIES_MAX) {
            return;
        }
        sentNanos[slot(count)] = withGains(sentAtNanos);
        answeredNanos[slot(count)] = nowNanos;
        count++;
        // Skip entries that the ring has overwritten. They are a full timeout old and could not extend the lease.
        reported = Math.max(reported, count - REPLIES_MAX);
        proven = Math.max(proven, count - REPLIES_MAX);
    }

    /**
     * Records a reply that came through a leader, possibly a deposed one. The reply proves that the follower has
     * reported some of the session's activity to the leader: all requests that were answered at least one reporting
     * period before {@code sentAtNanos} (stage 2 in the class comment).
     */
    void synced(long sentAtNanos, long nowNanos) {
        while (reported < count && answeredNanos[slot(reported)] <= sentAtNanos - reportingPeriodNanos()) {
            reportedNanos[slot(reported++)] = nowNanos;
        }
    }

    /**
     * Records the reply to a write that the leader accepted for this session and a quorum committed. This extends the
     * lease (stage 3 in the class comment).
     */
    void committed(long sentAtNanos, long nowNanos) {
        // The commit shows that the leader has not been deposed. If the session was resumed on this connection, the
        // lease can therefore start at the time of that handshake.
        startNanos = Math.max(startNanos, resumedNanos);
        // Extend the lease only for requests that the follower had reported before this write was sent. Only those
        // reports are certain to have reached the leader ahead of the write.
        while (proven < reported && reportedNanos[slot(proven)] <= sentAtNanos) {
            startNanos = Math.max(startNanos, sentNanos[slot(proven++)]);
        }
        // Like a sync, a committed write also proves that the follower has reported earlier session activity to the
        // leader.
        synced(sentAtNanos, nowNanos);
    }

    /** Shortens the lease, and any lease that a request sent until now may prove later. */
    void clockGained(long nanos, long nowNanos) {
        gainedBefore.putIfAbsent(nowNanos, gainedNanos);
        gainedNanos += nanos;
        if (gainedBefore.size() > GAINS_MAX) {
            // Merge the oldest gain into the next. Dating it later can only shorten a lease.
            long oldest = gainedBefore.pollFirstEntry().getValue();
            gainedBefore.put(gainedBefore.firstKey(), oldest);
        }
    }

    private long withGains(long sentAtNanos) {
        Map.Entry<Long, Long> next = gainedBefore.ceilingEntry(sentAtNanos);
        return sentAtNanos + (next == null ? gainedNanos : next.getValue());
    }

    /** Discards the lease when the session is gone. */
    void ended() {
        connected(timeoutNanos);
        startNanos = NONE;
    }

    /**
     * Returns an upper bound on the interval between the leader's pings, with which it collects session activity from
     * followers. The interval is half a tick, and a session timeout is at least two ticks unless
     * {@code minSessionTimeout} is set below its default.
     */
    long reportingPeriodNanos() {
        return timeoutNanos / 3;
    }

    long timeoutNanos() {
        return timeoutNanos;
    }

    /** Returns when the lease expires, or 0 if there is none. */
    long expiryNanos() {
        return startNanos == NONE ? 0 : Math.max(0, startNanos + timeoutNanos - gainedNanos);
    }

    private static int slot(long index) {
        return (int) (index % REPLIES_MAX);
    }
}
