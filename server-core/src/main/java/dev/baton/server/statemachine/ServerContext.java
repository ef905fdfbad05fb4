package dev.baton.server.statemachine;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.health.Limit;
import dev.baton.server.monitoring.LimitTracker;
import dev.baton.server.monitoring.MonitoredServer;
import dev.baton.server.monitoring.ServerCounters;
import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.monitoring.ServerMonitor;
import dev.baton.server.prepare.EnsembleView;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.session.ClosedSessions;
import dev.baton.server.session.SessionTracker;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.PersistentZabState;
import dev.baton.server.zab.RoleChange;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.ZabMachine;
import dev.baton.server.zab.ZabStatus;
import dev.baton.server.zab.log.ZxidRanges;
import dev.baton.server.zab.wire.SideMessage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The state that all parts of a server share. Only {@link Server} changes the time, the role and the mode. */
final class ServerContext implements EnsembleView, MonitoredServer {
    /** How long a write must be pending for the disk to count as hung. This is the default {@code syncLimit}. */
    private static final long DISK_HUNG_NANOS = TimeUnit.SECONDS.toNanos(10);

    final ServerConfig config;
    final ServerLimits limits;
    final ZabConfig zabConfig;
    final ZabMachine zab;
    final DigestComparison digests;
    final QuorumContact contact;
    final DataTree tree;
    final SessionTracker<ClientConnection> sessions;
    final ClosedSessions closedSessions = new ClosedSessions(ClosedSessions.COUNT_MAX);
    final ServerOutbox out = new ServerOutbox();
    final ClientConnections connections = new ClientConnections(out);
    final RequestBacklog backlog;
    final ServerCounters counters = new ServerCounters();
    final LimitTracker usage;
    final ServerMonitor monitor;

    /** The last transaction of the ensemble that this server's data was copied from, or 0 if it is not a copy. */
    final long copiedUpTo;

    /** The monotonic time at the start of the current turn of the event loop. */
    long nowNanos;

    /**
     * The wall clock time at the start of the current turn of the event loop, in milliseconds since the Unix epoch. It
     * may go backwards.
     */
    long wallMillis;

    long startNanos;

    /**
     * The last role change that the server has processed. During an event, the ZAB core may already have a newer role.
     */
    RoleChange role = RoleChange.START;

    /** The mode in which this server is serving clients. */
    ServerMode mode = ServerMode.NOT_SERVING;

    /**
     * The time until which new connections wait for the next leader during a leadership transfer, or
     * {@link Long#MAX_VALUE}.
     */
    long movingUntilNanos = Long.MAX_VALUE;

    ServerContext(ServerConfig config, RecoveredState state) {
        this.config = config;
        limits = config.limits();
        backlog = new RequestBacklog(limits.memory().max(MemoryBudget.Share.QUEUED_REQUESTS));
        tree = state.tree();
        copiedUpTo = state.ensemble().copiedUpTo();
        sessions = new SessionTracker<>(config.sessions().tickMillis());
        ZabConfig ensemble = config.ensemble();
        if (ensemble == null) {
            // A standalone server neither uses nor changes the epochs and the ensemble identity that its data directory
            // stores.
            zabConfig = ZabConfig.standalone(config.serverId());
            zab = new ZabMachine(zabConfig, new PersistentZabState(0, 0, ZxidRanges.startingAt(state.lastZxid())), out);
        } else {
            ZabConfig member = ensemble.withNewEnsembleId(config.seed());
            zabConfig = config.features().reconfig()
                    ? member.changedByTransactions(ConfigZnode.lastLogged(tree, copiedUpTo))
                    : member.changedByFiles();
            zab = new ZabMachine(zabConfig, state.zab(), out);
        }
        digests = new DigestComparison(this);
        contact = new QuorumContact(this);
        MemoryBudget memory = limits.memory();
        usage = new LimitTracker(this, memory.max(MemoryBudget.Share.TREE), memory.sessionsMax());
        ServerConfig.Features features = config.features();
        monitor = new ServerMonitor(this, counters, usage, features.reconfig(), features.readOnlyMode());
    }

