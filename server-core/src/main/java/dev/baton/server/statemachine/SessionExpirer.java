package dev.baton.server.statemachine;

import dev.baton.server.prepare.TxnPreparer;
import dev.baton.server.session.Session;
import dev.baton.server.stats.Counter;
import dev.baton.server.stats.ExpiryBucket;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Expires sessions that have timed out. In an ensemble, only the leader's clock counts, and learners report session
 * activity to the leader. Local sessions expire by their own member's clock.
 */
final class SessionExpirer {
    private final ServerContext context;
    private final Proposer proposer;
    private final TxnPreparer preparer;
    private final LocalSessions locals;

    /**
     * An expiry deadline that the server noticed too late, for example after a long pause. Sessions that were due then
     * get a grace period until {@link #graceEndNanos}.
     */
    private long lateDeadlineNanos = Long.MAX_VALUE;

    private long graceEndNanos = Long.MIN_VALUE;

    SessionExpirer(ServerContext context, Proposer proposer, TxnPreparer preparer, LocalSessions locals) {
        this.context = context;
        this.proposer = proposer;
        this.preparer = preparer;
        this.locals = locals;
    }

    /**
     * Expires the sessions that have timed out, as far as proposal capacity allows. A deadline that is long past means
     * that the server was paused, and clients may have sent messages in the meantime. The server then allows a grace
     * period to read them first.
     */
    void expireDue() {
        if (!context.isServing()) {
            return;
        }
        long due = context.sessions.nextDeadlineNanos();
        long now = context.nowNanos;
        if (due <= now - lateNanos() && due != lateDeadlineNanos) {
            lateDeadlineNanos = due;
            graceEndNanos = now + graceNanos();
        }
        while (now >= graceEndNanos && hasRoom()) {
            Session<ClientConnection> session = context.sessions.pollExpired(now);
            if (session == null) {
                return;
            }
            if (isHeldBack(session)) {
                context.sessions.postpone(session, now);
            } else {
                expire(session);
            }
        }
    }

    /** Expires a session, if it exists and this server is allowed to expire it. */
    void expire(long sessionId) {
        Session<ClientConnection> session = context.sessions.find(sessionId);
        if (session == null || session.closing()) {
            return;
        }
        if (session.local() || context.takesProposals()) {
            expire(session);
        }
    }

    /**
     * Returns when {@link #expireDue} next has work to do. There is no deadline while proposal capacity is exhausted;
     * the server calls {@code expireDue} again after applying proposals.
     */
    long nextDeadlineNanos() {
        return context.isServing() && hasRoom()
                ? Math.max(graceEndNanos, context.sessions.nextDeadlineNanos())
                : Long.MAX_VALUE;
    }

    /** Returns whether there is capacity for a proposal. A learner needs none, since it expires only local sessions. */
    private boolean hasRoom() {
        return !context.isLeading() || proposer.hasReserveCapacity();
    }

    /**
     * Returns all sessions that this server knows, grouped by the time at which they expire if their clients stay
     * silent.
     */
    List<ExpiryBucket> buckets() {
        TreeMap<Long, TreeSet<Long>> byDeadline = new TreeMap<>();
        for (Session<ClientConnection> session : context.sessions.all()) {
            long millis = context.wallMillis
                    + TimeUnit.NANOSECONDS.toMillis(context.sessions.deadlineNanos(session) - context.nowNanos);
            byDeadline.computeIfAbsent(millis, key -> new TreeSet<>()).add(session.id());
        }
        List<ExpiryBucket> buckets = new ArrayList<>(byDeadline.size());
        byDeadline.forEach((millis, members) -> buckets.add(new ExpiryBucket(millis, List.copyOf(members))));
        return buckets;
    }

    private long lateNanos() {
        return TimeUnit.MILLISECONDS.toNanos(context.config.sessions().tickMillis()) / 2;
    }

    private long graceNanos() {
        return TimeUnit.MILLISECONDS.toNanos(context.config.sessions().tickMillis()) / 8;
    }

    private static boolean isHeldBack(Session<ClientConnection> session) {
        ClientConnection connection = session.connection();
        return connection != null && connection.readingPaused();
    }

    private void expire(Session<ClientConnection> session) {
        if (!session.local() && !context.isLeading()) {
            forgetMoved(session);
            return;
        }
        context.counters.increment(Counter.EXPIRED_SESSIONS);
        if (session.local()) {
            locals.expire(session);
            return;
        }
        session.markClosing();
        proposer.propose(preparer.closeSession(proposer.nextServerContext(session.id())));
    }

    /**
     * Forgets a session that has timed out on this learner but that the leader has not expired, and closes its
     * connection. The client must have moved to another member before this learner noticed that the old connection is
     * dead.
     */
    private void forgetMoved(Session<ClientConnection> session) {
        ClientConnection connection = session.connection();
        context.sessions.remove(session);
        if (connection != null) {
            context.connections.closeNow(connection, CloseReason.SESSION_MOVED);
        }
    }
}
