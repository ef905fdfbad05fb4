package dev.baton.server.statemachine;

import dev.baton.data.AclId;
import dev.baton.data.ErrorCode;
import dev.baton.server.auth.Identities;
import dev.baton.server.prepare.PreparedTxn;
import dev.baton.server.prepare.TxnContext;
import dev.baton.server.prepare.TxnPreparer;
import dev.baton.server.session.Session;
import dev.baton.server.session.SessionIds;
import dev.baton.server.stats.Counter;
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
 * Turns writes into proposals, subject to flow control. On a learner, it forwards them to the leader instead. One queue
 * holds all writes that have not been applied yet: in zxid order on a leader, and on a learner in the order sent, which
 * is also the order in which their transactions arrive.
 *
 * <p>While that queue is full, writers wait in a {@link FairQueue}: local connections with their next write or new
 * session, and learners with their next request. Each learner gets the same share as all local connections together,
 * and divides it among its own connections in the same way. Session expiry bypasses the fair queue.
 *
 * <p>A write counts against the queue's capacity by its memory and by its {@linkplain PreparedTxn#work work}. Only a
 * commit frees capacity, so this also bounds the time that writes take in one turn of the event loop.
 *
 * <p>Each ensemble member assigns its clients' writes a number, which it uses to match transactions to writes. The
 * client's xid cannot serve that purpose, since some clients restart at 1 on each connection. The number replaces the
 * xid in the transaction header, where only the originating member interprets it. It includes the server ID and is
 * negative, unlike the xids of clients connected to Apache ZooKeeper members. 0 denotes session creation and the
 * server's own writes.
 *
 * @protocol quorum-wire.md#7-phase-3-broadcast
 */
final class Proposer {
    private static final int SCRATCH_BYTES_KEPT = 1 << 20;

    /** The estimated size of a forwarded request, excluding its body. */
    private static final int OVERHEAD_BYTES = 256;

    private static final int COUNTER_BITS = 23;
    private static final int COUNTER_MASK = (1 << COUNTER_BITS) - 1;

    /**
     * The maximum number of writes that a learner has in flight to the leader. More would only queue there, where they
     * cannot be reordered for fairness.
     */
    private static final int FORWARDED_COUNT_MAX = 4_096;

    /** A multi takes about this many times its encoded size in memory, and is charged accordingly. */
    private static final int MULTI_COST_FACTOR = 16;

    /**
     * A request to delete the root znode, which every leader rejects. It is forwarded in place of a write that must
     * fail.
     */
    private static final Delete.Request FAILING = new Delete.Request("/", -1);

    /**
     * The request that is forwarded in place of a write from a connection that no longer owns its session. A Baton
     * leader recognizes it by its impossible version and rejects it with SESSIONMOVED, which makes the observer close
     * the connection. An Apache ZooKeeper leader rejects it like {@link #FAILING}.
     */
    private static final Delete.Request MOVED = new Delete.Request("/", ErrorCode.SESSION_MOVED.code());

    /** A connection or learner that is waiting for capacity. */
    interface Writer {}

    /**
     * A learner's request that is waiting for capacity.
     *
     * @param moveCount the {@link Session#moveCount} when the request arrived
     */
    private record Waiting(PeerMessage.Request request, int moveCount) {}

    /** A learner's queued requests, in the order in which it expects their results. */
    private static final class Learner implements Writer {
        final long id;
        final FairQueue.Ticket<Writer> ticket = new FairQueue.Ticket<>(this);
        final ArrayDeque<Waiting> requests = new ArrayDeque<>();
        final Map<Long, Integer> countBySession = new HashMap<>();
        int syncCount;
        long bytes;

        Learner(long id) {
            this.id = id;
        }

        void add(Waiting waiting) {
            requests.add(waiting);
            count(waiting.request(), 1);
        }

        Waiting remove() {
            Waiting first = requests.remove();
            count(first.request(), -1);
            return first;
        }

        private void count(PeerMessage.Request request, int change) {
            bytes += (long) change * sizeOf(request);
            syncCount += request.isSync() ? change : 0;
            countBySession.merge(request.sessionId(), change, (a, b) -> a + b == 0 ? null : a + b);
        }
    }

