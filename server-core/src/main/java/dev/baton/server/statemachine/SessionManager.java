package dev.baton.server.statemachine;

import dev.baton.server.session.Session;
import dev.baton.server.session.SessionIds;
import dev.baton.server.session.SessionTracker;
import dev.baton.server.txn.CloseSessionTxn;
import dev.baton.server.txn.CreateSessionTxn;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.verify.Verify;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.SessionTouch;
import dev.baton.server.zab.TransitionReason;
import dev.baton.wire.session.ConnectRequest;
import dev.baton.wire.session.ConnectResponse;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Starts, resumes and ends sessions. On a leader, the {@link SessionTracker} contains all live sessions, from the
 * proposal that starts one until the transaction that ends it is applied. On a learner, it contains the sessions that
 * clients of this learner have used. The learner asks the leader to start and resume sessions. Local sessions start and
 * resume on their member, without the leader.
 *
 * @protocol client-wire.md#3-connect
 */
final class SessionManager {
    /** The most revalidations that wait on a follower before it refuses those of observers. */
    private static final int REVALIDATIONS_MAX = 100_000;

    private static final long NO_OBSERVER = -1;

    /** A connection or an observer that waits for the leader's reply about a session. */
    private static final class PendingRevalidation {
        final PeerMessage.Revalidate request;
        final @Nullable ClientConnection connection;
        long observer;

        PendingRevalidation(PeerMessage.Revalidate request, @Nullable ClientConnection connection, long observer) {
            this.request = request;
            this.connection = connection;
            this.observer = observer;
        }
    }

    /** A handshake that arrived while the leadership moved. */
    private record DelayedHandshake(ClientConnection connection, ConnectRequest request) {}

    private final ServerContext context;
    private final ReplyWriter replies;
    private final Proposer proposer;

    private final ArrayDeque<PendingRevalidation> awaitingRevalidation = new ArrayDeque<>();

    /** Handshakes that wait for the next leader, in the order in which they arrived. */
    private final ArrayDeque<DelayedHandshake> delayedHandshakes = new ArrayDeque<>();

    /** Connections whose new sessions wait for room, in the order in which they arrived. */
    private final ArrayDeque<ClientConnection> awaitingRoom = new ArrayDeque<>();

    private @Nullable SessionIds ids;

    SessionManager(ServerContext context, ReplyWriter replies, Proposer proposer) {
        this.context = context;
        this.replies = replies;
        this.proposer = proposer;
    }

    /** Reads the clock for session ids in the first turn. */
    void start() {
        ids = new SessionIds(context.config.serverId(), context.wallMillis);
    }

    /** Starts to lead. Clients of all existing sessions get a full timeout to return. */
    void beginLeading() {
        context.sessions.reset(false);
        context.tree
                .sessions()
                .forEach((id, timeoutMillis) -> context.sessions.open(id, timeoutMillis, context.nowNanos));
    }

    /** Starts to serve clients as a learner. */
    void beginLearning() {
        context.sessions.reset(true);
    }

    /**
     * Starts to serve reads without a leader. Known sessions continue. Only this member knows the new ones, and they
     * end with read-only mode.
     */
    void beginReadOnly() {
        context.sessions.reset(false);
    }

    /** Stops service. All connections have already ended. */
    void end() {
        context.sessions.reset(false);
        context.closedSessions.clear();
        awaitingRevalidation.clear();
        delayedHandshakes.clear();
        awaitingRoom.clear();
    }

    /** Handles the first frame of a connection. */
    void connect(ClientConnection connection, ConnectRequest request) {
        connection.receivedCount++;
        context.counters.receivedCount++;
        if (connection.state != ClientConnection.State.OPENED) {
            context.connections.end(connection, false, CloseReason.PROTOCOL_VIOLATION);
            return;
        }
        context.counters.sessionRequestCount++;
        connection.requestedNanos = context.nowNanos;
        if (context.isMoving()) {
            connection.state = ClientConnection.State.CONNECTING;
            delayedHandshakes.add(new DelayedHandshake(connection, request));
        } else {
            handshake(connection, request);
        }
    }

