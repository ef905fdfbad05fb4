package dev.baton.server.statemachine;

import dev.baton.data.AclId;
import dev.baton.server.auth.Identities;
import dev.baton.server.auth.IpAddress;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.health.Condition;
import dev.baton.server.health.Verdict;
import dev.baton.server.monitoring.MemberMonitor;
import dev.baton.server.monitoring.OpAbbreviations;
import dev.baton.server.monitoring.ServerCounters;
import dev.baton.server.monitoring.ServerMonitor;
import dev.baton.server.monitoring.Trends;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.session.Session;
import dev.baton.server.stats.ConnectionStats;
import dev.baton.server.stats.EnsembleStats;
import dev.baton.server.stats.ExpiryBucket;
import dev.baton.server.stats.LimitUsage;
import dev.baton.server.stats.MemberStats;
import dev.baton.server.stats.MemberStatus;
import dev.baton.server.stats.PathWatchers;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.stats.ServerStats;
import dev.baton.server.stats.SessionEphemerals;
import dev.baton.server.stats.SessionWatches;
import dev.baton.server.stats.StageTimes;
import dev.baton.server.stats.Summaries;
import dev.baton.server.stats.WatchSummary;
import dev.baton.server.stats.ZxidDigest;
import dev.baton.server.tree.DataTree;
import dev.baton.server.watch.WatchManager;
import dev.baton.server.zab.LearnerStatus;
import dev.baton.server.zab.ZabMachine;
import dev.baton.server.zab.ZabStatus;
import dev.baton.server.zab.election.PeerState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The statistics that an operator can query and reset. Each query is computed from the server's current state, and must
 * be called on the server thread, either during or between turns. Queries that take linear time say so.
 */
public final class ServerView {
    private final ServerContext context;
    private final ClientService service;
    private final ServerMonitor monitor;
    private final ZabMachine zab;
    private final DataTree tree;
    private final ServerCounters counters;

    ServerView(ServerContext context, ClientService service) {
        this.context = context;
        this.service = service;
        this.monitor = context.monitor;
        this.zab = context.zab;
        this.tree = context.tree;
        this.counters = context.counters;
    }

    public ServerStats serverStats() {
        ServerCounters.Traffic traffic = counters.traffic();
        return new ServerStats(
                tree.lastZxid(),
                context.uptimeMillis(),
                tree.nodeCount(),
                tree.ephemeralCount(),
                tree.dataSizeBytes(),
                service.watches.count(),
                context.connections.count(),
                context.sessions.count(),
                context.sessions.localCount(),
                context.connections.inFlightCount(),
                traffic.receivedCount(),
                traffic.sentCount(),
                traffic.latency(),
                counters.totals(),
                traffic.proposalBytes(),
                traffic.replyBytes());
    }

    public EnsembleStats ensemble() {
        ZabStatus status = zab.status();
        Predicate<LearnerStatus> votes =
                learner -> !learner.observer() && zab.ensembleConfig().isVoter(learner.id());
        return new EnsembleStats(
                context.mode,
                context.role.phase(),
                context.isStandalone() ? context.self() : context.role.leader(),
                status.currentEpoch(),
                status.countLearners(votes),
                status.countLearners(votes.and(LearnerStatus::serving)),
                context.role.role() == PeerState.LEADING ? status.countLearners(votes.negate()) : 0,
                status.committedZxid(),
                hasQuorum(),
                status.waiting());
    }

    private boolean hasQuorum() {
        if (context.isStandalone()) {
            // A standalone server's own disk is its quorum. Unlike an ensemble member, it keeps its role when the disk
            // hangs.
            return !context.isDiskHung();
        }
        return context.mode != ServerMode.LEADER || context.isQuorumSynced(QuorumVerifier.of(zab.ensembleConfig()));
    }

    /** Returns whether this member has found its leader and is still catching up. */
    public boolean isCatchingUp() {
        return monitor.members.isCatchingUp();
    }

