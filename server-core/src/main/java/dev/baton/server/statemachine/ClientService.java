package dev.baton.server.statemachine;

import dev.baton.server.auth.AccessControl;
import dev.baton.server.auth.Authenticator;
import dev.baton.server.health.Limit;
import dev.baton.server.monitoring.ServerCounters;
import dev.baton.server.op.Handlers;
import dev.baton.server.prepare.PrepareOptions;
import dev.baton.server.prepare.PreparedTxn;
import dev.baton.server.prepare.TxnPreparer;
import dev.baton.server.statemachine.MemoryBudget.Demand;
import dev.baton.server.statemachine.MemoryBudget.Share;
import dev.baton.server.stats.Counter;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.tree.ApplyResult;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.Znode;
import dev.baton.server.txn.TxnDigest;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.txn.TxnType;
import dev.baton.server.verify.Verify;
import dev.baton.server.watch.WatchManager;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.RoleChange;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.wire.session.ConnectRequest;
import org.jspecify.annotations.Nullable;

/**
 * Wires together the client-facing parts of a server, and applies committed transactions, whether this server or
 * another leader prepared them. Only the server that a client is connected to sends the reply.
 */
final class ClientService {
    private static final String KEY_PATH = "/key";

    final AccessControl access;
    final Authenticator authenticator;
    final WatchManager watches;
    final Proposer proposer;
    final RequestPipeline requests;
    final ReadScheduler reads;
    final ReplyMemory memory;
    final SessionManager sessionManager;
    final SessionExpirer expirer;
    final SnapshotScheduler snapshots;
    final ConfigZnode configZnode;
    final EntryValidator entries;
    private final ServerContext context;
    private final DataTree tree;
    private final ServerCounters counters;
    private final TxnPreparer preparer;
    private final ReplyWriter replies;
    private final Reaper reaper;
    private long lastConnectionNumber;

    /** Whether the digest in the last transaction differed from the tree's. */
    private boolean mismatchInLog;

    /** Whether the server has warned of a small heap since it last began serving. */
    private boolean heapWarned;

    ClientService(ServerContext context, RecoveredState state) {
        this.context = context;
        tree = context.tree;
        counters = context.counters;
        access = new AccessControl(context.config.auth());
        authenticator = new Authenticator(context.config.auth(), context.limits.identitiesMax(), this::key);
        watches = new WatchManager(tree, access, counters::fired);
        ServerConfig.Features features = context.config.features();
        preparer = new TxnPreparer(
                tree,
                access,
                new PrepareOptions(
                        features.extendedTypes(),
                        features.enforceQuota(),
                        features.reconfig(),
                        features.votersMin(),
                        context.limits.multiOpsMax(),
                        features.multiAddress(),
                        context.limits.txnBytesMax(),
                        context.limits.memory().transactionBytesMax(),
                        context.limits.memory().max(Share.TREE),
                        context.limits.memory().max(Share.RESERVE)),
                this::quotaExceeded,
                context.isStandalone() ? null : context,
                (txn, cause) -> context.out.report(events -> events.requestFailed(txn.sessionId(), cause)),
                (limit, txn, problem) -> context.reportLimit(limit, txn.sessionId(), null, problem));
        memory = new ReplyMemory(context, watches);
        Handlers handlers = new Handlers(tree, access, watches, context.limits.cachedChildrenMin());
        replies = new ReplyWriter(context, handlers, memory);
        reads = new ReadScheduler(context, replies, memory, access, watches);
        LocalSessions locals = new LocalSessions(context);
        proposer = new Proposer(context, preparer, locals);
        requests = new RequestPipeline(
                context,
                replies,
                reads,
                memory,
                proposer,
                locals,
                new ClientAuthenticator(context, authenticator, replies));
        sessionManager = new SessionManager(context, replies, proposer);
        expirer = new SessionExpirer(context, proposer, preparer, locals);
        reaper = new Reaper(context, proposer, preparer);
        snapshots = new SnapshotScheduler(context, state, this::oldStateBytesMax);
        configZnode = new ConfigZnode(context, watches);
        entries = new EntryValidator(features.reconfig());
    }

    private void quotaExceeded(String quotaPath, boolean hard) {
        if (hard) {
            context.usage.refused(Limit.QUOTA);
        }
        context.out.report(events -> events.quotaExceeded(quotaPath, hard));
    }