    private final int serverId;
    private final ServerContext context;
    private final TxnPreparer preparer;
    private final LocalSessions locals;

    private final ArrayDeque<PendingWrite> queue = new ArrayDeque<>();
    private final WireWriter scratch = new WireWriter();
    private long bytes;

    /**
     * The counter that numbers client writes. Its initial value differs between runs, because the leader may still have
     * writes from before this member restarted.
     */
    private int counter;

    private FairQueue<Writer> writers = new FairQueue<>();

    /** The connection that {@link #pollWriter} has just allowed to propose one write. */
    private @Nullable ClientConnection permitted;

    /** The learners with waiting requests. */
    private final Map<Long, Learner> learners = new HashMap<>();

    private final ObserverWrites observerWrites = new ObserverWrites();

    /** Whether this leader has yet to check the ACL of the root znode. */
    private boolean rootUnchecked;

    Proposer(ServerContext context, TxnPreparer preparer, LocalSessions locals) {
        this.context = context;
        this.preparer = preparer;
        this.locals = locals;
        this.serverId = context.config.serverId();
        this.counter = (int) context.config.seed();
    }

    /** Returns whether the next write has to wait before it is proposed or, on a learner, forwarded to the leader. */
    boolean isFull() {
        return rootUnchecked || lacksCapacity();
    }

    private boolean lacksCapacity() {
        if (!context.isLeading()) {
            // The leader has to queue what all its learners forward, so together they get twice the limit for
            // proposals.
            int learnerCount =
                    Math.max(2, context.zab.ensembleConfig().members().size() - 1);
            return (bytes + observerWrites.bytes()) * learnerCount >= 2L * context.limits.proposalBytesMax()
                    || queue.size() + observerWrites.count() >= FORWARDED_COUNT_MAX;
        }
        return bytes >= context.limits.proposalBytesMax()
                || queue.size() >= context.limits.proposalCountMax()
                || !context.takesProposals()
                || context.digests.holdsWrites()
                || context.zab.awaitsSlowVoter();
    }

    /**
     * Returns whether the leader has capacity to expire a session or delete a container or TTL node. These internal
     * writes have extra capacity of their own, as large as that for client writes, so that client load cannot starve
     * them.
     */
    boolean hasReserveCapacity() {
        // Client writes can take up to twice proposalBytesMax, because the last write admitted may overshoot that
        // limit. The capacity reserved for internal writes comes on top of that.
        return context.takesProposals()
                && !context.digests.holdsWrites()
                && bytes < 3L * context.limits.proposalBytesMax()
                && queue.size() < 2L * context.limits.proposalCountMax();
    }

    /** Starts proposing as a new leader. With {@code protectRoot}, writers wait for the next {@link #pollWriter}. */
    void beginLeading() {
        rootUnchecked = context.config.features().protectRoot();
    }

    /**
     * Removes the ADMIN permission for {@code world:anyone} from the root znode as soon as this leader may propose.
     * Client writes are held back until then, so that none of them can exploit that permission first.
     */
    private void protectRoot() {
        if (rootUnchecked && !lacksCapacity()) {
            rootUnchecked = false;
            PreparedTxn txn = preparer.protectRoot(nextServerContext(0));
            if (txn != null) {
                propose(txn);
            }
        }
    }

    /** Drops all writes when the server stops serving. The next leader determines whether they take effect. */
    void clear() {
        rootUnchecked = false;
        queue.clear();
        bytes = 0;
        writers = new FairQueue<>();
        permitted = null;
        learners.clear();
        observerWrites.clear();
    }

    /**
     * Advances the fair queue that learners and local clients share. Processes the requests that learners have
     * forwarded until a local client connection is next, and returns that connection. Returns null if the queue is
     * empty or there is no capacity for more proposals.
     */
    @Nullable
    ClientConnection pollWriter() {
        protectRoot();
        permitted = null;
        while (permitted == null && !writers.isEmpty() && !isFull()) {
            Writer next = writers.poll();
            if (next instanceof Learner learner) {
                takeNext(learner);
            } else if (next instanceof ClientConnection connection && !connection.ended()) {
                permitted = connection;
            }
        }
        return permitted;
    }

