package dev.baton.server.statemachine;

import dev.baton.data.AclId;
import dev.baton.data.ErrorCode;
import dev.baton.server.auth.Identities;
import dev.baton.server.prepare.PreparedTxn;
import dev.baton.server.prepare.TxnContext;
import dev.baton.server.prepare.TxnPreparer;
import dev.baton.server.session.Session;
import dev.baton.server.session.SessionIds;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.verify.Verify;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.TransitionReason;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.CreateSession;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Turns writes into proposals while there is room. On a learner, this class sends them to the leader instead. One queue
 * contains all writes that are not applied yet. On a leader, it has the order of zxids. On a learner, it has the order
 * in which the learner sent the writes, and their transactions arrive in this order.
 *
 * <p>Each member of an ensemble numbers the writes of its clients, and finds a write again by this number. The xid of a
 * client cannot identify a write, since some clients begin with 1 again on each connection. The number takes the place
 * of the xid in the header of the transaction, where only its sender evaluates it. It is negative, unlike the xids of
 * clients at members of Apache ZooKeeper. It contains the number of the member. 0 marks the start of a session, and
 * writes of the server itself.
 *
 * @protocol quorum-wire.md#7-phase-3-broadcast
 */
final class Proposer {
    private static final int SCRATCH_BYTES_KEPT = 1 << 20;

    /** Estimated size of a forwarded request without its body. */
    private static final int OVERHEAD_BYTES = 256;

    private static final int COUNTER_BITS = 23;
    private static final int COUNTER_MASK = (1 << COUNTER_BITS) - 1;

    /** A learner's request that waits for room among the proposals. */
    private record Waiting(long learner, PeerMessage.Request request) {}

    private final int serverId;
    private final ServerContext context;
    private final TxnPreparer preparer;
    private final LocalSessions locals;

    private final ArrayDeque<PendingWrite> queue = new ArrayDeque<>();
    private final WireWriter scratch = new WireWriter();
    private long bytes;

    /** Counts the clients' writes. Its start differs between processes, since a leader may know writes of the last one. */
    private int counter;

    /** Connections with a write that waits for room, in the order in which they began to wait. */
    private final ArrayDeque<ClientConnection> blocked = new ArrayDeque<>();

    private final ArrayDeque<Waiting> ofLearners = new ArrayDeque<>();
    private final Map<Long, Long> bytesOfLearners = new HashMap<>();
    private final ObserverWrites ofObservers = new ObserverWrites();

    Proposer(ServerContext context, TxnPreparer preparer, LocalSessions locals) {
        this.context = context;
        this.preparer = preparer;
        this.locals = locals;
        this.serverId = context.config.serverId();
        this.counter = (int) context.config.seed();
    }

    /** Returns whether there is no room for another write: on a leader for a proposal, on a learner for a message. */
    boolean isFull() {
        return bytes >= context.limits.proposalBytesMax()
                || context.isLeading()
                        && (queue.size() >= context.limits.proposalCountMax() || !context.takesProposals());
    }

    /** Returns whether at most half of the room is in use. */
    private boolean isBelowLowWatermark() {
        return bytes <= context.limits.proposalBytesMax() / 2
                && (!context.isLeading()
                        || queue.size() <= context.limits.proposalCountMax() / 2 && context.takesProposals());
    }

    /** Drops all writes when service ends. The next leader decides whether they will be applied. */
    void clear() {
        queue.clear();
        bytes = 0;
        blocked.clear();
        ofLearners.clear();
        bytesOfLearners.clear();
        ofObservers.clear();
    }

    /** Takes a connection for whose writes there is room again. */
    @Nullable
    ClientConnection pollUnblocked() {
        if (blocked.isEmpty() || !isBelowLowWatermark()) {
            return null;
        }
        ClientConnection connection = blocked.remove();
        connection.blocked = false;
        return connection;
    }

    // ---- writes of this server and its clients ----

    /**
     * Proposes the writes in a connection's queue that are not proposed yet, in order, while that is possible.
     *
     * @return whether this server will reply to one of them without a proposal
     */
    boolean proposeWaiting(ClientConnection connection) {
        boolean answered = false;
        long readBytes = 0;
        for (QueuedRequest request : connection.queue) {
            readBytes += request.replyBytes;
            boolean waits = request.kind == QueuedRequest.Kind.WRITE && !request.proposed;
            if (waits && !tryPropose(connection, request, readBytes)) {
                break;
            }
            answered |= waits && request.kind == QueuedRequest.Kind.REFUSED;
        }
        return answered;
    }

