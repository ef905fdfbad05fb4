package dev.baton.server.statemachine;

import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.server.auth.CheckedProof;
import dev.baton.server.session.Session;
import dev.baton.server.tree.ApplyResult;
import dev.baton.server.txn.TxnType;
import dev.baton.server.verify.Verify;
import dev.baton.server.zab.PeerMessage;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.CreateRequest;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpKind;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.OpSpec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the order of requests. The server replies to the requests of one connection in the order in which they arrived.
 * It proposes a write as soon as it arrives, and replies when the write is applied. Later requests wait in the
 * connection's queue. If the queue is empty, the server replies to a read at once.
 *
 * <p>A write waits only in these cases:
 *
 * <ul>
 *   <li>Too many proposals are outstanding in the whole server.
 *   <li>On a learner: too many bytes of writes were sent to the leader and are not committed yet.
 *   <li>Other connections have been waiting longer for that room.
 *   <li>Reads wait before the write, and their replies would not fit into the connection's channel together. The server
 *       must reply to them before the write takes effect.
 * </ul>
 */
final class RequestPipeline {
    /** A sync that waits for the core, which confirms syncs in the order of their requests. */
    private record PendingSync(PeerMessage.Request message, ClientConnection connection, QueuedRequest request) {}

    private final ServerContext context;
    private final ReplyWriter replies;
    private final Proposer proposer;
    private final LocalSessions locals;
    private final WriteStages stages;
    private final ClientAuthenticator authenticator;
    private final ReplySizeEstimator estimate;
    private final ArrayDeque<PendingSync> syncs = new ArrayDeque<>();

    RequestPipeline(
            ServerContext context,
            ReplyWriter replies,
            Proposer proposer,
            LocalSessions locals,
            WriteStages stages,
            ClientAuthenticator authenticator) {
        this.context = context;
        this.replies = replies;
        this.proposer = proposer;
        this.locals = locals;
        this.stages = stages;
        this.authenticator = authenticator;
        this.estimate = new ReplySizeEstimator(context.tree);
    }

    /** Handles a decoded request. */
    void request(ClientConnection connection, int xid, OpRequest request) {
        count(connection);
        if (!accepts(connection, xid, request, request.op().code(), null)) {
            return;
        }
        admit(connection, xid, request, context.nowNanos);
    }

    /** Handles a frame that could not be decoded. */
    void malformed(ClientConnection connection, int xid, int type) {
        count(connection);
        if (accepts(connection, xid, null, type, null)) {
            admitMalformed(connection, xid, type, context.nowNanos);
        }
    }

    /** Handles a SASL token or an auth packet with the result of the driver's check. */
    void checked(ClientConnection connection, int xid, CheckedProof proof) {
        count(connection);
        if (accepts(connection, xid, null, OpCode.SASL.code(), proof)) {
            authenticator.checked(connection, xid, proof);
        }
    }

    /** Handles the requests that arrived during the handshake, if that is now complete. */
    void admitDeferred(ClientConnection connection) {
        if (connection.state != ClientConnection.State.READY || connection.queue.isEmpty()) {
            return;
        }
        List<QueuedRequest> deferred = new ArrayList<>(connection.queue);
        while (!connection.queue.isEmpty()) {
            connection.dequeue();
        }
        context.connections.addInFlight(-deferred.size());
        for (QueuedRequest request : deferred) {
            if (connection.ended() || connection.finishing) {
                return;
            }
            if (request.proof != null) {
                authenticator.checked(connection, request.xid, request.proof);
            } else if (request.request == null) {
                admitMalformed(connection, request.xid, request.type, request.sinceNanos);
            } else {
                admit(connection, request.xid, request.request, request.sinceNanos);
            }
        }
        processQueue(connection);
    }

    /** Continues after the client has taken bytes. */
    void drained(ClientConnection connection) {
        if (connection.channel.outboundBytes() <= context.limits.outboundBytesLow()) {
            context.connections.resume(connection, ClientConnection.PAUSED_OUTBOUND);
        }
        processQueue(connection);
    }