    /** Returns the fair-queuing cost of a write. Even the smallest write costs one proposal slot. */
    private long costOf(int opCode, long requestBytes) {
        long slotBytes = Math.max(1, context.limits.proposalBytesMax() / context.limits.proposalCountMax());
        return Math.max(slotBytes, opCode == OpCode.MULTI.code() ? MULTI_COST_FACTOR * requestBytes : requestBytes);
    }

    // ---- writes of this server and its clients ----

    /**
     * Returns whether a connection may write now. If not, {@link #pollWriter} returns the connection when its turn
     * comes.
     */
    boolean mayWrite(ClientConnection connection, int opCode, int requestBytes) {
        if (connection.writeTicket.isWaiting()) {
            return false;
        }
        boolean hasTurn = connection == permitted || writers.isEmpty();
        permitted = null;
        if (hasTurn && !isFull()) {
            return true;
        }
        if (writers.size() > 2 * (context.connections.count() + learners.size())) {
            // Purge closed connections. While the disk stalls, clients that give up and reconnect would otherwise fill
            // the queue.
            writers.removeIf(writer -> writer instanceof ClientConnection gone && gone.ended());
        }
        writers.add(connection.writeTicket, localCostFactor() * costOf(opCode, requestBytes));
        return false;
    }

    /**
     * Returns the cost multiplier for a local connection, chosen so that all waiting local connections together get the
     * same share as one learner.
     */
    private long localCostFactor() {
        return 1L + Math.max(0, writers.size() - learners.size());
    }

    /**
     * Proposes a connection's unproposed writes in order, for as long as possible.
     *
     * @return whether this server will answer any of them without a proposal
     */
    boolean proposeWaiting(ClientConnection connection) {
        boolean answered = false;
        for (QueuedRequest next = connection.unproposed.peek();
                next != null && tryPropose(connection, next);
                next = connection.unproposed.peek()) {
            answered |= next.kind == QueuedRequest.Kind.REFUSED;
        }
        return answered;
    }

    private boolean tryPropose(ClientConnection connection, QueuedRequest pending) {
        Session<ClientConnection> session = Verify.notNull(connection.session, "a write must have a session");
        long readBytes = connection.readBytesBefore(pending);
        // Reads queued ahead of a write must be answered before the write is applied, even if memory is short by then.
        // So don't propose the write until there is room for their replies.
        boolean readsFit = readBytes == 0
                || connection.awaitedBytes == 0
                        && readBytes + connection.channel.outboundBytes() <= context.limits.outboundBytesSoft();
        boolean waited = connection == permitted;
        if (session.closing() || !readsFit || !mayWrite(connection, pending.type, pending.bytes)) {
            return false;
        }
        OpRequest request = pending.request();
        if (locals.upgradeFor(session, request)) {
            beginSession(session.id(), session.timeoutMillis(), null);
            if (!mayWrite(connection, pending.type, pending.bytes)) {
                return false;
            }
        }
        long work = proposeOrForward(connection, session, pending, request);
        if (waited) {
            writers.charge(connection.writeTicket, localCostFactor() * work);
        }
        return true;
    }

    /**
     * Proposes a write or forwards it to the leader, and returns its processing cost as far as this server knows it.
     */
    private long proposeOrForward(
            ClientConnection connection, Session<ClientConnection> session, QueuedRequest pending, OpRequest request) {
        context.counters.increment(Counter.WRITES);
        connection.markProposed(context.nowNanos);
        if (locals.answers(session, pending, request)) {
            return 0;
        }
        int cxid = numberOf(pending);
        if (!context.isLeading()) {
            PeerMessage.Request message = messageOf(session.id(), cxid, request, pending.who.ids());
            long work = preparer.recountWork(request);
            if (sizeOf(message) <= context.limits.txnBytesMax()) {
                forward(message, work + pending.heapBytes - pending.bytes, connection, pending);
            } else {
                // The re-encoded request is too large. Only strings with invalid UTF-8 grow this much.
                pending.answerHere(ErrorCode.BAD_ARGUMENTS.code());
            }
            return work;
        }
        TxnContext txnContext = next(session.id(), cxid, pending.who);
        PreparedTxn txn;
        if (request.op() == OpCode.CLOSE_SESSION) {
            session.markClosing();
            txn = preparer.closeSession(txnContext);
        } else {
            txn = preparer.prepare(request, session.local() ? txnContext.ofLocalSession() : txnContext);
        }
        propose(txn, pending.heapBytes, connection, pending);
        return txn.work();
    }