    /** Handles the handshakes that arrived while the leadership moved. Returns their connections. */
    List<ClientConnection> continueDelayedHandshakes() {
        List<DelayedHandshake> waited = List.copyOf(delayedHandshakes);
        delayedHandshakes.clear();
        for (DelayedHandshake next : waited) {
            if (!next.connection().ended()) {
                handshake(next.connection(), next.request());
            }
        }
        return waited.stream().map(DelayedHandshake::connection).toList();
    }

    private void handshake(ClientConnection connection, ConnectRequest request) {
        if (!admits(request)) {
            context.counters.notServedCount++;
            context.connections.end(connection, false, CloseReason.NOT_SERVING);
            return;
        }
        if (context.refusesClients() && !connection.channel.isOfOperator()) {
            context.connections.end(connection, false, CloseReason.LEADER_REFUSES_CLIENTS);
            return;
        }
        if (request.lastZxidSeen() > context.tree.lastZxid()) {
            context.connections.end(connection, false, CloseReason.ZXID_AHEAD);
            return;
        }
        connection.readOnlyFlag = request.readOnly();
        connection.timeoutMillis = context.config.sessions().negotiate(request.timeoutMillis());
        if (request.sessionId() == 0) {
            create(connection);
        } else {
            context.counters.resumeRequestCount++;
            resume(connection, request);
        }
    }

    private boolean admits(ConnectRequest request) {
        return context.isReadOnly()
                ? Boolean.TRUE.equals(request.readOnly())
                : context.isServing() && (!context.isLeading() || context.takesProposals());
    }

    /**
     * Completes the handshake after the transaction that starts a session is applied.
     *
     * @param connection the client that waits for the session; null if it belongs to another member
     */
    void created(TxnEntry entry, @Nullable ClientConnection connection) {
        long id = entry.header().clientId();
        if (connection == null || connection.ended()) {
            return;
        }
        int timeoutMillis = ((CreateSessionTxn) entry.txn()).timeoutMillis();
        Session<ClientConnection> session = context.sessions.find(id);
        if (session == null) {
            session = context.sessions.open(id, timeoutMillis, context.nowNanos);
        } else if (session.closing()) {
            context.connections.end(connection, false, CloseReason.SESSION_EXPIRED);
            return;
        }
        context.sessions.touch(session, context.nowNanos);
        attach(connection, session);
        context.counters.answered(true, context.nowNanos - connection.requestedNanos);
        context.out.report(events -> events.sessionOpened(id, timeoutMillis, connection.channel));
    }

    /**
     * Removes a session after the transaction that ends it is applied. {@link RequestPipeline} replies to the client
     * that requested the end. Any other connection of the session ends without a reply.
     *
     * @param requester the connection on which a client of this server requested the end, or null
     */
    void closed(TxnEntry entry, @Nullable ClientConnection requester) {
        TxnHeader header = entry.header();
        if (context.config.sessions().beginsLocal() && context.isLeading()) {
            context.closedSessions.add(header.clientId());
        }
        Session<ClientConnection> session = context.sessions.find(header.clientId());
        if (session == null) {
            return;
        }
        ClientConnection connection = session.connection();
        context.sessions.remove(session);
        if (connection != null && connection != requester) {
            context.connections.end(connection, true, CloseReason.SESSION_EXPIRED);
        }
        List<String> paths = ((CloseSessionTxn) entry.txn()).paths();
        boolean expired = requester == null && header.cxid() == 0;
        int ephemeralCount = paths == null ? 0 : paths.size();
        ClientChannel channel = connection == null ? null : connection.channel;
        context.out.report(events -> events.sessionEnded(session.id(), expired, ephemeralCount, entry.zxid(), channel));
    }

    /** Moves a session to the learner where its client has resumed it, if the session lives. */
    PeerMessage revalidate(long learner, PeerMessage.Revalidate message) {
        context.counters.revalidationCount++;
        Session<ClientConnection> session = context.sessions.find(message.sessionId());
        boolean valid = session != null && !session.closing() && !session.local();
        if (session != null && valid) {
            moveTo(learner, session, message.timeoutMillis());
        }
        return new PeerMessage.Revalidated(message.sessionId(), valid);
    }