    /** Returns the active configuration, or null for a standalone server. */
    public @Nullable EnsembleConfig ensembleConfig() {
        return context.isStandalone() ? null : zab.ensembleConfig();
    }

    /**
     * Returns a view of the data tree for an operator.
     *
     * @param proved the identities authenticated by the operator's certificate
     * @param scheme a scheme that clients can use in an auth packet, for example {@code digest}; empty for an operator
     *     without credentials
     * @param proof the credentials, as in an auth packet, for example {@code user:password}
     * @return null if the scheme does not exist or the credentials are invalid
     */
    public @Nullable OperatorTree tree(IpAddress address, List<AclId> proved, String scheme, byte[] proof) {
        Identities who = service.authenticator.initial(address, proved);
        if (!scheme.isEmpty()) {
            who = service.authenticator.authenticate(who, scheme, proof);
        }
        return who == null
                ? null
                : new OperatorTree(
                        tree, service.access, who, context.config.features().protectRoot());
    }

    /**
     * Returns the schemes that a client must authenticate with (any one suffices) before sending requests, or an empty
     * list if authentication is optional.
     */
    public List<String> requiredSchemes() {
        return context.config.auth().requiredSchemes().stream().sorted().toList();
    }

    /** Returns the statistics of an ensemble member, which are all 0 for a standalone server. */
    public MemberStats member() {
        return context.isStandalone() ? MemberStats.NONE : monitor.memberStats();
    }

    /** Returns the other members of the ensemble, ordered by server ID. A standalone server has none. */
    public List<MemberStatus> members() {
        return monitor.members.view();
    }

    /** Returns the health of the ensemble, as far as this member can tell. */
    public Verdict verdict() {
        return monitor.members.verdict();
    }

    /** Returns the conditions that this member reports about itself. */
    public Set<Condition> conditions() {
        return monitor.members.conditions();
    }

    /** Returns the use of each limit. */
    public List<LimitUsage> limits() {
        return context.usage.view();
    }

    /** See {@link MemberMonitor#networkProblem}. */
    public @Nullable String networkProblem() {
        return monitor.members.networkProblem();
    }

    /** Returns the number of sessions in the whole ensemble, without local ones. It is the same on every member. */
    public int globalSessionCount() {
        return tree.sessions().size();
    }

    /** Returns the recent metrics and state changes of all members. */
    public Trends trends() {
        return monitor.trends;
    }

    /** Returns whether this member leads and refuses clients because of {@code leaderServes=no}. */
    public boolean refusesClients() {
        return context.refusesClients();
    }

    /** Returns why this server cannot transfer leadership to another member now, or null if it can. */
    public @Nullable String moveRefusal(long member) {
        return zab.moveRefusal(member);
    }

    /** Returns the follower that can take over as leader with the least delay, or -1 if there is none. */
    public long bestFollower() {
        return zab.bestFollower();
    }

    /** Returns whether this member has a quorum connection to a peer that accepts relayed admin commands. */
    public boolean relaysAdminCommands(long peer) {
        return zab.status().sidePeers().contains(peer);
    }

    /** Returns whether the connection to a peer that {@link #relaysAdminCommands} is congested. */
    public boolean isCongested(long peer) {
        return !zab.hasRoomForSideMessage(peer);
    }

    /** Returns the member from which this one receives transactions, or -1 if there is none. */
    public long master() {
        return zab.master();
    }

    /** Returns whether a session is a local session of this member, which the leader does not know. */
    public boolean isLocalSession(long sessionId) {
        Session<ClientConnection> session = context.sessions.find(sessionId);
        return session != null && session.local();
    }

    public Summaries summaries() {
        return counters.summaries();
    }

    public StageTimes writeStages() {
        return monitor.stages.times();
    }