    /**
     * Creates a session in the ensemble. The caller must first check for capacity.
     *
     * @param connection the client waiting for the session, or null
     */
    void beginSession(long id, int timeoutMillis, @Nullable ClientConnection connection) {
        if (context.isLeading()) {
            propose(preparer.createSession(timeoutMillis, nextServerContext(id)), 0, connection, null);
        } else {
            forward(messageOf(id, 0, new CreateSession.Request(timeoutMillis), null), 0, connection, null);
        }
    }

    /**
     * Returns the context for the next server-initiated proposal. The zxid is not consumed unless the proposal is made.
     */
    TxnContext nextServerContext(long sessionId) {
        return next(sessionId, 0, Identities.SERVER);
    }

    /** Proposes a transaction that no client requested. */
    void propose(PreparedTxn txn) {
        propose(txn, 0, null, null);
    }

    private TxnContext next(long sessionId, int cxid, Identities who) {
        return new TxnContext(sessionId, cxid, context.zab.nextZxid(), context.wallMillis, who);
    }

    /**
     * Encodes a transaction once and proposes it.
     *
     * @param requestBytes the size of the request, which can be huge even if it fails and yields a tiny error
     *     transaction
     */
    private void propose(
            PreparedTxn txn, int requestBytes, @Nullable ClientConnection connection, @Nullable QueuedRequest request) {
        TxnHeader header = txn.entry().header();
        long zxid = header.zxid();
        Verify.that(
                zxid == context.zab.nextZxid(),
                "proposals must be numbered without gaps",
                zxid,
                context.zab.nextZxid());
        scratch.clear(SCRATCH_BYTES_KEPT);
        txn.entry().encode(scratch);
        byte[] entry = scratch.toByteArray();
        long held = Math.max(requestBytes, entry.length + txn.extraHeapBytes()) + txn.work();
        if (requestBytes > 0) {
            // Cap what a client's write is charged, so that it cannot use up the capacity reserved for session expiry
            // and other internal writes.
            held = Math.min(held, context.limits.proposalBytesMax());
        }
        add(new PendingWrite(header.clientId(), header.cxid(), zxid, held, txn, connection, request));
        context.monitor.proposed(zxid, entry.length);
        context.zab.propose(new LogEntry(zxid, entry));
    }

    // ---- between a learner and its leader ----

    /** Creates the message that a learner uses to forward a request to its leader. */
    static PeerMessage.Request messageOf(
            long sessionId, int cxid, OpRequest request, @Nullable List<AclId> identities) {
        WireWriter body = new WireWriter();
        request.writeTo(body);
        return new PeerMessage.Request(sessionId, cxid, request.op().code(), body.toByteArray(), identities);
    }

    private void forward(
            PeerMessage.Request message,
            long extraBytes,
            @Nullable ClientConnection connection,
            @Nullable QueuedRequest request) {
        // The zxid isn't known yet, but it will be beyond the current end of the log.
        add(new PendingWrite(
                message.sessionId(),
                message.cxid(),
                context.zab.lastZxid(),
                sizeOf(message) + extraBytes,
                null,
                connection,
                request));
        context.forward(message);
    }

    private static int sizeOf(PeerMessage.Request message) {
        int size = message.body().length + OVERHEAD_BYTES;
        List<AclId> ids = message.identities();
        // Skip the first identity, the client's address, which the fixed overhead already covers.
        for (int i = 1; ids != null && i < ids.size(); i++) {
            size += ids.get(i).id().length();
        }
        return size;
    }