    private void moveTo(long learner, Session<ClientConnection> session, int timeoutMillis) {
        ClientConnection here = session.connection();
        if (here != null) {
            context.connections.end(here, false, CloseReason.SESSION_MOVED);
        }
        session.setOwner(learner);
        context.sessions.renegotiate(session, timeoutMillis, context.nowNanos);
    }

    /** Asks the leader about a session that a client resumes at an observer of this follower. */
    void relay(long observer, PeerMessage.Revalidate message) {
        if (awaitingRevalidation.size() < REVALIDATIONS_MAX) {
            askLeader(new PendingRevalidation(message, null, observer));
        } else {
            context.zab.disconnect(observer, TransitionReason.TOO_MANY_WRITES);
        }
    }

    private void askLeader(PendingRevalidation pending) {
        awaitingRevalidation.add(pending);
        context.zab.forward(pending.request);
    }

    /** Keeps the replies for a closed connection of an observer away from its next connection. */
    void forget(long observer) {
        for (PendingRevalidation pending : awaitingRevalidation) {
            if (pending.observer == observer) {
                pending.observer = NO_OBSERVER;
            }
        }
    }

    /** Passes the leader's reply to an observer, which owns a live session from now on. */
    private void replyToObserver(PendingRevalidation asked, PeerMessage.Revalidated reply) {
        if (reply.valid()) {
            int timeoutMillis = asked.request.timeoutMillis();
            Session<ClientConnection> session = context.sessions.find(reply.sessionId());
            if (session == null) {
                session = context.sessions.open(reply.sessionId(), timeoutMillis, context.nowNanos);
            }
            moveTo(asked.observer, session, timeoutMillis);
        }
        context.zab.reply(asked.observer, reply);
    }

    /** Returns the sessions whose clients have shown this learner since the last call that they live. */
    List<SessionTouch> takeTouches() {
        for (ClientConnection connection : context.connections.readingPaused()) {
            // The client is silent because this member does not read its messages.
            Session<ClientConnection> session = connection.session;
            if (session != null) {
                context.sessions.touch(session, context.nowNanos);
            }
        }
        return context.sessions.takeTouched().stream()
                .map(session -> new SessionTouch(session.id(), session.timeoutMillis()))
                .toList();
    }

    /**
     * Records the sessions whose clients a learner has heard. A follower reports them to the leader. It leaves out
     * unknown sessions, so an observer cannot fill its memory.
     */
    void touched(List<SessionTouch> touches) {
        if (!context.isLeading()) {
            context.zab.touch(touches.stream()
                    .filter(touch -> context.tree.sessions().contains(touch.sessionId()))
                    .toList());
        }
        for (SessionTouch touch : touches) {
            touch(touch.sessionId());
        }
    }

    /** Renews a session, if this member knows it. */
    void touch(long sessionId) {
        Session<ClientConnection> session = context.sessions.find(sessionId);
        if (session != null) {
            context.sessions.touch(session, context.nowNanos);
        }
    }

    /**
     * Handles the leader's reply about a session that a client wants to resume here.
     *
     * @return the connection that is now ready, or null
     */
    @Nullable
    ClientConnection revalidated(PeerMessage.Revalidated reply) {
        PendingRevalidation asked = takeAwaitingRevalidation(reply.sessionId());
        if (asked != null && asked.observer != NO_OBSERVER) {
            replyToObserver(asked, reply);
        }
        ClientConnection connection = asked == null ? null : asked.connection;
        if (connection == null || connection.ended()) {
            return null;
        }
        if (!reply.valid()) {
            refuse(connection, reply.sessionId(), false);
            return null;
        }
        Session<ClientConnection> session = context.sessions.find(reply.sessionId());
        if (session == null) {
            session = context.sessions.open(reply.sessionId(), connection.timeoutMillis, context.nowNanos);
        }
        resumed(connection, session);
        return connection;
    }

    private @Nullable PendingRevalidation takeAwaitingRevalidation(long sessionId) {
        for (Iterator<PendingRevalidation> each = awaitingRevalidation.iterator(); each.hasNext(); ) {
            PendingRevalidation next = each.next();
            if (next.request.sessionId() == sessionId) {
                each.remove();
                return next;
            }
        }
        return null;
    }