    /** Measures the memory for watches and ephemeral znodes. Takes time proportional to the number of sessions. */
    void measureLimits() {
        MemoryBudget budget = context.limits.memory();
        context.usage.measured(
                Limit.WATCH_MEMORY, watches.sizeBytes(), budget.allowed(Share.WATCHES, tree.heapBytes()));
        context.usage.measured(
                Limit.EPHEMERALS_PER_SESSION, Demand.of(tree).closingBytes(), budget.transactionBytesMax());
    }

    /** Returns the memory that running snapshots may currently use for the old state of changed znodes. */
    long oldStateBytesMax() {
        return context.limits.memory().allowed(Share.SNAPSHOTS, tree.heapBytes() + watches.sizeBytes());
    }

    /** Returns the data of the znode used by the {@code key} authentication scheme. */
    private byte @Nullable [] key() {
        Znode node = tree.find(KEY_PATH);
        return node == null ? null : node.data();
    }

    /** Starts serving clients. The tree must contain every committed transaction. */
    void begin() {
        if (context.isLeading()) {
            Verify.that(
                    tree.lastZxid() == context.zab.lastZxid(),
                    "a new leader must have applied its whole history",
                    tree.lastZxid(),
                    context.zab.lastZxid());
            preparer.restart();
            logConfiguration();
            proposer.beginLeading();
            sessionManager.beginLeading();
            reaper.start();
        } else {
            sessionManager.beginLearning();
        }
        sessionManager.continueDelayedHandshakes().forEach(requests::admitDeferred);
        measureLimits();
        checkHeap();
    }

    /**
     * Warns if the heap is too small for the data. A learner does so too, because its leader may be Apache ZooKeeper,
     * which has no such limits, and the operator must learn of them before this member becomes the leader.
     */
    private void checkHeap() {
        MemoryBudget budget = context.limits.memory();
        Demand demand = Demand.of(tree);
        heapWarned = budget.isTight(demand);
        if (heapWarned) {
            context.out.report(events -> events.heapTooSmall(budget.advice(demand) + " " + budget.capacity()));
        }
    }

    /**
     * Logs the active configuration as a transaction if an operator has changed the members' configuration files since
     * the last reconfiguration. Otherwise a member that replays the transaction log would show the old member list.
     */
    private void logConfiguration() {
        if (!context.isStandalone()
                && !proposer.isFull()
                && configZnode.isMissingInHistory(context.zab.ensembleConfig())) {
            proposer.propose(preparer.logConfiguration(proposer.nextServerContext(0)));
        }
    }

    /**
     * Stops serving clients. The outcome of unanswered requests is unknown, so the connections are closed. The sessions
     * remain in the tree.
     */
    void end() {
        for (ClientConnection connection : context.connections.all()) {
            if (connection.state != ClientConnection.State.OPENED) {
                context.connections.closeAfterFlush(connection, CloseReason.NOT_SERVING);
            }
        }
        entries.clear();
        proposer.clear();
        requests.clear();
        sessionManager.end();
        reaper.stop();
    }

    void opened(ClientChannel channel) {
        Verify.that(channel.connection == null, "a channel must be opened only once");
        context.connections.add(new ClientConnection(
                channel,
                context.backlog,
                ++lastConnectionNumber,
                authenticator.initial(channel.peer().address(), channel.peer().transportIds()),
                watches,
                replies,
                context.wallMillis));
    }

    void connect(ClientConnection connection, ConnectRequest request) {
        sessionManager.connect(connection, request);
        requests.admitDeferred(connection);
    }

    void deadline() {
        expirer.expireDue();
        if (context.isLeading()) {
            reaper.run();
        }
        snapshots.run();
        memory.sweepCache();
        requests.continueReads();
    }

    long nextDeadlineNanos() {
        long ofReads = Math.min(reads.nextDeadlineNanos(), memory.nextSweepNanos());
        return Math.min(
                Math.min(expirer.nextDeadlineNanos(), Math.max(context.nowNanos, ofReads)),
                Math.min(reaper.nextDeadlineNanos(), snapshots.nextDeadlineNanos()));
    }

    /**
     * Resumes the writes that were waiting for capacity, and runs any other work that is due. Called after transactions
     * have been applied.
     */
    void resumeBlocked() {
        if (!context.isServing()) {
            return;
        }
        expirer.expireDue();
        reaper.treeChanged();
        admitWriters();
        snapshots.beginIfDue();
    }

