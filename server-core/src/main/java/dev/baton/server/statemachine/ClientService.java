package dev.baton.server.statemachine;

import dev.baton.server.auth.AccessControl;
import dev.baton.server.auth.Authenticator;
import dev.baton.server.auth.CheckedProof;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.op.Handlers;
import dev.baton.server.prepare.EnsembleView;
import dev.baton.server.prepare.PrepareOptions;
import dev.baton.server.prepare.PreparedTxn;
import dev.baton.server.prepare.TxnPreparer;
import dev.baton.server.session.ClosedSessions;
import dev.baton.server.session.Session;
import dev.baton.server.session.SessionTracker;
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
import dev.baton.server.zab.SessionTouch;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.session.ConnectRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a server that serves clients: sessions, requests, and the tree with its transactions. One method applies
 * all transactions, whether this server or another leader made them. The client's own server sends the reply.
 */
final class ClientService {
    private static final String KEY_PATH = "/key";

    private final TurnContext turn;
    private final ServerCounters counters;
    private final Consensus consensus;
    private final DataTree tree;
    private final Authenticator authenticator;
    private final WatchManager watches;
    private final TxnPreparer preparer;
    private final SessionTracker<ClientConnection> sessions;
    private final ClientConnections connections;
    private final ReplyWriter replies;
    private final Proposer proposer;
    private final RequestPipeline requests;
    private final WriteStages stages;
    private final SessionManager sessionManager;
    private final SessionExpirer expirer;
    private final Reaper reaper;
    private final SnapshotScheduler snapshots;
    private final LiveServerView view;
    private final ConfigZnode configZnode;
    private final WireReader reader = new WireReader(new byte[0]);
    private @Nullable String haltReason;

    ClientService(ServerConfig config, RecoveredState state, TurnContext turn, Consensus consensus) {
        ServerLimits limits = config.limits();
        this.turn = turn;
        this.consensus = consensus;
        counters = new ServerCounters();
        tree = state.tree();
        AccessControl access = new AccessControl(config.auth());
        authenticator = new Authenticator(config.auth(), limits.identitiesMax(), this::key);
        watches = new WatchManager(tree, access, counters::fired);
        ServerConfig.Features features = config.features();
        preparer = new TxnPreparer(
                tree,
                access,
                new PrepareOptions(
                        features.extendedTypes(),
                        features.enforceQuota(),
                        features.reconfig(),
                        features.votersMin(),
                        limits.multiOpsMax()),
                (quotaPath, hard) -> turn.out().report(events -> events.quotaExceeded(quotaPath, hard)),
                consensus.ensemble(),
                (context, cause) -> turn.out().report(events -> events.requestFailed(context.sessionId(), cause)));
        sessions = new SessionTracker<>(config.sessions().tickMillis());
        connections = new ClientConnections(turn);
        Handlers handlers = new Handlers(tree, access, watches);
        replies = new ReplyWriter(limits, turn, tree, handlers, connections, counters);
        LocalSessions locals = new LocalSessions(config.sessions(), turn, tree, connections, sessions);
        ClosedSessions ended = new ClosedSessions(ClosedSessions.COUNT_MAX);
        proposer = new Proposer(config, turn, connections, consensus, preparer, sessions, ended, locals, counters);
        stages = new WriteStages(turn, consensus);
        requests = new RequestPipeline(
                limits,
                turn,
                tree,
                connections,
                replies,
                consensus,
                proposer,
                locals,
                stages,
                sessions,
                new ClientAuthenticator(config.auth(), authenticator, turn, connections, replies, counters),
                counters);
        sessionManager = new SessionManager(
                config, turn, tree, consensus, connections, replies, proposer, sessions, ended, counters);
        expirer = new SessionExpirer(
                config.sessions(), turn, consensus, connections, proposer, preparer, sessions, locals, counters);
        reaper = new Reaper(config.reaper(), turn, tree, proposer, preparer, counters);
        snapshots = new SnapshotScheduler(config.snapshots(), config.seed(), turn, state, counters);
        view = new LiveServerView(
                turn,
                tree,
                connections,
                sessions,
                expirer,
                consensus,
                watches,
                snapshots,
                counters,
                stages,
                authenticator,
                access);
        configZnode = new ConfigZnode(turn, tree, watches, features.reconfig());
    }

    /** Returns the content of the znode that the authentication scheme {@code key} uses. */
    private byte @Nullable [] key() {
        Znode node = tree.find(KEY_PATH);
        return node == null ? null : node.data();
    }

    /** Starts the timers in the first turn. */
    void start() {
        sessionManager.start();
        snapshots.start();
    }

    /** Starts to serve clients. The tree contains every committed transaction. */
    void begin() {
        if (consensus.isLeading()) {
            Verify.that(
                    tree.lastZxid() == consensus.lastZxid(),
                    "a leader begins with its whole history applied",
                    tree.lastZxid(),
                    consensus.lastZxid());
            preparer.restart();
            logConfiguration();
            sessionManager.beginLeading();
            reaper.start();
        } else {
            sessionManager.beginLearning();
        }
        sessionManager.continueDelayedHandshakes().forEach(this::admitDeferred);
    }