    /**
     * Proposes a write whose predecessors are proposed, if that is possible now. If there is no room, this method
     * remembers the connection, and the server stops reading from it until there is room. For some writes of local
     * sessions, this server replies without a proposal.
     *
     * @param readBytesBefore estimated size of the replies to waiting reads before the write, in bytes
     */
    boolean tryPropose(ClientConnection connection, QueuedRequest pending, long readBytesBefore) {
        OpRequest request = Verify.notNull(pending.request, "a write without a request");
        Session<ClientConnection> session = Verify.notNull(connection.session, "a write without a session");
        if (!mayPropose(connection, session, readBytesBefore)) {
            return false;
        }
        if (locals.upgradeFor(session, request)) {
            beginSession(session.id(), session.timeoutMillis(), null);
            if (!mayPropose(connection, session, readBytesBefore)) {
                return false;
            }
        }
        proposeOrForward(connection, session, pending, request);
        return true;
    }

    private boolean mayPropose(ClientConnection connection, Session<ClientConnection> session, long readBytesBefore) {
        if (session.closing() || connection.blocked) {
            // The blocked write waits behind others, which may have been waiting longer.
            return false;
        }
        if (isFull()) {
            connection.blocked = true;
            blocked.add(connection);
            context.connections.pause(connection, ClientConnection.PAUSED_PROPOSALS);
            return false;
        }
        return readBytesBefore == 0
                || readBytesBefore + connection.channel.outboundBytes() <= context.limits.outboundBytesSoft();
    }

    private void proposeOrForward(
            ClientConnection connection, Session<ClientConnection> session, QueuedRequest pending, OpRequest request) {
        context.counters.writeCount++;
        pending.proposed = true;
        pending.proposedNanos = context.nowNanos;
        connection.unproposedCount--;
        if (locals.answers(session, pending, request)) {
            return;
        }
        int cxid = numberOf(pending);
        if (!context.isLeading()) {
            forward(messageOf(session.id(), cxid, request, pending.who.ids()), connection, pending);
            return;
        }
        TxnContext txnContext = next(session.id(), cxid, pending.who);
        PreparedTxn txn;
        if (request.op() == OpCode.CLOSE_SESSION) {
            session.markClosing();
            txn = preparer.closeSession(txnContext);
        } else {
            txn = preparer.prepare(request, session.local() ? txnContext.ofLocalSession() : txnContext);
        }
        propose(txn, connection, pending);
    }

    /**
     * Begins a session in the ensemble. The caller must check for room first.
     *
     * @param connection the client that waits for the session, or null
     */
    void beginSession(long id, int timeoutMillis, @Nullable ClientConnection connection) {
        if (context.isLeading()) {
            propose(preparer.createSession(timeoutMillis, nextOfServer(id)), connection, null);
        } else {
            forward(messageOf(id, 0, new CreateSession.Request(timeoutMillis), null), connection, null);
        }
    }

    /** Returns the context of the next proposal that no client requested. Without a proposal, it uses no zxid. */
    TxnContext nextOfServer(long sessionId) {
        return next(sessionId, 0, Identities.SERVER);
    }

    /** Proposes a transaction that no client requested. */
    void propose(PreparedTxn txn) {
        propose(txn, null, null);
    }

    private TxnContext next(long sessionId, int cxid, Identities who) {
        return new TxnContext(sessionId, cxid, context.zab.nextZxid(), context.wallMillis, who);
    }

    /** Encodes a transaction once and proposes it. */
    private void propose(PreparedTxn txn, @Nullable ClientConnection connection, @Nullable QueuedRequest request) {
        TxnHeader header = txn.entry().header();
        long zxid = header.zxid();
        Verify.that(
                zxid == context.zab.nextZxid(), "proposals are numbered without gaps", zxid, context.zab.nextZxid());
        scratch.clear(SCRATCH_BYTES_KEPT);
        txn.entry().encode(scratch);
        byte[] entry = scratch.toByteArray();
        add(new PendingWrite(header.clientId(), header.cxid(), zxid, entry.length, txn, connection, request));
        context.counters.proposed(entry.length);
        context.memberCounters.proposed(zxid, context.nowNanos);
        context.zab.propose(new LogEntry(zxid, entry));
    }

    // ---- between a learner and its leader ----

    /** Makes the message with which a learner forwards a request to its leader. */
    static PeerMessage.Request messageOf(
            long sessionId, int cxid, OpRequest request, @Nullable List<AclId> identities) {
        WireWriter body = new WireWriter();
        request.writeTo(body);
        return new PeerMessage.Request(sessionId, cxid, request.op().code(), body.toByteArray(), identities);
    }