    /**
     * Replies to the requests before a write that is about to be applied, so that none of them sees the write's effect.
     */
    void beforeApply(PendingWrite write) {
        ClientConnection connection = write.connection();
        QueuedRequest request = write.request();
        if (connection == null || request == null || connection.ended()) {
            return;
        }
        while (!connection.ended() && connection.queue.element() != request) {
            QueuedRequest head = connection.queue.element();
            Verify.that(head.kind != QueuedRequest.Kind.WRITE, "writes of a connection are applied in its order");
            replyToHead(connection, head);
        }
    }

    /** Replies to an applied write, and to the requests that waited behind it. */
    void applied(PendingWrite pending, ApplyResult result, long zxid) {
        ClientConnection connection = pending.connection();
        QueuedRequest request = pending.request();
        if (connection == null || request == null || connection.ended()) {
            return;
        }
        Verify.that(connection.queue.peek() == request, "a write is answered as the first of its connection's queue");
        dequeue(connection);
        OpRequest write = Verify.notNull(request.request, "a write without a request");
        OpCode op = write.op();
        stages.answered(connection.sessionId(), request, write, zxid);
        if (result.type() == TxnType.ERROR && result.err() == ErrorCode.SESSION_MOVED.code()) {
            // The session has moved to another connection. The client here must not take this error for a reply.
            context.connections.end(connection, false, CloseReason.SESSION_MOVED);
            return;
        }
        replies.write(connection, request, op, result, zxid);
        AuditedWrites.report(context.out, connection.sessionId(), request, result);
        if (op == OpCode.CLOSE_SESSION) {
            context.connections.end(connection, true, CloseReason.SESSION_CLOSED);
        }
        processQueue(connection);
    }

    /** Replies to the oldest sync, since everything that it waited for is applied. */
    void confirmed(PeerMessage.Request message) {
        PendingSync sync = syncs.remove();
        Verify.that(sync.message().equals(message), "syncs are confirmed in the order of their requests");
        sync.request().confirmed = true;
        if (!sync.connection().ended()) {
            processQueue(sync.connection());
        }
    }

    /** Drops the waiting syncs when service ends. */
    void clear() {
        syncs.clear();
    }

    /** Continues with writes that waited for room among the proposals. */
    void resumeBlocked() {
        for (ClientConnection next = proposer.pollUnblocked(); next != null; next = proposer.pollUnblocked()) {
            if (!next.ended()) {
                resumeReading(next, ClientConnection.PAUSED_PROPOSALS);
                processQueue(next);
            }
        }
    }

    private void count(ClientConnection connection) {
        connection.receivedCount++;
        context.counters.receivedCount++;
    }

    /** Returns whether the server must handle a frame now. */
    private boolean accepts(
            ClientConnection connection, int xid, @Nullable OpRequest request, int type, @Nullable CheckedProof proof) {
        return switch (connection.state) {
            case READY -> !connection.finishing && isHeard(connection);
            case CONNECTING -> {
                QueuedRequest deferred = new QueuedRequest(
                        QueuedRequest.Kind.DEFERRED, xid, context.nowNanos, connection.identities, request, type);
                deferred.proof = proof;
                enqueue(connection, deferred);
                yield false;
            }
            case OPENED -> {
                context.connections.end(connection, false, CloseReason.PROTOCOL_VIOLATION);
                yield false;
            }
            case ENDED -> false;
        };
    }

    /** Returns whether the session continues. If so, this method records the client's message. */
    private boolean isHeard(ClientConnection connection) {
        Session<ClientConnection> session = Verify.notNull(connection.session, "a ready connection has a session");
        if (session.closing()) {
            // The connection ends before any reply.
            return false;
        }
        context.sessions.touch(session, context.nowNanos);
        return true;
    }

