package dev.baton.server.statemachine;

import dev.baton.server.health.Limit;
import dev.baton.server.session.Session;
import dev.baton.server.session.SessionIds;
import dev.baton.server.session.SessionTracker;
import dev.baton.server.stats.Counter;
import dev.baton.server.txn.CreateSessionTxn;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.verify.Verify;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.SessionTouch;
import dev.baton.server.zab.TransitionReason;
import dev.baton.server.zab.ZabConfig;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.session.ConnectRequest;
import dev.baton.wire.session.ConnectResponse;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Creates, resumes and closes sessions. On a leader, the {@link SessionTracker} contains every live session, from the
 * proposal that creates it until the transaction that closes it is applied. On a learner, it contains the sessions that
 * this learner's clients have used, and the learner asks the leader to create and resume sessions. Local sessions are
 * created and resumed on their own member, without the leader.
 *
 * @protocol client-wire.md#3-connect
 */
final class SessionManager {
    /**
     * The maximum number of pending revalidations on a follower. Beyond it, an observer that sends another is
     * disconnected.
     */
    private static final int REVALIDATIONS_MAX = 100_000;

    private static final long NO_OBSERVER = -1;

    /** A connection or an observer waiting for the leader to revalidate a session. */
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

    /** A handshake that arrived during a leadership transfer. */
    private record DelayedHandshake(ClientConnection connection, ConnectRequest request) {}

    private final ServerContext context;
    private final ReplyWriter replies;
    private final Proposer proposer;

    private final ArrayDeque<PendingRevalidation> awaitingRevalidation = new ArrayDeque<>();

    /** Handshakes waiting for the next leader, in arrival order. */
    private final ArrayDeque<DelayedHandshake> delayedHandshakes = new ArrayDeque<>();

    private @Nullable SessionIds ids;

    SessionManager(ServerContext context, ReplyWriter replies, Proposer proposer) {
        this.context = context;
        this.replies = replies;
        this.proposer = proposer;
    }

    /** Seeds the session IDs from the wall clock when the server starts. */
    void start() {
        ids = new SessionIds(context.config.serverId(), context.wallMillis);
    }

    /** Starts leading. The clients of all existing sessions get a full session timeout to reconnect. */
    void beginLeading() {
        context.sessions.reset();
        context.tree
                .sessions()
                .forEach((id, timeoutMillis) -> context.sessions.open(id, timeoutMillis, context.nowNanos));
    }

    /** Starts serving clients as a learner. */
    void beginLearning() {
        context.sessions.resetAndCollectTouches();
    }

    /**
     * Enters read-only mode. Existing sessions can be resumed. New ones are known only to this member, and are lost
     * when read-only mode ends.
     */
    void beginReadOnly() {
        context.sessions.reset();
    }

    /** Stops serving. All connections have already been closed. */
    void end() {
        context.sessions.reset();
        context.closedSessions.clear();
        awaitingRevalidation.clear();
        delayedHandshakes.clear();
    }

    /** Handles the first frame of a connection. */
    void connect(ClientConnection connection, ConnectRequest request) {
        connection.receivedCount++;
        context.counters.packetReceived();
        if (connection.state != ClientConnection.State.OPENED) {
            context.connections.closeNow(connection, CloseReason.PROTOCOL_VIOLATION);
            return;
        }
        context.counters.increment(Counter.SESSION_REQUESTS);
        connection.requestedNanos = context.nowNanos;
        if (context.isMoving()) {
            connection.state = ClientConnection.State.CONNECTING;
            delayedHandshakes.add(new DelayedHandshake(connection, request));
        } else {
            handshake(connection, request);
        }
    }