    /**
     * Handles a request forwarded by a learner. Every write becomes a transaction, even one that fails, and the
     * client's own server replies when it applies that transaction. A Baton learner throttles itself long before it
     * reaches the limit enforced here.
     */
    void request(long learner, PeerMessage.Request request) {
        if (writers.isEmpty() && !isFull()) {
            take(learner, request, /* movedMeanwhile= */ false);
            return;
        }
        Learner waiting = learners.computeIfAbsent(learner, Learner::new);
        if (waiting.bytes >= context.limits.learnerBytesMax()) {
            context.zab.disconnect(learner, TransitionReason.TOO_MANY_WRITES);
            return;
        }
        Session<ClientConnection> session = context.sessions.find(request.sessionId());
        waiting.add(new Waiting(request, session == null ? 0 : session.moveCount()));
        if (!waiting.ticket.isWaiting()) {
            writers.add(waiting.ticket, costOf(request.opCode(), sizeOf(request)));
        }
    }

    /**
     * Returns whether a learner's sync must queue behind that learner's other requests. A sync must not overtake a
     * write from the same session, because a client that has lost its connection uses the sync to find out whether that
     * write took effect. Nor may it overtake another sync, because the learner matches replies by order, or any
     * write if it comes from Apache ZooKeeper. In all other cases the sync bypasses flow control, so that a client can
     * renew its lease no matter how much other clients write.
     */
    boolean mustWait(long learner, PeerMessage.Request sync) {
        Learner waiting = learners.get(learner);
        return waiting != null
                && (waiting.syncCount > 0
                        || waiting.countBySession.containsKey(sync.sessionId())
                        || context.zab.needsRequestOrder(learner, sync));
    }

    /** Drops the waiting requests of a learner that has disconnected. For its clients, the outcome is unknown. */
    void forget(long learner) {
        Learner gone = learners.remove(learner);
        if (gone != null) {
            writers.removeIf(gone::equals);
        }
    }

    /** Processes a learner's next write and any syncs queued directly behind it. */
    private void takeNext(Learner learner) {
        do {
            Waiting next = learner.remove();
            Session<ClientConnection> session =
                    context.sessions.find(next.request().sessionId());
            // Compare how often the session has moved, not who owns it. It may have moved to another member and back
            // while this write was waiting, and may have read or written in between.
            take(learner.id, next.request(), session != null && session.moveCount() != next.moveCount());
        } while (!learner.requests.isEmpty()
                && learner.requests.element().request().isSync());
        Waiting following = learner.requests.peek();
        if (following == null) {
            learners.remove(learner.id);
        } else {
            writers.add(learner.ticket, costOf(following.request().opCode(), sizeOf(following.request())));
        }
    }

    /**
     * Returns whether a write is refused if its session has moved to another connection. As in Apache ZooKeeper, a close
     * is not: like an expiry, it can end the session at any point without reordering its writes.
     */
    static boolean needsOwner(int opCode) {
        return opCode != OpCode.CLOSE_SESSION.code();
    }

    /**
     * Forwards an observer's request to the leader.
     *
     * <p>The leader regards this follower as the owner of its observers' sessions, so it cannot detect that a session
     * has moved among them. A request from a session's previous owner must not take effect after later requests, but it
     * cannot simply be dropped, because the observer is waiting for a transaction. It is therefore replaced with a
     * write that always fails, as is any request that is not a write.
     */
    private void relay(long observer, PeerMessage.Request request, boolean movedMeanwhile) {
        Session<ClientConnection> session = context.sessions.find(request.sessionId());
        boolean moved =
                needsOwner(request.opCode()) && (movedMeanwhile || session != null && session.owner() != observer);
        OpCode op = OpCode.of(request.opCode());
        boolean write = op == OpCode.CREATE_SESSION
                || op != null && op.isWrite() && op.spec().topLevel();
        PeerMessage.Request sent = write && !moved
                ? request
                : messageOf(request.sessionId(), request.cxid(), moved ? MOVED : FAILING, request.identities());
        observerWrites.add(sent.sessionId(), sent.cxid(), sizeOf(sent));
        context.forward(sent);
    }