    /**
     * Puts the active configuration into the history, if an operator has changed it in the members' files after a
     * transaction. Otherwise a member that replays the history would show the former members.
     */
    private void logConfiguration() {
        EnsembleView ensemble = consensus.ensemble();
        if (ensemble != null && !proposer.isFull() && configZnode.isMissingInHistory(ensemble.ensembleConfig())) {
            proposer.propose(preparer.logConfiguration(proposer.nextOfServer(0)));
        }
    }

    /** Starts to serve only reads, since there is no leader. */
    void beginReadOnly() {
        sessionManager.beginReadOnly();
    }

    /**
     * Stops serving clients. Requests without a reply have an unknown outcome, so this method ends their connections.
     * The sessions stay in the tree.
     */
    void end() {
        for (ClientConnection connection : connections.all()) {
            if (connection.state != ClientConnection.State.OPENED) {
                connections.end(connection, true, CloseReason.NOT_SERVING);
            }
        }
        proposer.clear();
        sessionManager.end();
        reaper.stop();
    }

    /** Prepares for a storage operation that builds another tree. */
    void replacingTree() {
        snapshots.replacingTree();
    }

    /** Replaces the tree with one that the storage has built. */
    void replaceTree(DataTree made) {
        tree.become(made);
        configZnode.refresh();
    }

    /**
     * Makes a configuration of the ensemble the active one.
     *
     * @param byTransaction whether a transaction that is about to be applied puts it into the tree
     */
    void configured(EnsembleConfig active, boolean byTransaction) {
        configZnode.use(active, byTransaction);
    }

    /** Returns the reason why the server must stop, or null if it need not. */
    @Nullable
    String haltReason() {
        return haltReason;
    }

    /** Makes the server stop after this step. Only the first reason counts. */
    void halt(String reason) {
        if (haltReason == null) {
            haltReason = reason;
        }
    }

    /** Ends all connections of a server that has halted. */
    void abandonClients() {
        for (ClientConnection connection : connections.all()) {
            if (!connection.ended()) {
                turn.out().close(connection.channel, false, CloseReason.HALTED);
            }
        }
    }

    void opened(ClientChannel channel) {
        Verify.that(channel.connection == null, "a channel is opened once");
        counters.connectionCount++;
        connections.add(new ClientConnection(
                channel,
                counters.connectionCount,
                authenticator.initial(channel.peer().address(), channel.peer().transportIds()),
                watches,
                replies,
                turn.wallMillis()));
    }

    void connect(ClientConnection connection, ConnectRequest request) {
        sessionManager.connect(connection, request);
        admitDeferred(connection);
    }

    void request(ClientConnection connection, int xid, OpRequest request) {
        requests.request(connection, xid, request);
    }

    void malformed(ClientConnection connection, int xid, int type) {
        requests.malformed(connection, xid, type);
    }

    void checked(ClientConnection connection, int xid, CheckedProof proof) {
        requests.checked(connection, xid, proof);
    }

    void drained(ClientConnection connection) {
        requests.drained(connection);
    }

    void lost(ClientConnection connection) {
        connections.lost(connection);
    }

    void sweep() {
        connections.sweep();
    }

    /** Begins a snapshot as soon as no other one is running, also if nothing has changed since the last one. */
    void takeSnapshot() {
        snapshots.request();
    }

    void expire(long sessionId) {
        expirer.expire(sessionId);
    }

    void deadline() {
        expirer.expireDue();
        if (consensus.isLeading()) {
            reaper.run();
        }
        snapshots.run();
    }

    long nextDeadlineNanos() {
        return Math.min(
                expirer.nextDeadlineNanos(), Math.min(reaper.nextDeadlineNanos(), snapshots.nextDeadlineNanos()));
    }

    /**
     * Continues after transactions were applied: with requests that waited for room, and with work whose time has come.
     */
    void resumeBlocked() {
        if (!consensus.isServing()) {
            return;
        }
        requests.resumeBlocked();
        sessionManager.resumeBlocked();
        proposer.resumeLearners();
        expirer.expireDue();
        snapshots.beginIfDue();
    }

    /** Writes a slice of the snapshot for this server's disk. Returns whether there is more. */
    boolean backgroundSlice(boolean diskAccepts) {
        if (consensus.isServing()) {
            snapshots.beginIfDue();
        }
        return snapshots.slice(diskAccepts);
    }

    /** Records that a snapshot for this server's disk was published or abandoned. */
    void snapshotDone(long zxid, boolean ok) {
        snapshots.done(zxid, ok);
    }

    /** Returns the record of the log's growth. */
    WriteStages stages() {
        return stages;
    }

    ServerView view() {
        return view;
    }

    /** Throws if the running snapshots keep too much memory. */
    void verify() {
        snapshots.verify();
    }

    /** Applies the transactions of this server up to {@code zxid}, which are now committed. */
    void commitLocalProposals(long zxid) {
        while (commitPrepared(zxid)) {
            // The next one may be committed, too.
        }
    }