    /** Resumes clients that are waiting to write, for as long as there is capacity. */
    void admitWriters() {
        for (ClientConnection next = proposer.pollWriter(); next != null; next = proposer.pollWriter()) {
            if (next.state == ClientConnection.State.CONNECTING) {
                sessionManager.begin(next);
            } else {
                requests.processQueue(next);
            }
        }
    }

    /**
     * Handles a message from one of this member's learners or from its leader. The ZAB state machine has already
     * validated it.
     */
    void received(long from, PeerMessage message) {
        if (message instanceof PeerMessage.Request request) {
            proposer.request(from, request);
        } else if (message instanceof PeerMessage.Pong pong) {
            sessionManager.touched(from, pong.touched());
        } else if (message instanceof PeerMessage.Revalidate revalidate) {
            if (context.isLeading()) {
                context.zab.send(from, sessionManager.revalidate(from, revalidate));
            } else {
                sessionManager.relay(from, revalidate);
            }
        } else if (message instanceof PeerMessage.Revalidated reply) {
            ClientConnection resumed = sessionManager.revalidated(reply);
            if (resumed != null) {
                requests.admitDeferred(resumed);
            }
        }
    }

    /** Applies the next committed transaction, and replies to its client if that client is waiting on this server. */
    void apply(LogEntry committed) {
        PendingWrite write = proposer.pollPrepared(committed.zxid());
        PreparedTxn prepared = write == null ? null : write.prepared();
        TxnEntry entry;
        if (prepared != null) {
            // This server is the leader and prepared the transaction itself.
            entry = prepared.entry();
        } else {
            // Another member prepared this transaction, possibly for a write that this member forwarded.
            entry = entries.decode(committed);
            write = proposer.pollForwarded(entry.header());
        }
        if (write != null) {
            requests.beforeApply(write);
        }
        int ephemeralsBefore = tree.ephemeralCount();
        ApplyResult result = tree.apply(entry.header(), entry.txn(), watches);
        if (prepared != null) {
            preparer.applied(prepared);
        }
        Verify.that(
                tree.lastZxid() == entry.zxid(),
                "the tree must be at the zxid of the applied entry",
                tree.lastZxid(),
                entry.zxid());
        checkDigest(entry, prepared != null);
        context.digests.applied(entry.zxid());
        snapshots.logged(committed.sizeBytes());
        counters.applied(tree);
        counters.propagated(context.wallMillis - entry.header().timeMillis(), context.isStandalone(), prepared != null);
        ClientConnection connection = write == null ? null : write.connection();
        TxnType type = entry.header().type();
        if (type == TxnType.CREATE_SESSION) {
            sessionManager.created(entry, connection);
            if (connection != null) {
                requests.admitDeferred(connection);
            }
        } else if (type == TxnType.CLOSE_SESSION) {
            sessionManager.closed(entry, connection, ephemeralsBefore - tree.ephemeralCount());
        } else if (type == TxnType.ERROR) {
            counters.increment(Counter.FAILED_WRITES);
        }
        if (write != null) {
            requests.applied(write, result, entry.zxid());
        }
        reads.limitMemory();
        if (!heapWarned
                && context.isServing()
                && tree.heapBytes() > context.limits.memory().comfortableTreeBytes()) {
            checkHeap();
        }
    }

    /**
     * Compares the tree with the digest in the transaction. A transaction that this server prepared must match. If
     * another leader prepared it, either member may be wrong, and {@link DigestComparison} decides.
     */
    private void checkDigest(TxnEntry entry, boolean preparedHere) {
        TxnDigest digest = entry.digest();
        if (digest == null || digest.version() != TxnDigest.VERSION) {
            return;
        }
        boolean equal = digest.treeDigest() == tree.digest();
        if (!preparedHere && context.zab.master() != RoleChange.NO_LEADER) {
            context.digests.compared(context.role.leader(), equal);
        }
        if (equal) {
            if (mismatchInLog) {
                // The digests match again after a mismatch, so take a snapshot. Recovery and backups replay the log
                // from the last snapshot, and would otherwise report the old mismatch again.
                mismatchInLog = false;
                snapshots.request();
            }
            return;
        }
        mismatchInLog = true;
        Verify.that(
                !preparedHere,
                "the tree's digest must match the one that was prepared",
                tree.digest(),
                digest.treeDigest());
        counters.increment(Counter.DIGEST_MISMATCHES);
        long actual = tree.digest();
        context.out.report(events -> events.digestMismatch(entry.zxid(), digest.treeDigest(), actual));
    }
}
