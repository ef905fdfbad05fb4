package dev.baton.server.statemachine;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.health.Limit;
import dev.baton.server.prepare.EnsembleView;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.session.ClosedSessions;
import dev.baton.server.session.SessionTracker;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.PersistentZabState;
import dev.baton.server.zab.RoleChange;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.ZabMachine;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.ZabStatus;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.log.ZxidRanges;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The state that all parts of a server share. Only {@link Server} changes the time, the role and the mode. */
final class ServerContext implements EnsembleView {
    final ServerConfig config;
    final ServerLimits limits;
    final ZabConfig zabConfig;
    final ZabMachine zab;
    final DigestComparison digests;
    final DataTree tree;
    final SessionTracker<ClientConnection> sessions;
    final ClosedSessions closedSessions = new ClosedSessions(ClosedSessions.COUNT_MAX);
    final ServerOutbox out = new ServerOutbox();
    final ClientConnections connections = new ClientConnections(out);
    final RequestBacklog backlog;
    final ServerCounters counters = new ServerCounters();
    final MemberCounters memberCounters = new MemberCounters();
    final DiskHealth disks = new DiskHealth();
    final LimitTracker usage = new LimitTracker(this);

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
    ServerView.Mode mode = ServerView.Mode.NOT_SERVING;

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

    /** Sends a message unless the peer cannot take it or is congested. Returns whether it was sent. */
    boolean offer(long peer, SideMessage message) {
        return zab.hasRoomForSideMessage(peer) && zab.send(peer, message.encode());
    }

    /** Returns the number of sessions that count against the limit. */
    int sessionCount() {
        // Take the larger of two incomplete session counts: the tree omits local and proposed sessions, and a learner's
        // tracker omits the sessions of other members.
        return Math.max(sessions.count(), tree.sessions().size() + sessions.localCount());
    }

    /** Counts and reports that a limit has made the server refuse a request or close a connection. */
    void reportLimit(Limit limit, long sessionId, @Nullable ClientChannel channel, String problem) {
        usage.refused(limit);
        out.report(events -> events.limitReached(sessionId, channel, problem));
    }

    long uptimeMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos - startNanos);
    }

    /** Returns whether this server serves reads and writes. */
    boolean isServing() {
        return mode != ServerView.Mode.NOT_SERVING && mode != ServerView.Mode.READ_ONLY;
    }

    /** Returns whether this member has found its leader and is still catching up. */
    boolean isCatchingUp() {
        return role.phase() == ZabPhase.SYNCHRONIZATION && role.role() != PeerState.LEADING;
    }

    /** Returns whether the disk has stopped completing writes, as opposed to being slow. */
    boolean isDiskHung() {
        return zab.status().storageStalledNanos() >= DiskHealth.HUNG_NANOS;
    }

    /** Returns whether serving is briefly suspended for a leadership transfer. */
    boolean isMoving() {
        return movingUntilNanos != Long.MAX_VALUE;
    }

    /** Returns whether there is no leader, but this server still serves reads to clients that accept read-only mode. */
    boolean isReadOnly() {
        return mode == ServerView.Mode.READ_ONLY;
    }

    /** Returns whether this server prepares writes. If not, it forwards them to the leader. */
    boolean isLeading() {
        return mode == ServerView.Mode.LEADER || mode == ServerView.Mode.STANDALONE;
    }

    /**
     * Returns whether this leader rejects clients because of {@code leaderServes=no}. It always accepts them if it is
     * the only member.
     */
    boolean refusesClients() {
        return mode == ServerView.Mode.LEADER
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
}