    private void admit(ClientConnection connection, int xid, OpRequest request, long sinceNanos) {
        OpSpec spec = request.op().spec();
        if (spec.kind() != OpKind.CONNECTION && !authenticator.admits(connection, xid, request.op())) {
            return;
        }
        if (!spec.topLevel() || hasUnknownMode(request)) {
            admitMalformed(connection, xid, spec.code(), sinceNanos);
            return;
        }
        if (context.isReadOnly() && (spec.kind() == OpKind.WRITE || spec.kind() == OpKind.SYNC)) {
            admitWithoutLeader(connection, xid, request, sinceNanos);
            return;
        }
        switch (spec.kind()) {
            case READ -> admitRead(connection, xid, request, sinceNanos);
            case LOCAL -> admitLocal(connection, xid, request, sinceNanos);
            case WRITE -> admitWrite(connection, xid, request, sinceNanos);
            case SYNC -> admitSync(connection, xid, request, sinceNanos);
            case CONNECTION -> identify(connection, xid, request);
            case INTERNAL -> admitMalformed(connection, xid, spec.code(), sinceNanos);
        }
    }

    /**
     * Replies to a ping at once, even if earlier writes take long. A ping shows that the server lives, and clients
     * expect its reply out of order.
     */
    private void admitLocal(ClientConnection connection, int xid, OpRequest request, long sinceNanos) {
        if (request.op() == OpCode.PING) {
            replies.read(connection, xid, request, connection.identities, sinceNanos);
        } else {
            admitRead(connection, xid, request, sinceNanos);
        }
    }

    private void admitRead(ClientConnection connection, int xid, OpRequest request, long sinceNanos) {
        if (connection.queue.isEmpty() && !replies.outboundFull(connection)) {
            replies.read(connection, xid, request, connection.identities, sinceNanos);
            return;
        }
        QueuedRequest pending = pending(QueuedRequest.Kind.READ, connection, xid, request, sinceNanos);
        pending.replyBytes = estimate.of(request);
        enqueue(connection, pending);
    }

    private void admitSync(ClientConnection connection, int xid, OpRequest request, long sinceNanos) {
        QueuedRequest pending = pending(QueuedRequest.Kind.SYNC, connection, xid, request, sinceNanos);
        enqueue(connection, pending);
        PeerMessage.Request message = Proposer.messageOf(connection.sessionId(), xid, request, pending.who.ids());
        syncs.add(new PendingSync(message, connection, pending));
        context.zab.sync(message);
    }

    private void admitWrite(ClientConnection connection, int xid, OpRequest request, long sinceNanos) {
        QueuedRequest pending = pending(QueuedRequest.Kind.WRITE, connection, xid, request, sinceNanos);
        connection.finishing = request.op() == OpCode.CLOSE_SESSION;
        connection.unproposedCount++;
        enqueue(connection, pending);
        if (connection.unproposedCount == 1) {
            // No earlier write of this connection waits for its proposal.
            proposer.tryPropose(connection, pending, connection.waitingReadBytes);
            if (pending.kind == QueuedRequest.Kind.REFUSED) {
                processQueue(connection);
            }
        }
    }

    private void admitWithoutLeader(ClientConnection connection, int xid, OpRequest request, long sinceNanos) {
        boolean ownEnd =
                request.op() == OpCode.CLOSE_SESSION && !context.tree.sessions().contains(connection.sessionId());
        QueuedRequest pending = new QueuedRequest(
                QueuedRequest.Kind.REFUSED,
                xid,
                sinceNanos,
                connection.identities,
                request,
                request.op().code());
        pending.err = ownEnd ? 0 : ErrorCode.NOT_READ_ONLY.code();
        connection.finishing = ownEnd;
        enqueue(connection, pending);
        processQueue(connection);
    }

    private void identify(ClientConnection connection, int xid, OpRequest request) {
        if (request instanceof Auth.Request auth) {
            authenticator.auth(connection, xid, auth);
        } else {
            // The server has no SASL mechanism. As with Apache ZooKeeper, the client goes on without an identity.
            replies.sasl(connection, xid, ErrorCode.OK, null);
        }
    }

