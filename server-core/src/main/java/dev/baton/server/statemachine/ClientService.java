package dev.baton.server.statemachine;

import dev.baton.server.auth.AccessControl;
import dev.baton.server.auth.Authenticator;
import dev.baton.server.op.Handlers;
import dev.baton.server.prepare.PrepareOptions;
import dev.baton.server.prepare.PreparedTxn;
import dev.baton.server.prepare.TxnPreparer;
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
import dev.baton.server.zab.log.LogEntry;
import dev.baton.wire.session.ConnectRequest;
import org.jspecify.annotations.Nullable;

/**
 * Creates the parts of a server that serve clients, and applies transactions. One method applies all of them, whether
 * this server or another leader made them. The client's own server sends the reply.
 */
final class ClientService {
    private static final String KEY_PATH = "/key";

    final AccessControl access;
    final Authenticator authenticator;
    final WatchManager watches;
    final Proposer proposer;
    final RequestPipeline requests;
    final WriteStages stages;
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

    ClientService(ServerContext context, RecoveredState state, MemberMonitor monitor) {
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
                        features.multiAddress()),
                (quotaPath, hard) -> context.out.report(events -> events.quotaExceeded(quotaPath, hard)),
                context.zab.isStandalone() ? null : context,
                (txn, cause) -> context.out.report(events -> events.requestFailed(txn.sessionId(), cause)));
        replies = new ReplyWriter(context, new Handlers(tree, access, watches));
        LocalSessions locals = new LocalSessions(context);
        proposer = new Proposer(context, preparer, locals);
        stages = new WriteStages(context, monitor);
        requests = new RequestPipeline(
                context, replies, proposer, locals, stages, new ClientAuthenticator(context, authenticator, replies));
        sessionManager = new SessionManager(context, replies, proposer);
        expirer = new SessionExpirer(context, proposer, preparer, locals);
        reaper = new Reaper(context, proposer, preparer);
        snapshots = new SnapshotScheduler(context, state);
        configZnode = new ConfigZnode(context, watches);
        entries = new EntryValidator(features.reconfig());
    }

    /** Returns the content of the znode that the authentication scheme {@code key} uses. */
    private byte @Nullable [] key() {
        Znode node = tree.find(KEY_PATH);
        return node == null ? null : node.data();
    }

    /** Starts to serve clients. The tree contains every committed transaction. */
    void begin() {
        if (context.isLeading()) {
            Verify.that(
                    tree.lastZxid() == context.zab.lastZxid(),
                    "a leader begins with its whole history applied",
                    tree.lastZxid(),
                    context.zab.lastZxid());
            preparer.restart();
            logConfiguration();
            sessionManager.beginLeading();
            reaper.start();
        } else {
            sessionManager.beginLearning();
        }
        sessionManager.continueDelayedHandshakes().forEach(requests::admitDeferred);
    }

    /**
     * Puts the active configuration into the history, if an operator has changed it in the members' files after a
     * transaction. Otherwise a member that replays the history would show the former members.
     */
    private void logConfiguration() {
        if (!context.zab.isStandalone()
                && !proposer.isFull()
                && configZnode.isMissingInHistory(context.zab.ensembleConfig())) {
            proposer.propose(preparer.logConfiguration(proposer.nextOfServer(0)));
        }
    }

    /**
     * Stops serving clients. Requests without a reply have an unknown outcome, so this method ends their connections.
     * The sessions stay in the tree.
     */
    void end() {
        for (ClientConnection connection : context.connections.all()) {
            if (connection.state != ClientConnection.State.OPENED) {
                context.connections.end(connection, true, CloseReason.NOT_SERVING);
            }
        }
        entries.clear();
        proposer.clear();
        requests.clear();
        sessionManager.end();
        reaper.stop();
    }

    void opened(ClientChannel channel) {
        Verify.that(channel.connection == null, "a channel is opened once");
        counters.connectionCount++;
        context.connections.add(new ClientConnection(
                channel,
                counters.connectionCount,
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
    }

    long nextDeadlineNanos() {
        return Math.min(
                expirer.nextDeadlineNanos(), Math.min(reaper.nextDeadlineNanos(), snapshots.nextDeadlineNanos()));
    }

    /**
     * Continues after transactions were applied: with requests that waited for room, and with work whose time has come.
     */
    void resumeBlocked() {
        if (!context.isServing()) {
            return;
        }
        requests.resumeBlocked();
        sessionManager.resumeBlocked();
        proposer.resumeLearners();
        expirer.expireDue();
        snapshots.beginIfDue();
    }

    /** Handles a message that the core has checked. It is from a learner of this member, or from its leader. */
    void received(long from, PeerMessage message) {
        if (message instanceof PeerMessage.Request request) {
            proposer.request(from, request);
        } else if (message instanceof PeerMessage.Pong pong) {
            sessionManager.touched(pong.touched());
        } else if (message instanceof PeerMessage.Revalidate revalidate) {
            if (context.isLeading()) {
                context.zab.reply(from, sessionManager.revalidate(from, revalidate));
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

    /** Applies the next committed transaction, and replies to its client if that waits here. */
    void apply(LogEntry committed) {
        PendingWrite write = proposer.pollPrepared(committed.zxid());
        PreparedTxn prepared = write == null ? null : write.prepared();
        TxnEntry entry;
        if (prepared != null) {
            // This server is the leader, and has prepared the transaction.
            entry = prepared.entry();
        } else {
            // Another leader has made it, perhaps from a write that this learner forwarded.
            entry = entries.decode(committed);
            write = proposer.pollForwarded(entry.header());
        }
        if (write != null) {
            requests.beforeApply(write);
        }
        ApplyResult result = tree.apply(entry.header(), entry.txn(), watches);
        if (prepared != null) {
            preparer.applied(prepared);
        }
        Verify.that(tree.lastZxid() == entry.zxid(), "the tree follows the log", tree.lastZxid(), entry.zxid());
        checkDigest(entry, prepared != null);
        counters.commitCount++;
        recordPropagation(entry, prepared != null);
        snapshots.logged(committed.sizeBytes());
        counters.applied(entry.zxid(), tree);
        ClientConnection connection = write == null ? null : write.connection();
        TxnType type = entry.header().type();
        if (type == TxnType.CREATE_SESSION) {
            sessionManager.created(entry, connection);
            if (connection != null) {
                requests.admitDeferred(connection);
            }
        } else if (type == TxnType.CLOSE_SESSION) {
            sessionManager.closed(entry, connection);
        } else if (type == TxnType.ERROR) {
            counters.failedWriteCount++;
        }
        if (write != null) {
            requests.applied(write, result, entry.zxid());
        }
    }

    /** Records how long ago the leader proposed the transaction. The clocks of the two members can differ. */
    private void recordPropagation(TxnEntry entry, boolean preparedHere) {
        long millis = context.wallMillis - entry.header().timeMillis();
        counters.propagationMillis.record(millis);
        if (!context.zab.isStandalone()) {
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
        context.out.report(events -> events.digestMismatch(entry.zxid(), digest.treeDigest(), actual));
    }
}