    /** Handles the handshakes that arrived during a leadership transfer, and returns their connections. */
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
            context.counters.increment(Counter.NOT_SERVED);
            context.connections.closeNow(connection, CloseReason.NOT_SERVING);
            return;
        }
        if (context.refusesClients()) {
            context.connections.closeNow(connection, CloseReason.LEADER_REFUSES_CLIENTS);
            return;
        }
        // This member is behind what the client has already seen, so its reads would go back in time.
        if (request.lastZxidSeen() > context.tree.lastZxid()) {
            context.usage.refusedAhead(request.sessionId(), connection.channel.peer(), request.lastZxidSeen());
            context.connections.closeNow(connection, CloseReason.ZXID_AHEAD);
            return;
        }
        connection.readOnlyFlag = request.readOnly();
        connection.timeoutMillis = context.config.sessions().negotiate(request.timeoutMillis());
        if (request.sessionId() == 0) {
            create(connection);
        } else {
            context.counters.increment(Counter.RESUME_REQUESTS);
            resume(connection, request);
        }
    }

    private boolean admits(ConnectRequest request) {
        // A member that is cut off, or a leader that cannot propose, commits nothing, so the client is better off on
        // another server.
        return context.isReadOnly()
                ? Boolean.TRUE.equals(request.readOnly())
                : context.isServing()
                        && (!context.isLeading() || context.takesProposals())
                        && !context.contact.isOutOfContact();
    }

    /**
     * Completes the handshake once the transaction that creates a session has been applied.
     *
     * @param connection the client waiting for the session, or null if it is connected to another member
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
            context.connections.closeNow(connection, CloseReason.SESSION_EXPIRED);
            return;
        }
        context.sessions.touch(session, context.nowNanos);
        attach(connection, session);
        context.counters.answered(/* update= */ true, context.nowNanos - connection.requestedNanos);
        context.out.report(events -> events.sessionOpened(id, timeoutMillis, connection.channel.peer()));
    }

    /**
     * Removes a session once the transaction that closes it has been applied. {@link RequestPipeline} replies to the
     * client that requested the close. Any other connection of the session is closed without a reply.
     *
     * @param requester the local connection that requested the close, or null
     * @param ephemeralCount the number of znodes that the transaction deleted
     */
    void closed(TxnEntry entry, @Nullable ClientConnection requester, int ephemeralCount) {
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
            context.connections.closeAfterFlush(connection, CloseReason.SESSION_EXPIRED);
        }
        boolean expired = requester == null && header.cxid() == 0;
        String client = clientOf(session);
        context.out.report(events -> events.sessionEnded(session.id(), expired, ephemeralCount, entry.zxid(), client));
    }

    /** Describes a session's client for the log. The connection has usually closed long before a session expires. */
    static String clientOf(Session<?> session) {
        String address = session.lastClient();
        if (address != null) {
            return address;
        }
        return session.owner() == Session.NO_OWNER ? "unknown" : "via-member-" + session.owner();
    }

    /** Moves a session, if it is still alive, to the learner where its client has resumed it. */
    PeerMessage revalidate(long learner, PeerMessage.Revalidate message) {
        context.counters.increment(Counter.REVALIDATIONS);
        Session<ClientConnection> session = context.sessions.find(message.sessionId());
        boolean valid = session != null && !session.closing() && !session.local();
        if (session != null && valid) {
            moveTo(learner, session, message.timeoutMillis());
        }
        return new PeerMessage.Revalidated(message.sessionId(), valid);
    }

    private void moveTo(long learner, Session<ClientConnection> session, int timeoutMillis) {
        ClientConnection here = session.connection();
        if (here != null && context.isLeading() && here.queue.isEmpty()) {
            // Leave an idle connection open until it writes, as a follower does. Its client may be another handle of
            // the session, which would otherwise reconnect at once and take the session back.
            here.supersededUntilNanos = context.nowNanos + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        } else if (here != null) {
            context.connections.closeNow(here, CloseReason.SESSION_MOVED);
        }
        session.setOwner(learner);
        context.sessions.renegotiate(session, timeoutMillis, context.nowNanos);
    }

    /** Asks the leader to revalidate a session that a client is resuming on one of this follower's observers. */
    void relay(long observer, PeerMessage.Revalidate message) {
        if (awaitingRevalidation.size() < REVALIDATIONS_MAX) {
            revalidateWithLeader(new PendingRevalidation(message, null, observer));
        } else {
            context.zab.disconnect(observer, TransitionReason.TOO_MANY_WRITES);
        }
    }

    /**
     * Asks the leader to revalidate a session, after detaching it from its previous connection here or on an observer.
     *
     * <p>Revalidation makes this member the session's owner again, so the leader would accept any writes still queued
     * on the previous connection. That would break the session's ordering: the leader may have rejected earlier writes
     * from that connection, or another member may have answered reads since.
     */
    private void revalidateWithLeader(PendingRevalidation pending) {
        long id = pending.request.sessionId();
        Session<ClientConnection> session = context.sessions.find(id);
        if (session == null && mayHaveObservers() && context.tree.sessions().contains(id)) {
            // An observer master does not track the sessions that its observers have created.
            session = context.sessions.open(id, pending.request.timeoutMillis(), context.nowNanos);
        }
        if (session != null && !session.local()) {
            moveTo(context.self(), session, pending.request.timeoutMillis());
        }
        awaitingRevalidation.add(pending);
        context.forward(pending.request);
    }

    private boolean mayHaveObservers() {
        ZabConfig ensemble = context.config.ensemble();
        return ensemble != null && ensemble.observerMasterPort() != 0;
    }

    /** Ensures that replies meant for an observer's closed connection are not sent on its next one. */
    void forget(long observer) {
        for (PendingRevalidation pending : awaitingRevalidation) {
            if (pending.observer == observer) {
                pending.observer = NO_OBSERVER;
            }
        }
    }

    /** Relays the leader's reply to an observer, which becomes the session's owner if the session is alive. */
    private void replyToObserver(PendingRevalidation pending, PeerMessage.Revalidated reply) {
        if (reply.valid()) {
            int timeoutMillis = pending.request.timeoutMillis();
            Session<ClientConnection> session = context.sessions.find(reply.sessionId());
            if (session == null) {
                session = context.sessions.open(reply.sessionId(), timeoutMillis, context.nowNanos);
            }
            moveTo(pending.observer, session, timeoutMillis);
        }
        context.zab.send(pending.observer, reply);
    }

    /** Returns the sessions that have been active on this learner since the last call. */
    List<SessionTouch> takeTouches() {
        for (ClientConnection connection : context.connections.readingPaused()) {
            // Report paused connections as active: their clients seem silent only because this member has stopped
            // reading.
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
     * Renews the sessions that a learner reports as active. A follower also reports them to the leader, omitting
     * unknown sessions so that an observer cannot exhaust its memory.
     */
    void touched(long learner, List<SessionTouch> touches) {
        if (!context.isLeading()) {
            context.zab.touch(touches.stream()
                    .filter(touch -> context.tree.sessions().contains(touch.sessionId()))
                    .toList());
        }
        // Activity on any learner normally renews a session, because a follower must remember the session's owner for
        // as long as an old connection may be open. Under an Apache ZooKeeper leader, only activity on the owner renews
        // it. With such a leader, a rejected write does not make the client reconnect, so an owner that was wrongly
        // recorded for a delayed connection attempt would otherwise block the client's writes forever.
        boolean anyLearnerRenews = context.isLeading() || context.zab.status().followsBaton();
        for (SessionTouch touch : touches) {
            Session<ClientConnection> session = context.sessions.find(touch.sessionId());
            if (session != null && (anyLearnerRenews || session.owner() == learner)) {
                context.sessions.touch(session, context.nowNanos);
                ClientConnection here = session.connection();
                if (here != null && context.nowNanos >= here.supersededUntilNanos) {
                    context.connections.closeNow(here, CloseReason.SESSION_MOVED);
                }
            }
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
        PendingRevalidation pending = takeAwaitingRevalidation(reply.sessionId());
        if (pending != null && pending.observer != NO_OBSERVER) {
            replyToObserver(pending, reply);
        }
        ClientConnection connection = pending == null ? null : pending.connection;
        if (connection == null || connection.ended()) {
            return null;
        }
        if (!reply.valid()) {
            refuse(connection, reply.sessionId(), /* known= */ false);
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
        int count = context.sessionCount();
        if (count >= context.limits.memory().sessionsMax()) {
            // Just close the connection: the handshake reply has no error code, and "expired" would be wrong and would
            // make some clients give up for good.
            context.reportLimit(
                    Limit.SESSIONS,
                    0,
                    connection.channel,
                    "refusing a new session: there are already " + count
                            + ", the most that the heap allows. Find the client that opens sessions without"
                            + " closing them, or increase the heap");
            context.connections.closeNow(connection, CloseReason.TOO_MANY_SESSIONS);
            return;
        }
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
            begin(connection);
        }
    }

    /**
     * Proposes a new session. If there is no capacity, the connection waits until {@link Proposer#pollWriter} returns
     * it.
     */
    void begin(ClientConnection connection) {
        if (!proposer.mayWrite(connection, OpCode.CREATE_SESSION.code(), 0)) {
            return;
        }
        long id = newId();
        if (context.isLeading()) {
            context.sessions
                    .open(id, connection.timeoutMillis, context.nowNanos)
                    .setOwner(context.self());
        }
        proposer.beginSession(id, connection.timeoutMillis, connection);
    }

    private long newId() {
        SessionIds source = Verify.notNull(ids, "session IDs must be initialized before the first connection");
        long id = source.next();
        // IDs are seeded from the wall clock, so they can collide with live sessions if the clock has gone back.
        while (context.tree.sessions().contains(id) || context.sessions.find(id) != null) {
            id = source.next();
        }
        return id;
    }

    /**
     * Resumes a session. The password is checked first, so that a wrong one cannot affect the session's existing
     * connection.
     */
    private void resume(ClientConnection connection, ConnectRequest request) {
        long id = request.sessionId();
        boolean passwordMatches = context.config.passwords().matches(id, request.password());
        Session<ClientConnection> session = context.sessions.find(id);
        if (passwordMatches && context.isReadOnly()) {
            resumeReadOnly(connection, session, id);
        } else if (passwordMatches && session != null && session.local()) {
            resumed(connection, session);
        } else if (passwordMatches && !context.isLeading()) {
            connection.state = ClientConnection.State.CONNECTING;
            revalidateWithLeader(new PendingRevalidation(
                    new PeerMessage.Revalidate(id, connection.timeoutMillis), connection, NO_OBSERVER));
        } else if (!passwordMatches || session == null || session.closing()) {
            refuse(connection, id, session != null);
        } else {
            resumed(connection, session);
        }
    }

    /**
     * Resumes a session in read-only mode. An unknown session is not reported as expired, because only a leader can
     * tell whether it is.
     */
    private void resumeReadOnly(ClientConnection connection, @Nullable Session<ClientConnection> session, long id) {
        if (session != null) {
            resumed(connection, session);
        } else if (context.tree.sessions().contains(id)) {
            resumed(connection, context.sessions.open(id, connection.timeoutMillis, context.nowNanos));
        } else {
            context.connections.closeNow(connection, CloseReason.NOT_SERVING);
        }
    }

    private void refuse(ClientConnection connection, long id, boolean known) {
        context.out.report(events -> events.resumeRefused(id, known, connection.channel.peer()));
        replies.connect(connection, ConnectResponse.expired(connection.readOnlyFlag));
        context.connections.closeAfterFlush(connection, CloseReason.RESUME_REFUSED);
    }

    private void resumed(ClientConnection connection, Session<ClientConnection> session) {
        ClientConnection earlier = session.connection();
        if (earlier != null) {
            context.connections.closeNow(earlier, CloseReason.SESSION_MOVED);
        }
        context.sessions.renegotiate(session, connection.timeoutMillis, context.nowNanos);
        // Always assume that the previous connection has writes in flight. Even the leader cannot rule that out: it may
        // have been deposed without knowing it, and the client may have sent a write to the new leader.
        connection.followsWrites = !context.isReadOnly();
        attach(connection, session);
        int timeoutMillis = connection.timeoutMillis;
        context.out.report(events -> events.sessionResumed(session.id(), timeoutMillis, connection.channel.peer()));
    }

    private void reportOpened(long id, ClientConnection connection) {
        int timeoutMillis = connection.timeoutMillis;
        context.out.report(events -> events.sessionOpened(id, timeoutMillis, connection.channel.peer()));
    }

    private void attach(ClientConnection connection, Session<ClientConnection> session) {
        session.attach(connection);
        session.setLastClient(connection.channel.peer().toString());
        session.setOwner(context.self());
        connection.session = session;
        connection.state = ClientConnection.State.READY;
        Boolean readOnly = connection.readOnlyFlag == null ? null : Boolean.valueOf(context.isReadOnly());
        byte[] password = context.config.passwords().passwordOf(session.id());
        replies.connect(connection, new ConnectResponse(0, connection.timeoutMillis, session.id(), password, readOnly));
    }
}