    private void admitMalformed(ClientConnection connection, int xid, int type, long sinceNanos) {
        OpCode op = OpCode.of(type);
        boolean identifies = op != null && op.spec().kind() == OpKind.CONNECTION;
        if (!identifies && !authenticator.admits(connection, xid, op)) {
            return;
        }
        boolean known = op != null && op.spec().topLevel();
        connection.finishing = !known;
        QueuedRequest.Kind kind = known ? QueuedRequest.Kind.MALFORMED : QueuedRequest.Kind.UNIMPLEMENTED;
        enqueue(connection, new QueuedRequest(kind, xid, sinceNanos, connection.identities, null, type));
        processQueue(connection);
    }

    /** Sends all replies and proposals that are possible now. */
    private void processQueue(ClientConnection connection) {
        sendReadyReplies(connection);
        while (connection.unproposedCount > 0 && proposer.proposeWaiting(connection)) {
            sendReadyReplies(connection);
        }
        if (connection.queue.size() <= context.limits.inFlightLow()) {
            resumeReading(connection, ClientConnection.PAUSED_IN_FLIGHT);
        }
    }

    private void sendReadyReplies(ClientConnection connection) {
        while (!connection.ended() && !connection.queue.isEmpty()) {
            QueuedRequest head = connection.queue.element();
            boolean waits = head.kind == QueuedRequest.Kind.WRITE
                    || head.kind == QueuedRequest.Kind.DEFERRED
                    || head.kind == QueuedRequest.Kind.SYNC && !head.confirmed
                    || replies.outboundFull(connection);
            if (waits) {
                break;
            }
            replyToHead(connection, head);
        }
    }

    private void replyToHead(ClientConnection connection, QueuedRequest head) {
        dequeue(connection);
        switch (head.kind) {
            case READ, SYNC ->
                replies.read(
                        connection,
                        head.xid,
                        Verify.notNull(head.request, "a read without a request"),
                        head.who,
                        head.sinceNanos);
            case MALFORMED ->
                replies.header(
                        connection,
                        head.xid,
                        context.tree.lastZxid(),
                        ErrorCode.MARSHALLING_ERROR.code(),
                        OpCode.of(head.type),
                        head.sinceNanos);
            case REFUSED -> {
                replies.header(
                        connection, head.xid, context.tree.lastZxid(), head.err, OpCode.of(head.type), head.sinceNanos);
                if (head.err == 0) {
                    locals.close(Verify.notNull(connection.session, "an end without a session"));
                }
            }
            case UNIMPLEMENTED -> {
                replies.header(connection, head.xid, -1, ErrorCode.UNIMPLEMENTED.code(), null, head.sinceNanos);
                context.connections.end(connection, true, CloseReason.UNIMPLEMENTED);
            }
            case WRITE, DEFERRED -> Verify.that(false, "not to be answered from the queue: " + head.kind);
        }
    }

    /** Ends a pause that the server caused. The client's silence during the pause does not count. */
    private void resumeReading(ClientConnection connection, int reason) {
        Session<ClientConnection> session = connection.session;
        if (context.connections.resume(connection, reason) && session != null) {
            context.sessions.touch(session, context.nowNanos);
        }
    }

    private QueuedRequest pending(
            QueuedRequest.Kind kind, ClientConnection connection, int xid, OpRequest request, long sinceNanos) {
        return new QueuedRequest(kind, xid, sinceNanos, connection.identities, request, 0);
    }

    private void enqueue(ClientConnection connection, QueuedRequest request) {
        connection.enqueue(request);
        context.connections.addInFlight(1);
        if (connection.queue.size() >= context.limits.inFlightMax()) {
            context.connections.pause(connection, ClientConnection.PAUSED_IN_FLIGHT);
        }
    }

    private void dequeue(ClientConnection connection) {
        connection.dequeue();
        context.connections.addInFlight(-1);
    }

    /**
     * Returns whether a multi contains a create with an unknown flag. The server treats such a multi as one that it
     * could not decode.
     */
    static boolean hasUnknownMode(OpRequest request) {
        if (request.op() != OpCode.MULTI) {
            return false;
        }
        for (OpRequest op : ((Multi.Request) request).ops()) {
            if (op instanceof CreateRequest create && CreateMode.ofFlag(create.flags()) == null) {
                return true;
            }
        }
        return false;
    }
}
