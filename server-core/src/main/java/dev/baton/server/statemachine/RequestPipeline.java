package dev.baton.server.statemachine;

import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.server.auth.CheckedProof;
import dev.baton.server.monitoring.AuditedWrites;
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
import dev.baton.wire.op.Sync;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Preserves request order: the requests of a connection are answered in the order in which they arrived. A write is
 * proposed as soon as it arrives and answered when it is applied, while later requests wait in the connection's queue.
 * If the queue is empty, a read is answered immediately.
 *
 * <p>A write is delayed only in these cases:
 *
 * <ul>
 *   <li>The {@link Proposer} is full, or other writers are waiting for it.
 *   <li>Reads are queued ahead of the write, and their replies would not all fit into the connection's channel. They
 *       must be answered before the write takes effect.
 * </ul>
 *
 * <p>A read also waits for its turn in the {@link ReadScheduler}, and for {@link ReplyMemory}.
 */
final class RequestPipeline {
    /** A sync awaiting confirmation by the ZAB core, which confirms syncs in request order. */
    private record PendingSync(PeerMessage.Request message, ClientConnection connection, QueuedRequest request) {}

    private static final Sync.Request SYNC = new Sync.Request("/");

    private final ServerContext context;
    private final ReadScheduler reads;
    private final ReplyMemory memory;
    private final ReplyWriter replies;
    private final Proposer proposer;
    private final LocalSessions locals;
    private final ClientAuthenticator authenticator;
    private final ReplySizeEstimator estimate;
    private final ArrayDeque<PendingSync> syncs = new ArrayDeque<>();

    RequestPipeline(
            ServerContext context,
            ReplyWriter replies,
            ReadScheduler reads,
            ReplyMemory memory,
            Proposer proposer,
            LocalSessions locals,
            ClientAuthenticator authenticator) {
        this.context = context;
        this.replies = replies;
        this.reads = reads;
        this.memory = memory;
        this.proposer = proposer;
        this.locals = locals;
        this.authenticator = authenticator;
        this.estimate = new ReplySizeEstimator(context.tree);
    }

    /** Handles a decoded request. */
    void request(ClientConnection connection, int xid, OpRequest request, int bytes) {
        count(connection);
        if (!accepts(connection, xid, request, request.op().code(), bytes, null)) {
            return;
        }
        admit(connection, xid, request, bytes, context.nowNanos);
    }

    /** Handles a frame that could not be decoded. */
    void malformed(ClientConnection connection, int xid, int type) {
        count(connection);
        if (accepts(connection, xid, null, type, 0, null)) {
            admitMalformed(connection, xid, type, context.nowNanos);
        }
    }

    /** Handles an auth packet or a SASL token whose credentials the network layer has already checked. */
    void checked(ClientConnection connection, int xid, CheckedProof proof) {
        count(connection);
        if (accepts(connection, xid, null, OpCode.SASL.code(), 0, proof)) {
            authenticator.checked(connection, xid, proof);
        }
    }

    /** Handles the requests that arrived during the handshake, provided that the handshake has completed. */
    void admitDeferred(ClientConnection connection) {
        if (connection.state != ClientConnection.State.READY) {
            return;
        }
        List<QueuedRequest> deferred = new ArrayList<>(connection.queue);
        while (!connection.queue.isEmpty()) {
            connection.dequeue();
        }
        context.connections.addInFlight(-deferred.size());
        if (connection.followsWrites) {
            // Reads must see writes that the session sent on its previous connection. A sync completes only once this
            // member has applied everything that the leader received from the session, through any member. Later writes
            // need not wait, since the leader orders them.
            connection.followsWrites = false;
            admitSync(connection, pending(QueuedRequest.Kind.BARRIER, connection, 0, SYNC, 0, context.nowNanos));
        }
        for (QueuedRequest request : deferred) {
            if (connection.ended() || connection.finishing) {
                return;
            }
            if (request.proof != null) {
                authenticator.checked(connection, request.xid, request.proof);
            } else if (!request.hasRequest()) {
                admitMalformed(connection, request.xid, request.type, request.sinceNanos);
            } else {
                admit(connection, request.xid, request.request(), request.bytes, request.sinceNanos);
            }
        }
        processQueue(connection);
    }