    private void forward(
            PeerMessage.Request message, @Nullable ClientConnection connection, @Nullable QueuedRequest request) {
        // The zxid is unknown yet, but it will be above the present end of the log.
        add(new PendingWrite(
                message.sessionId(),
                message.cxid(),
                context.zab.lastZxid(),
                sizeOf(message),
                null,
                connection,
                request));
        context.zab.forward(message);
    }

    private static int sizeOf(PeerMessage.Request message) {
        return message.body().length + OVERHEAD_BYTES;
    }

    /**
     * Handles a request that a learner has forwarded. Each write becomes a transaction, even one that fails. The client's
     * own server replies when it applies that transaction. A learner of Baton waits before it exceeds half of the limit
     * here.
     */
    void request(long learner, PeerMessage.Request request) {
        if (ofLearners.isEmpty() && hasRoomForLearners()) {
            take(learner, request);
        } else if (bytesOfLearners.getOrDefault(learner, 0L) < 2L * context.limits.proposalBytesMax()) {
            ofLearners.add(new Waiting(learner, request));
            bytesOfLearners.merge(learner, (long) sizeOf(request), Long::sum);
        } else {
            context.zab.disconnect(learner, TransitionReason.TOO_MANY_WRITES);
        }
    }

    /**
     * Returns whether requests of a learner wait for room. Its syncs must then wait behind them. A client that has lost
     * its connection uses a sync to learn whether its last write took effect.
     */
    boolean hasWaiting(long learner) {
        return bytesOfLearners.containsKey(learner);
    }

    /** Drops the waiting requests of a learner that has disconnected. For its clients, the outcome is unknown. */
    void forget(long learner) {
        if (bytesOfLearners.remove(learner) != null) {
            ofLearners.removeIf(waiting -> waiting.learner() == learner);
        }
    }

    /** Continues with learners' requests that waited for room. */
    void resumeLearners() {
        while (!ofLearners.isEmpty() && hasRoomForLearners()) {
            Waiting next = ofLearners.remove();
            long size = sizeOf(next.request());
            bytesOfLearners.computeIfPresent(next.learner(), (id, sum) -> sum == size ? null : sum - size);
            take(next.learner(), next.request());
        }
    }

    /** Returns whether a learner's request can go on. On a follower, observers have room beside its own clients. */
    private boolean hasRoomForLearners() {
        return context.isLeading() ? !isFull() : ofObservers.bytes() < context.limits.proposalBytesMax() / 2;
    }

    /**
     * Passes the request of an observer to the leader. The leader takes this follower for the owner of the session, so
     * it cannot see a move between this follower and its observers. A request from the former owner must not take effect
     * after later ones. The observer waits for a transaction, so the leader gets a write that always fails instead. The
     * same holds for a request that is no write.
     */
    private void relay(long observer, PeerMessage.Request request) {
        Session<ClientConnection> session = context.sessions.find(request.sessionId());
        boolean moved = session != null && session.owner() != observer;
        OpCode op = OpCode.of(request.opCode());
        boolean write = op == OpCode.CREATE_SESSION
                || op != null && op.isWrite() && op.spec().topLevel();
        PeerMessage.Request sent = write && !moved
                ? request
                : messageOf(request.sessionId(), request.cxid(), new Delete.Request("/", -1), request.identities());
        ofObservers.add(sent.sessionId(), sent.cxid(), sizeOf(sent));
        context.zab.forward(sent);
    }

    private void take(long learner, PeerMessage.Request request) {
        if (request.isSync()) {
            context.zab.received(learner, request);
            return;
        }
        if (!context.isLeading()) {
            relay(learner, request);
            return;
        }
        List<AclId> ids = request.identities();
        Identities who = Identities.forwarded(ids == null ? List.of() : ids);
        context.counters.writeCount++;
        propose(prepare(learner, request, next(request.sessionId(), request.cxid(), who)));
    }

