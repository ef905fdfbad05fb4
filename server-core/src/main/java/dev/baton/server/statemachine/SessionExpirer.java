package dev.baton.server.statemachine;

import dev.baton.server.prepare.TxnPreparer;
import dev.baton.server.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Ends sessions that have expired. In an ensemble, only the leader's clock decides, and learners report to the leader
 * which clients they have heard. Local sessions end by the clock of their member.
 */
final class SessionExpirer {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final ServerContext context;
    private final Proposer proposer;
    private final TxnPreparer preparer;
    private final LocalSessions locals;

    /**
     * The deadline that the server noticed too late. Until {@link #graceEndNanos}, no session expires because of it.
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
     * Ends the sessions that have expired, while there is room for proposals. If the deadline is long past, the server
     * was paused, and clients may have sent messages meanwhile. The server then first waits until it has read them.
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

    /** Ends a session if it exists and this server may end it. */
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
     * Returns the time at which {@link #expireDue} has work. If there was no room, the server calls it again after
     * proposals were applied.
     */
    long nextDeadlineNanos() {
        return context.isServing() && hasRoom()
                ? Math.max(graceEndNanos, context.sessions.nextDeadlineNanos())
                : Long.MAX_VALUE;
    }

    /** Returns whether there is room for a proposal. A learner needs none, since it ends only local sessions. */
    private boolean hasRoom() {
        return !context.isLeading() || !proposer.isFull();
    }

    /** Returns all sessions that this server knows, by the time at which they expire if their clients stay silent. */
    List<ServerView.ExpiryBucket> buckets() {
        TreeMap<Long, TreeSet<Long>> byDeadline = new TreeMap<>();
        for (Session<ClientConnection> session : context.sessions.all()) {
            long millis =
                    context.wallMillis + (context.sessions.deadlineNanos(session) - context.nowNanos) / NANOS_PER_MILLI;
            byDeadline.computeIfAbsent(millis, key -> new TreeSet<>()).add(session.id());
        }
        List<ServerView.ExpiryBucket> buckets = new ArrayList<>(byDeadline.size());
        byDeadline.forEach((millis, members) -> buckets.add(new ServerView.ExpiryBucket(millis, List.copyOf(members))));
        return buckets;
    }

    private long lateNanos() {
        return context.config.sessions().tickMillis() * NANOS_PER_MILLI / 2;
    }

    private long graceNanos() {
        return context.config.sessions().tickMillis() * NANOS_PER_MILLI / 8;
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
        context.counters.expiredSessionCount++;
        if (session.local()) {
            locals.expire(session);
            return;
        }
        session.markClosing();
        proposer.propose(preparer.closeSession(proposer.nextOfServer(session.id())));
    }

    /**
     * Ends the connection of a session that the leader has not expired, although its client was silent here. So the
     * client uses another member, and the network has not reported the end of the connection.
     */
    private void forgetMoved(Session<ClientConnection> session) {
        ClientConnection connection = session.connection();
        context.sessions.remove(session);
        if (connection != null) {
            context.connections.end(connection, false, CloseReason.SESSION_MOVED);
        }
    }
}