    /** Resumes a connection after the client has read some of its output. */
    void drained(ClientConnection connection) {
        boolean readingPaused = (connection.pauseReasons & ClientConnection.PAUSED_OUTBOUND) != 0;
        if (memory.update(connection.channel) && readingPaused && connection.session != null) {
            // Renew the session. The server isn't reading this client's pings, but a client that reads its replies is
            // alive.
            context.sessions.touch(connection.session, context.nowNanos);
        }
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
            Verify.that(head.kind != QueuedRequest.Kind.WRITE, "a connection's writes must be applied in order");
            replyToHead(connection, head, /* cannotWait= */ true);
        }
    }

    /** Replies to an applied write, and then processes the requests that were queued behind it. */
    void applied(PendingWrite pending, ApplyResult result, long zxid) {
        ClientConnection connection = pending.connection();
        QueuedRequest request = pending.request();
        if (connection == null || request == null || connection.ended()) {
            return;
        }
        Verify.that(
                connection.queue.peek() == request,
                "a write must be at the head of its connection's queue when it is answered");
        dequeue(connection);
        OpRequest write = request.request();
        OpCode op = write.op();
        context.monitor.stages.answered(connection.sessionId(), write, zxid, request.sinceNanos, request.proposedNanos);
        if (result.type() == TxnType.ERROR && result.err() == ErrorCode.SESSION_MOVED.code()) {
            // The session has moved to another connection. Close this connection instead of replying, so that the
            // client doesn't take the error for the result of its write.
            context.connections.closeNow(connection, CloseReason.SESSION_MOVED);
            return;
        }
        replies.write(connection, request, op, result, zxid);
        if (context.out.isAudited()) {
            AuditedWrites.report(context, connection.sessionId(), request.who, write, result);
        }
        if (op == OpCode.CLOSE_SESSION) {
            context.connections.closeAfterFlush(connection, CloseReason.SESSION_CLOSED);
        }
        processQueue(connection);
    }

    /** Replies to the oldest sync, once all the transactions that it waited for have been applied. */
    void confirmed(PeerMessage.Request message) {
        PendingSync sync = syncs.remove();
        Verify.that(sync.message().equals(message), "syncs must be confirmed in request order");
        sync.request().confirmed = true;
        if (sync.request().kind == QueuedRequest.Kind.BARRIER) {
            for (QueuedRequest queued : sync.connection().queue) {
                if (queued.withheld) {
                    sendSync(sync.connection(), queued);
                }
            }
        }
        if (!sync.connection().ended()) {
            processQueue(sync.connection());
        }
    }

    /** Drops the pending syncs when the server stops serving. */
    void clear() {
        syncs.clear();
    }

    /**
     * Resumes the reads that were waiting to be scheduled or for memory, as far as the read budget for this turn of the
     * event loop allows.
     */
    void continueReads() {
        for (ClientConnection next = reads.poll(); next != null; next = reads.poll()) {
            if (!next.ended()) {
                processQueue(next);
            }
        }
    }

    private void count(ClientConnection connection) {
        connection.receivedCount++;
        context.counters.packetReceived();
    }

    /** Returns whether to handle a frame now. A frame that arrives during the handshake is queued for later instead. */
    private boolean accepts(
            ClientConnection connection,
            int xid,
            @Nullable OpRequest request,
            int type,
            int bytes,
            @Nullable CheckedProof proof) {
        return switch (connection.state) {
            case READY -> !connection.finishing && renewIfOpen(connection);
            case CONNECTING -> {
                QueuedRequest deferred = new QueuedRequest(
                        QueuedRequest.Kind.DEFERRED,
                        xid,
                        context.nowNanos,
                        connection.identities,
                        request,
                        type,
                        bytes);
                deferred.proof = proof;
                enqueue(connection, deferred);
                yield false;
            }
            case OPENED -> {
                context.connections.closeNow(connection, CloseReason.PROTOCOL_VIOLATION);
                yield false;
            }
            case ENDED -> false;
        };
    }

    /** Returns whether the session is still open, and renews it if so. */
    private boolean renewIfOpen(ClientConnection connection) {
        Session<ClientConnection> session =
                Verify.notNull(connection.session, "a ready connection must have a session");
        if (session.closing()) {
            // The connection will be closed before any reply could be sent.
            return false;
        }
        context.sessions.touch(session, context.nowNanos);
        return true;
    }

    private void admit(ClientConnection connection, int xid, OpRequest request, int bytes, long sinceNanos) {
        OpSpec spec = request.op().spec();
        if (spec.kind() != OpKind.CONNECTION && !authenticator.admits(connection, xid, request.op())) {
            return;
        }
        if (!spec.topLevel() || hasUnknownMode(request)) {
            admitMalformed(connection, xid, spec.code(), sinceNanos);
            return;
        }
        if (context.isReadOnly() && (spec.kind() == OpKind.WRITE || spec.kind() == OpKind.SYNC)) {
            admitWithoutLeader(connection, xid, request.op(), sinceNanos);
            return;
        }
        switch (spec.kind()) {
            case READ -> admitRead(connection, xid, request, bytes, sinceNanos);
            case LOCAL -> admitLocal(connection, xid, request, bytes, sinceNanos);
            case WRITE -> admitWrite(connection, xid, request, bytes, sinceNanos);
            case SYNC ->
                admitSync(connection, pending(QueuedRequest.Kind.SYNC, connection, xid, request, bytes, sinceNanos));
            case CONNECTION -> authenticate(connection, xid, request);
            case INTERNAL -> admitMalformed(connection, xid, spec.code(), sinceNanos);
        }
    }

    /**
     * Answers a ping immediately, even if earlier writes are slow. The reply shows that the server is alive, and
     * clients expect it out of order. A member that is cut off from the ensemble lets the ping wait behind the writes
     * instead, so that the client moves to another server before its lease runs out.
     */
    private void admitLocal(ClientConnection connection, int xid, OpRequest request, int bytes, long sinceNanos) {
        if (request.op() == OpCode.PING && (connection.queue.isEmpty() || !context.contact.isOutOfContact())) {
            replies.read(connection, xid, request, connection.identities, sinceNanos, /* cannotWait= */ true);
        } else {
            admitRead(connection, xid, request, bytes, sinceNanos);
        }
    }

    private void admitRead(ClientConnection connection, int xid, OpRequest request, int bytes, long sinceNanos) {
        if (connection.queue.isEmpty() && !replies.outboundFull(connection)) {
            if (reads.mayRead(connection, bytes)
                    && reads.read(
                            connection,
                            xid,
                            request,
                            bytes,
                            connection.identities,
                            sinceNanos,
                            /* cannotWait= */ false)) {
                return;
            }
        }
        QueuedRequest pending = pending(QueuedRequest.Kind.READ, connection, xid, request, bytes, sinceNanos);
        pending.replyBytes = estimate.of(request, bytes, connection);
        enqueue(connection, pending);
    }

    private void admitSync(ClientConnection connection, QueuedRequest pending) {
        QueuedRequest head = connection.queue.peek();
        // Hold this sync back while the internal sync of a resumed session is still unconfirmed. A sync stays pending
        // after its connection closes, so a client that keeps reconnecting could otherwise pile up syncs while commits
        // stall.
        pending.withheld = head != null && head.kind == QueuedRequest.Kind.BARRIER && !head.confirmed;
        enqueue(connection, pending);
        if (!pending.withheld) {
            sendSync(connection, pending);
        }
    }

    private void sendSync(ClientConnection connection, QueuedRequest pending) {
        // Forward the sync without the client's path and identities. The leader needs neither, and syncs are not
        // subject to flow control. LearnerProgress.needsRequestOrder relies on the missing identities.
        PeerMessage.Request message = Proposer.messageOf(connection.sessionId(), pending.xid, SYNC, List.of());
        syncs.add(new PendingSync(message, connection, pending));
        context.zab.sync(message);
    }

    private void admitWrite(ClientConnection connection, int xid, OpRequest request, int bytes, long sinceNanos) {
        if (connection.isSuperseded() && Proposer.needsOwner(request.op().code())) {
            context.connections.closeNow(connection, CloseReason.SESSION_MOVED);
            return;
        }
        QueuedRequest pending = pending(QueuedRequest.Kind.WRITE, connection, xid, request, bytes, sinceNanos);
        connection.finishing = request.op() == OpCode.CLOSE_SESSION;
        connection.enqueue(pending);
        context.connections.addInFlight(1);
        // This write can be proposed right away, unless an earlier one from this connection is still waiting.
        if (connection.unproposed.size() == 1 && proposer.proposeWaiting(connection)) {
            processQueue(connection);
        }
        pauseIfFull(connection);
    }

    private void admitWithoutLeader(ClientConnection connection, int xid, OpCode op, long sinceNanos) {
        boolean closesReadOnlySession =
                op == OpCode.CLOSE_SESSION && !context.tree.sessions().contains(connection.sessionId());
        QueuedRequest pending = new QueuedRequest(
                QueuedRequest.Kind.REFUSED, xid, sinceNanos, connection.identities, null, op.code(), 0);
        // A session that was opened in read-only mode exists only on this member, so closing it needs no leader.
        pending.err = closesReadOnlySession ? 0 : ErrorCode.NOT_READ_ONLY.code();
        connection.finishing = closesReadOnlySession;
        enqueue(connection, pending);
        processQueue(connection);
    }

    private void authenticate(ClientConnection connection, int xid, OpRequest request) {
        if (request instanceof Auth.Request auth) {
            authenticator.auth(connection, xid, auth);
        } else {
            // No SASL mechanism is configured. As with Apache ZooKeeper, the client continues unauthenticated.
            replies.sasl(connection, xid, ErrorCode.OK, null);
        }
    }

    private void admitMalformed(ClientConnection connection, int xid, int type, long sinceNanos) {
        OpCode op = OpCode.of(type);
        boolean authenticates = op != null && op.spec().kind() == OpKind.CONNECTION;
        if (!authenticates && !authenticator.admits(connection, xid, op)) {
            return;
        }
        boolean known = op != null && op.spec().topLevel();
        connection.finishing = !known;
        QueuedRequest.Kind kind = known ? QueuedRequest.Kind.MALFORMED : QueuedRequest.Kind.UNIMPLEMENTED;
        enqueue(connection, new QueuedRequest(kind, xid, sinceNanos, connection.identities, null, type, 0));
        processQueue(connection);
    }

    /** Sends every reply and proposes every write in the connection's queue that is ready. */
    void processQueue(ClientConnection connection) {
        sendReadyReplies(connection);
        while (proposer.proposeWaiting(connection)) {
            sendReadyReplies(connection);
        }
        if (connection.queue.size() <= context.limits.inFlightLow()
                && connection.requestBytes <= context.backlog.connectionBytesMax() / 2) {
            resumeReading(connection, ClientConnection.PAUSED_IN_FLIGHT);
        }
    }

    private void sendReadyReplies(ClientConnection connection) {
        while (!connection.ended() && !connection.queue.isEmpty()) {
            QueuedRequest head = connection.queue.element();
            boolean waits = head.kind == QueuedRequest.Kind.WRITE
                    || head.kind == QueuedRequest.Kind.DEFERRED
                    || (head.kind == QueuedRequest.Kind.SYNC || head.kind == QueuedRequest.Kind.BARRIER)
                            && !head.confirmed
                    || replies.outboundFull(connection)
                    || connection.awaitedBytes > 0
                    || head.kind == QueuedRequest.Kind.READ && !reads.mayRead(connection, head.bytes);
            if (waits || !replyToHead(connection, head, /* cannotWait= */ false)) {
                break;
            }
        }
    }

    /** Replies to the request at the head of the queue. Returns false if the reply must wait for memory. */
    private boolean replyToHead(ClientConnection connection, QueuedRequest head, boolean cannotWait) {
        boolean isRead = head.kind == QueuedRequest.Kind.READ || head.kind == QueuedRequest.Kind.SYNC;
        if (isRead
                && !reads.read(
                        connection, head.xid, head.request(), head.bytes, head.who, head.sinceNanos, cannotWait)) {
            return false;
        }
        if (connection.ended()) {
            return true;
        }
        dequeue(connection);
        switch (head.kind) {
            case READ, SYNC, BARRIER -> {
                // The reply to a read or sync has already been written, and an internal sync has none.
            }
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
                    locals.close(Verify.notNull(connection.session, "a close request must belong to a session"));
                }
            }
            case UNIMPLEMENTED -> {
                replies.header(connection, head.xid, -1, ErrorCode.UNIMPLEMENTED.code(), null, head.sinceNanos);
                context.connections.closeAfterFlush(connection, CloseReason.UNIMPLEMENTED);
            }
            case WRITE, DEFERRED ->
                Verify.that(false, "this kind of request must not be answered from the queue: " + head.kind);
        }
        return true;
    }

    /**
     * Resumes reading after a pause that the server caused. Renews the session, since the client could not be heard
     * during the pause.
     */
    private void resumeReading(ClientConnection connection, int reason) {
        Session<ClientConnection> session = connection.session;
        if (context.connections.resume(connection, reason) && session != null) {
            context.sessions.touch(session, context.nowNanos);
        }
    }

    private QueuedRequest pending(
            QueuedRequest.Kind kind,
            ClientConnection connection,
            int xid,
            OpRequest request,
            int bytes,
            long sinceNanos) {
        return new QueuedRequest(
                kind,
                xid,
                sinceNanos,
                connection.identities,
                request,
                request.op().code(),
                bytes);
    }

    private void enqueue(ClientConnection connection, QueuedRequest request) {
        connection.enqueue(request);
        context.connections.addInFlight(1);
        pauseIfFull(connection);
    }

    private void pauseIfFull(ClientConnection connection) {
        if (!connection.ended()
                && (connection.queue.size() >= context.limits.inFlightMax()
                        || connection.requestBytes >= context.backlog.connectionBytesMax())) {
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