    /**
     * Prepares a learner's request. Where members may have local sessions, the leader treats an unknown session as local
     * to the learner. The exceptions are sessions that began here or have ended.
     */
    private PreparedTxn prepare(long learner, PeerMessage.Request request, TxnContext txnContext) {
        OpCode op = OpCode.of(request.opCode());
        OpRequest decoded = op == null ? null : decode(op, request.body());
        Session<ClientConnection> session = context.sessions.find(request.sessionId());
        if (decoded instanceof CreateSession.Request create) {
            return createSession(learner, session, create, txnContext);
        }
        if (session == null && isLocalElsewhere(request.sessionId()) && op != OpCode.CLOSE_SESSION) {
            return prepare(op, decoded, txnContext.ofLocalSession());
        }
        if (session == null || session.closing() || session.local()) {
            return preparer.refuse(ErrorCode.SESSION_EXPIRED, txnContext);
        }
        if (session.owner() != 0 && session.owner() != learner) {
            return preparer.refuse(ErrorCode.SESSION_MOVED, txnContext);
        }
        session.setOwner(learner);
        context.sessions.touch(session, context.nowNanos);
        if (op == OpCode.CLOSE_SESSION) {
            session.markClosing();
            return preparer.closeSession(txnContext);
        }
        return prepare(op, decoded, txnContext);
    }

    private boolean isLocalElsewhere(long sessionId) {
        return context.config.sessions().beginsLocal()
                && SessionIds.serverIdOf(sessionId) != serverId
                && !context.closedSessions.contains(sessionId);
    }

    private PreparedTxn prepare(@Nullable OpCode op, @Nullable OpRequest decoded, TxnContext txnContext) {
        if (op == null || !op.isWrite() || !op.spec().topLevel()) {
            return preparer.refuse(ErrorCode.UNIMPLEMENTED, txnContext);
        }
        return decoded == null || RequestPipeline.hasUnknownMode(decoded)
                ? preparer.refuse(ErrorCode.MARSHALLING_ERROR, txnContext)
                : preparer.prepare(decoded, txnContext);
    }

    /**
     * Prepares the start of a session. The session is known from the proposal on. A quorum without this member may
     * commit it, and its client may send requests, before this member applies it.
     */
    private PreparedTxn createSession(
            long learner,
            @Nullable Session<ClientConnection> session,
            CreateSession.Request create,
            TxnContext txnContext) {
        if (session != null) {
            return preparer.refuse(ErrorCode.SESSION_EXPIRED, txnContext);
        }
        context.sessions
                .open(txnContext.sessionId(), create.timeoutMillis(), context.nowNanos)
                .setOwner(learner);
        return preparer.createSession(create.timeoutMillis(), txnContext);
    }

    private static @Nullable OpRequest decode(OpCode op, byte[] body) {
        try {
            return op.decodeRequest(new WireReader(body));
        } catch (MalformedRecordException e) {
            return null;
        }
    }

    // ---- committed writes ----

    private void add(PendingWrite write) {
        queue.add(write);
        bytes += write.bytes();
    }

    private PendingWrite remove() {
        PendingWrite first = queue.remove();
        bytes -= first.bytes();
        return first;
    }

    /** Takes the first write if this server has prepared it as the transaction {@code zxid}. */
    @Nullable
    PendingWrite pollPrepared(long zxid) {
        PendingWrite first = queue.peek();
        return first == null || first.prepared() == null || first.zxid() != zxid ? null : remove();
    }

    /**
     * Takes the write that became a transaction of the leader, if this learner sent it. The leader has skipped all
     * writes before it. Their outcome is unknown, so their connections end.
     */
    @Nullable
    PendingWrite pollForwarded(TxnHeader txn) {
        ofObservers.applied(txn);
        if (!isFromHere(txn) || queue.stream().noneMatch(write -> isOrigin(write, txn))) {
            return null;
        }
        PendingWrite first = remove();
        while (!isOrigin(first, txn)) {
            if (first.connection() != null) {
                context.connections.end(first.connection(), false, CloseReason.WRITE_SKIPPED);
            }
            first = remove();
        }
        return first;
    }

    // ---- numbers of writes ----

    /** Returns the number for the next write of a client. A standalone server uses the xid, as Apache ZooKeeper does. */
    private int numberOf(QueuedRequest write) {
        return context.zab.isStandalone() ? write.xid : prefix() | (++counter & COUNTER_MASK);
    }

    private int prefix() {
        return Integer.MIN_VALUE | serverId << COUNTER_BITS;
    }

    /** Returns whether this member can have sent the write. Most transactions are from others, and need no search. */
    private boolean isFromHere(TxnHeader txn) {
        return txn.cxid() == 0
                ? SessionIds.serverIdOf(txn.clientId()) == serverId
                : (txn.cxid() & ~COUNTER_MASK) == prefix();
    }

    /** Returns whether a forwarded write became a transaction. One that was in the log before the write left cannot be. */
    private static boolean isOrigin(PendingWrite write, TxnHeader txn) {
        return write.cxid() == txn.cxid() && write.sessionId() == txn.clientId() && write.zxid() < txn.zxid();
    }
}