    long self() {
        return zabConfig.self();
    }

    boolean isStandalone() {
        return zabConfig.isStandalone();
    }

    /** Sends a message to the leader or observer master, or drops it if this member is not a serving learner. */
    void forward(PeerMessage message) {
        zab.send(zab.master(), message);
    }

    @Override
    public int sessionCount() {
        // Take the larger of two incomplete session counts: the tree omits local and proposed sessions, and a learner's
        // tracker omits the sessions of other members.
        return Math.max(sessions.count(), tree.sessions().size() + sessions.localCount());
    }

    /** Counts and reports that a limit has made the server refuse a request or close a connection. */
    void reportLimit(Limit limit, long sessionId, @Nullable ClientChannel channel, String problem) {
        usage.refused(limit);
        out.report(events -> events.limitReached(sessionId, channel == null ? null : channel.peer(), problem));
    }

    long uptimeMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos - startNanos);
    }

    /** Returns whether this server serves reads and writes. */
    boolean isServing() {
        return mode.isServing();
    }

    @Override
    public boolean isDiskHung() {
        return zab.status().storageStalledNanos() >= DISK_HUNG_NANOS;
    }

    /** Returns whether serving is briefly suspended for a leadership transfer. */
    boolean isMoving() {
        return movingUntilNanos != Long.MAX_VALUE;
    }

    /** Returns whether there is no leader, but this server still serves reads to clients that accept read-only mode. */
    boolean isReadOnly() {
        return mode == ServerMode.READ_ONLY;
    }

    /** Returns whether this server prepares writes. If not, it forwards them to the leader. */
    boolean isLeading() {
        return mode.isLeading();
    }

    /**
     * Returns whether this leader rejects clients because of {@code leaderServes=no}. It always accepts them if it is
     * the only member.
     */
    @Override
    public boolean refusesClients() {
        return mode == ServerMode.LEADER
                && !config.features().leaderServes()
                && zab.ensembleConfig().members().size() > 1;
    }

    /** Returns whether this server may propose a transaction now. */
    boolean takesProposals() {
        return isLeading() && zab.isServingLeader();
    }

    @Override
    public EnsembleConfig ensembleConfig() {
        return zab.ensembleConfig();
    }

    @Override
    public boolean isReconfiguring() {
        return zab.status().isReconfiguring();
    }

    @Override
    public boolean isQuorumSynced(QuorumVerifier next) {
        ZabStatus status = zab.status();
        return next.isQuorum(member -> member == self() || status.servesFollower(member));
    }

    // ---- for monitoring ----

    @Override
    public long nowNanos() {
        return nowNanos;
    }

    @Override
    public long wallMillis() {
        return wallMillis;
    }

    @Override
    public ZabConfig zabConfig() {
        return zabConfig;
    }

    @Override
    public ZabStatus zabStatus() {
        return zab.status();
    }

    @Override
    public ServerMode mode() {
        return mode;
    }

    @Override
    public long master() {
        return contact.master();
    }

    @Override
    public boolean isOutOfContact() {
        return contact.isOutOfContact();
    }

    @Override
    public boolean hasDataProblem() {
        return digests.hasProblem();
    }

    @Override
    public long appliedZxid() {
        return tree.lastZxid();
    }

    @Override
    public long treeHeapBytes() {
        return tree.heapBytes();
    }

    @Override
    public int connectionCount() {
        return connections.count();
    }

    @Override
    public boolean hasRoomForSideMessage(long peer) {
        return zab.hasRoomForSideMessage(peer);
    }

    @Override
    public boolean offer(long peer, SideMessage message) {
        return hasRoomForSideMessage(peer) && zab.send(peer, message.encode());
    }

    @Override
    public void report(Consumer<ServerEvents> event) {
        out.report(event);
    }
}