    private void create(ClientConnection connection) {
        connection.state = ClientConnection.State.CONNECTING;
        if (context.isReadOnly()) {
            long id = newId();
            attach(connection, context.sessions.open(id, connection.timeoutMillis, context.nowNanos));
            reportOpened(id, connection);
        } else if (context.config.sessions().beginsLocal()) {
            long id = newId();
            attach(connection, context.sessions.openLocal(id, connection.timeoutMillis, context.nowNanos));
            reportOpened(id, connection);
        } else {
            awaitingRoom.add(connection);
            resumeBlocked();
        }
    }

    /** Starts the waiting sessions while there is room. */
    void resumeBlocked() {
        while (!awaitingRoom.isEmpty() && !proposer.isFull()) {
            ClientConnection connection = awaitingRoom.remove();
            if (!connection.ended()) {
                begin(connection);
            }
        }
    }

    private void begin(ClientConnection connection) {
        long id = newId();
        if (context.isLeading()) {
            context.sessions
                    .open(id, connection.timeoutMillis, context.nowNanos)
                    .setOwner(context.zab.self());
        }
        proposer.beginSession(id, connection.timeoutMillis, connection);
    }

    private long newId() {
        SessionIds source = Verify.notNull(ids, "a connection before the first turn");
        long id = source.next();
        while (context.tree.sessions().contains(id) || context.sessions.find(id) != null) {
            id = source.next();
        }
        return id;
    }

    /** Resumes a session. This method checks the password before it changes an existing connection of the session. */
    private void resume(ClientConnection connection, ConnectRequest request) {
        long id = request.sessionId();
        boolean proved = context.config.passwords().matches(id, request.password());
        Session<ClientConnection> session = context.sessions.find(id);
        if (proved && context.isReadOnly()) {
            resumeReadOnly(connection, session, id);
        } else if (proved && session != null && session.local()) {
            resumed(connection, session);
        } else if (proved && !context.isLeading()) {
            connection.state = ClientConnection.State.CONNECTING;
            askLeader(new PendingRevalidation(
                    new PeerMessage.Revalidate(id, connection.timeoutMillis), connection, NO_OBSERVER));
        } else if (!proved || session == null || session.closing()) {
            refuse(connection, id, session != null);
        } else {
            resumed(connection, session);
        }
    }

    /**
     * Resumes a session without a leader. A session that is unknown here may still live, since only a leader can tell
     * that it does not.
     */
    private void resumeReadOnly(ClientConnection connection, @Nullable Session<ClientConnection> session, long id) {
        if (session != null) {
            resumed(connection, session);
        } else if (context.tree.sessions().contains(id)) {
            resumed(connection, context.sessions.open(id, connection.timeoutMillis, context.nowNanos));
        } else {
            context.connections.end(connection, false, CloseReason.NOT_SERVING);
        }
    }

    private void refuse(ClientConnection connection, long id, boolean known) {
        context.out.report(events -> events.resumeRefused(id, known, connection.channel));
        replies.connect(connection, ConnectResponse.expired(connection.readOnlyFlag));
        context.connections.end(connection, true, CloseReason.RESUME_REFUSED);
    }

    private void resumed(ClientConnection connection, Session<ClientConnection> session) {
        ClientConnection earlier = session.connection();
        if (earlier != null) {
            context.connections.end(earlier, false, CloseReason.SESSION_MOVED);
        }
        context.sessions.renegotiate(session, connection.timeoutMillis, context.nowNanos);
        attach(connection, session);
        int timeoutMillis = connection.timeoutMillis;
        context.out.report(events -> events.sessionResumed(session.id(), timeoutMillis, connection.channel));
    }

    private void reportOpened(long id, ClientConnection connection) {
        int timeoutMillis = connection.timeoutMillis;
        context.out.report(events -> events.sessionOpened(id, timeoutMillis, connection.channel));
    }

    private void attach(ClientConnection connection, Session<ClientConnection> session) {
        session.attach(connection);
        session.setOwner(context.zab.self());
        connection.session = session;
        connection.state = ClientConnection.State.READY;
        Boolean readOnly = connection.readOnlyFlag == null ? null : Boolean.valueOf(context.isReadOnly());
        byte[] password = context.config.passwords().passwordOf(session.id());
        replies.connect(connection, new ConnectResponse(0, connection.timeoutMillis, session.id(), password, readOnly));
    }
}