    /** Returns all connections in the order in which they were opened. Takes linear time. */
    public List<ConnectionStats> connections() {
        List<ConnectionStats> all = new ArrayList<>(context.connections.count());
        for (ClientConnection connection : context.connections.all()) {
            all.add(new ConnectionStats(
                    connection.channel.peer(),
                    connection.channel.isEncrypted(),
                    connection.queue.size(),
                    connection.receivedCount,
                    connection.sentCount,
                    connection.sessionId(),
                    OpAbbreviations.of(connection.lastOp),
                    connection.establishedMillis,
                    connection.session == null ? 0 : connection.session.timeoutMillis(),
                    connection.lastXid,
                    connection.lastZxid,
                    connection.lastResponseMillis,
                    TimeUnit.NANOSECONDS.toMillis(connection.lastLatencyNanos),
                    connection.latency.view()));
        }
        return all;
    }

    /** Returns all sessions by expiry time, earliest first. Takes time proportional to their number. */
    public List<ExpiryBucket> sessions() {
        return service.expirer.buckets();
    }

    /** Returns the IDs of the sessions that only other members track, sorted. Takes linear time. */
    public List<Long> sessionsElsewhere() {
        List<Long> ids = new ArrayList<>();
        tree.sessions().forEach((id, timeoutMillis) -> {
            if (context.sessions.find(id) == null) {
                ids.add(id);
            }
        });
        ids.sort(null);
        return ids;
    }

    /** Returns the ephemeral znodes, sorted by session. Takes time proportional to their number. */
    public List<SessionEphemerals> ephemerals() {
        List<SessionEphemerals> all = new ArrayList<>();
        for (long owner : new TreeSet<>(tree.ephemeralOwners())) {
            List<String> paths = new ArrayList<>(tree.ephemeralsOf(owner));
            paths.sort(null);
            all.add(new SessionEphemerals(owner, paths));
        }
        return all;
    }

    public WatchSummary watchSummary() {
        WatchManager.Extent extent = service.watches.dataExtent();
        return new WatchSummary(extent.watcherCount(), extent.pathCount(), service.watches.dataCount());
    }

    /** Returns the watches, sorted by path. Takes time proportional to their number. */
    public List<PathWatchers> watchesByPath() {
        List<PathWatchers> all = new ArrayList<>();
        service.watches.sessionsByPath().forEach((path, ids) -> all.add(new PathWatchers(path, List.copyOf(ids))));
        return all;
    }

    /** Returns the watches, sorted by session. Takes time proportional to their number. */
    public List<SessionWatches> watchesBySession() {
        Map<Long, List<String>> bySession = new TreeMap<>();
        service.watches.sessionsByPath().forEach((path, ids) -> {
            for (long id : ids) {
                bySession.computeIfAbsent(id, key -> new ArrayList<>()).add(path);
            }
        });
        List<SessionWatches> all = new ArrayList<>(bySession.size());
        bySession.forEach((id, paths) -> all.add(new SessionWatches(id, paths)));
        return all;
    }

    /** Returns the total path length of all ephemeral znodes. Takes time proportional to the number of their owners. */
    public long ephemeralPathBytes() {
        return tree.ephemeralOwners().stream()
                .mapToLong(tree::ephemeralPathBytesOf)
                .sum();
    }

    /** Estimates the size of a list of all watches. Takes time proportional to the number of connections. */
    public long watchBytes() {
        return context.connections.all().stream()
                .mapToLong(ClientConnection::watchBytes)
                .sum();
    }

    /** Returns the digest of the current tree. */
    public ZxidDigest digest() {
        return new ZxidDigest(tree.lastZxid(), tree.digest());
    }

    /**
     * Describes how this member's data differs from that of other members, and how to fix it. Returns null if no
     * difference is known.
     */
    public @Nullable String dataProblem() {
        return context.digests.problem();
    }

    /** Returns the digests of past states, at most 1024, oldest first. */
    public List<ZxidDigest> digests() {
        return counters.digests();
    }

    /** Resets the latency and packet counters of the server, and all summaries. */
    public void resetServerStats() {
        monitor.resetStats();
    }

    /** Resets the latency and packet counters of all connections. */
    public void resetConnectionStats() {
        for (ClientConnection connection : context.connections.all()) {
            connection.receivedCount = 0;
            connection.sentCount = 0;
            connection.latency.reset();
        }
    }
}