    /** Applies the next committed transaction, from this server or from another leader. */
    void commit(LogEntry committed) {
        if (!commitPrepared(committed.zxid())) {
            reader.reset(committed.bytes(), 0, committed.bytes().length);
            TxnEntry entry = TxnEntry.decode(reader);
            apply(entry, committed.sizeBytes(), proposer.pollForwarded(entry.header()));
        }
    }

    private boolean commitPrepared(long zxid) {
        PendingWrite write = proposer.pollPrepared(zxid);
        PreparedTxn txn = write == null ? null : write.prepared();
        if (write == null || txn == null) {
            return false;
        }
        apply(txn.entry(), write.bytes(), write);
        return true;
    }

    /** Drops what waits for a learner that has disconnected. */
    void forgetLearner(long learner) {
        proposer.forget(learner);
    }

    /** Handles a message from another member: a leader receives it from a learner, a learner from its leader. */
    @Nullable
    PeerMessage received(long from, PeerMessage message) {
        if (message instanceof PeerMessage.Revalidated reply && !consensus.isLeading()) {
            ClientConnection ready = sessionManager.revalidated(reply);
            if (ready != null) {
                admitDeferred(ready);
            }
        } else if (consensus.isLeading()) {
            if (message instanceof PeerMessage.Request request) {
                proposer.request(from, request);
            } else if (message instanceof PeerMessage.Pong pong) {
                sessionManager.touched(pong.touched());
            } else if (message instanceof PeerMessage.Revalidate revalidate) {
                return sessionManager.revalidate(from, revalidate);
            }
        }
        return null;
    }

    /** Replies to a sync, since everything that it waited for is applied. */
    void confirmed(ClientConnection connection, QueuedRequest sync) {
        requests.confirmed(connection, sync);
    }

    /** Returns the sessions whose clients have shown since the last call that they live. */
    List<SessionTouch> takeTouches() {
        for (ClientConnection connection : connections.readingPaused()) {
            // The client is silent because this member does not read its messages.
            Session<ClientConnection> session = connection.session;
            if (session != null) {
                sessions.touch(session, turn.nowNanos());
            }
        }
        List<Session<ClientConnection>> heard = sessions.takeTouched();
        List<SessionTouch> touches = new ArrayList<>(heard.size());
        for (Session<ClientConnection> session : heard) {
            touches.add(new SessionTouch(session.id(), session.timeoutMillis()));
        }
        return touches;
    }

    /**
     * Applies a transaction and replies to its client.
     *
     * @param size size of the transaction in bytes
     * @param write the write that became this transaction; null if neither this server nor a client here requested it
     */
    private void apply(TxnEntry entry, int size, @Nullable PendingWrite write) {
        if (write != null) {
            requests.beforeApply(write);
        }
        ApplyResult result = tree.apply(entry.header(), entry.txn(), watches);
        PreparedTxn prepared = write == null ? null : write.prepared();
        if (prepared != null) {
            preparer.applied(prepared);
        }
        Verify.that(tree.lastZxid() == entry.zxid(), "the tree follows the log", tree.lastZxid(), entry.zxid());
        checkDigest(entry, prepared != null);
        counters.commitCount++;
        recordPropagation(entry, prepared != null);
        snapshots.logged(size);
        view.applied(entry.zxid());
        ClientConnection connection = write == null ? null : write.connection();
        TxnType type = entry.header().type();
        if (type == TxnType.CREATE_SESSION) {
            sessionManager.created(entry, connection);
            if (connection != null) {
                admitDeferred(connection);
            }
        } else if (type == TxnType.CLOSE_SESSION) {
            sessionManager.closed(entry, connection);
        } else if (type == TxnType.ERROR) {
            counters.failedWriteCount++;
        }
        if (write != null) {
            requests.applied(write, result, entry.zxid());
        }
        consensus.applied(entry.zxid());
    }

    /** Records how long ago the leader proposed the transaction. The clocks of the two members can differ. */
    private void recordPropagation(TxnEntry entry, boolean preparedHere) {
        long millis = turn.wallMillis() - entry.header().timeMillis();
        counters.propagationMillis.record(millis);
        if (consensus.ensemble() != null) {
            (preparedHere ? counters.quorumAckMillis : counters.commitPropagationMillis).record(millis);
        }
    }

    /**
     * Compares the tree with the digest in the transaction. A transaction that this server prepared must match. If
     * another leader prepared it, a difference is only reported, since that leader may be wrong or calculate
     * differently.
     */
    private void checkDigest(TxnEntry entry, boolean preparedHere) {
        TxnDigest digest = entry.digest();
        if (digest == null || digest.version() != TxnDigest.VERSION || digest.treeDigest() == tree.digest()) {
            return;
        }
        Verify.that(!preparedHere, "the tree is as it was prepared", tree.digest(), digest.treeDigest());
        counters.digestMismatchCount++;
        long actual = tree.digest();
        turn.out().report(events -> events.digestMismatch(entry.zxid(), digest.treeDigest(), actual));
    }

    private void admitDeferred(ClientConnection connection) {
        if (connection.state == ClientConnection.State.READY && !connection.queue.isEmpty()) {
            requests.admitDeferred(connection);
        }
    }
}