    private void take(long learner, PeerMessage.Request request, boolean movedMeanwhile) {
        if (request.isSync()) {
            context.zab.received(learner, request);
            return;
        }
        if (!context.isLeading()) {
            relay(learner, request, movedMeanwhile);
            return;
        }
        List<AclId> ids = request.identities();
        Identities who = Identities.forwarded(ids == null ? List.of() : ids);
        context.counters.increment(Counter.WRITES);
        TxnContext txnContext = next(request.sessionId(), request.cxid(), who);
        PreparedTxn txn = movedMeanwhile && needsOwner(request.opCode())
                ? preparer.refuse(ErrorCode.SESSION_MOVED, txnContext)
                : prepare(learner, request, txnContext);
        propose(txn, request.body().length, null, null);
    }

    /**
     * Prepares a learner's request. If local sessions are enabled, an unknown session is assumed to be local to the
     * learner, unless it was created on this server or is known to be closed.
     */
    private PreparedTxn prepare(long learner, PeerMessage.Request request, TxnContext txnContext) {
        OpCode op = OpCode.of(request.opCode());
        OpRequest decoded = op == null ? null : decode(op, request.body());
        Session<ClientConnection> session = context.sessions.find(request.sessionId());
        if (decoded instanceof CreateSession.Request create) {
            return createSession(learner, session, create, txnContext);
        }
        if (MOVED.equals(decoded)) {
            return preparer.refuse(ErrorCode.SESSION_MOVED, txnContext);
        }
        if (session == null && isLocalElsewhere(request.sessionId()) && op != OpCode.CLOSE_SESSION) {
            return prepare(op, decoded, txnContext.ofLocalSession());
        }
        // Also reject writes from a session that is closing. The close is already proposed, so a later write could
        // leave an orphaned ephemeral znode.
        if (session == null || session.closing() || session.local()) {
            return preparer.refuse(ErrorCode.SESSION_EXPIRED, txnContext);
        }
        if (needsOwner(request.opCode()) && session.owner() != Session.NO_OWNER && session.owner() != learner) {
            return preparer.refuse(ErrorCode.SESSION_MOVED, txnContext);
        }
        session.setOwner(learner);
        context.zabConfig.leaderPolicy().onForwardedRequest(() -> context.sessions.touch(session, context.nowNanos));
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
     * Prepares the creation of a session. The session is tracked from the time of the proposal, because a quorum
     * without this member may commit it, and its client may send requests, before this member applies it.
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

    /** Removes and returns the oldest pending write if this server prepared it as transaction {@code zxid}. */
    @Nullable
    PendingWrite pollPrepared(long zxid) {
        PendingWrite first = queue.peek();
        return first == null || first.prepared() == null || first.zxid() != zxid ? null : remove();
    }

    /**
     * Removes and returns the write that a transaction originated from, if this learner forwarded it. The leader has
     * skipped any writes queued before it. Their outcome is unknown, so their connections are closed.
     */
    @Nullable
    PendingWrite pollForwarded(TxnHeader txn) {
        observerWrites.applied(txn);
        if (!isFromHere(txn) || queue.stream().noneMatch(write -> isOrigin(write, txn))) {
            return null;
        }
        PendingWrite first = remove();
        while (!isOrigin(first, txn)) {
            if (first.connection() != null) {
                context.connections.closeNow(first.connection(), CloseReason.WRITE_SKIPPED);
            }
            first = remove();
        }
        return first;
    }

    // ---- write numbering ----

    /**
     * Returns the cxid for the next client write. A standalone server uses the client's xid, as Apache ZooKeeper does.
     */
    private int numberOf(QueuedRequest write) {
        return context.isStandalone() ? write.xid : prefix() | (++counter & COUNTER_MASK);
    }

    private int prefix() {
        return Integer.MIN_VALUE | serverId << COUNTER_BITS;
    }

    /**
     * Returns whether a transaction may have originated on this member. Most come from other members, so this check
     * avoids a search.
     */
    private boolean isFromHere(TxnHeader txn) {
        return txn.cxid() == 0
                ? SessionIds.serverIdOf(txn.clientId()) == serverId
                : (txn.cxid() & ~COUNTER_MASK) == prefix();
    }

    /** Returns whether a transaction came from this write, which is impossible if it was logged before the write. */
    private static boolean isOrigin(PendingWrite write, TxnHeader txn) {
        return write.cxid() == txn.cxid() && write.sessionId() == txn.clientId() && write.zxid() < txn.zxid();
    }
}
