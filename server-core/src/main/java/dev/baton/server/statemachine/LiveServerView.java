package dev.baton.server.statemachine;

import dev.baton.data.AclId;
import dev.baton.server.auth.AccessControl;
import dev.baton.server.auth.Authenticator;
import dev.baton.server.auth.Identities;
import dev.baton.server.auth.IpAddress;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.prepare.EnsembleView;
import dev.baton.server.session.SessionTracker;
import dev.baton.server.tree.DataTree;
import dev.baton.server.watch.WatchManager;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Computes the results of {@link ServerView} from the parts of a server. */
final class LiveServerView implements ServerView {
    private static final int DIGESTS_MAX = 1_024;
    private static final int DIGEST_INTERVAL_MASK = 127;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final TurnContext turn;
    private final DataTree tree;
    private final ClientConnections connections;
    private final SessionTracker<ClientConnection> sessions;
    private final SessionExpirer expirer;
    private final Consensus consensus;
    private final WatchManager watches;
    private final SnapshotScheduler snapshots;
    private final ServerCounters counters;
    private final WriteStages stages;
    private final Authenticator authenticator;
    private final AccessControl access;
    private final ArrayDeque<ZxidDigest> digests = new ArrayDeque<>();

    LiveServerView(
            TurnContext turn,
            DataTree tree,
            ClientConnections connections,
            SessionTracker<ClientConnection> sessions,
            SessionExpirer expirer,
            Consensus consensus,
            WatchManager watches,
            SnapshotScheduler snapshots,
            ServerCounters counters,
            WriteStages stages,
            Authenticator authenticator,
            AccessControl access) {
        this.turn = turn;
        this.tree = tree;
        this.connections = connections;
        this.sessions = sessions;
        this.expirer = expirer;
        this.consensus = consensus;
        this.watches = watches;
        this.snapshots = snapshots;
        this.counters = counters;
        this.stages = stages;
        this.authenticator = authenticator;
        this.access = access;
    }

    /** Records the digest of every 128th state. */
    void applied(long zxid) {
        if ((zxid & DIGEST_INTERVAL_MASK) == 0) {
            if (digests.size() == DIGESTS_MAX) {
                digests.remove();
            }
            digests.add(new ZxidDigest(zxid, tree.digest()));
        }
    }

    @Override
    public ServerStats serverStats() {
        return new ServerStats(
                tree.lastZxid(),
                turn.uptimeMillis(),
                tree.nodeCount(),
                tree.ephemeralCount(),
                tree.dataSizeBytes(),
                watches.count(),
                connections.count(),
                sessions.count(),
                sessions.localCount(),
                connections.inFlightCount(),
                counters.receivedCount,
                counters.sentCount,
                counters.latency.view(),
                counters.view(),
                counters.proposalSizes.view(),
                counters.replySizes.view());
    }

    @Override
    public EnsembleStats ensemble() {
        return consensus.stats();
    }

    @Override
    public @Nullable EnsembleConfig ensembleConfig() {
        EnsembleView ensemble = consensus.ensemble();
        return ensemble == null ? null : ensemble.ensembleConfig();
    }

    @Override
    public @Nullable OperatorTree tree(IpAddress address, List<AclId> proved, String scheme, byte[] proof) {
        Identities who = authenticator.initial(address, proved);
        if (!scheme.isEmpty()) {
            who = authenticator.authenticate(who, scheme, proof);
        }
        return who == null ? null : new OperatorTree(tree, access, who);
    }

    @Override
    public MemberStats member() {
        return consensus.memberStats();
    }

    @Override
    public List<MemberStatus> members() {
        return consensus.members();
    }

    @Override
    public @Nullable String moveRefusal(long member) {
        return consensus.moveRefusal(member);
    }

    @Override
    public long bestFollower() {
        return consensus.bestFollower();
    }

    @Override
    public Summaries summaries() {
        return counters.summaries();
    }

    @Override
    public StageTimes writeStages() {
        return stages.times();
    }

    @Override
    public List<ConnectionStats> connections() {
        List<ConnectionStats> all = new ArrayList<>(connections.count());
        for (ClientConnection connection : connections.all()) {
            all.add(new ConnectionStats(
                    connection.channel,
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
                    connection.lastLatencyNanos / NANOS_PER_MILLI,
                    connection.latency.view()));
        }
        return all;
    }

    @Override
    public List<ExpiryBucket> sessions() {
        return expirer.buckets();
    }

    @Override
    public List<SessionEphemerals> ephemerals() {
        List<SessionEphemerals> all = new ArrayList<>();
        for (long owner : new TreeSet<>(tree.ephemeralOwners())) {
            List<String> paths = new ArrayList<>(tree.ephemeralsOf(owner));
            paths.sort(null);
            all.add(new SessionEphemerals(owner, paths));
        }
        return all;
    }

    @Override
    public WatchSummary watchSummary() {
        WatchManager.Extent extent = watches.dataExtent();
        return new WatchSummary(extent.watcherCount(), extent.pathCount(), watches.dataCount());
    }

    @Override
    public List<PathWatchers> watchesByPath() {
        List<PathWatchers> all = new ArrayList<>();
        watches.sessionsByPath().forEach((path, ids) -> all.add(new PathWatchers(path, List.copyOf(ids))));
        return all;
    }

    @Override
    public List<SessionWatches> watchesBySession() {
        Map<Long, List<String>> bySession = new TreeMap<>();
        watches.sessionsByPath().forEach((path, ids) -> {
            for (long id : ids) {
                bySession.computeIfAbsent(id, key -> new ArrayList<>()).add(path);
            }
        });
        List<SessionWatches> all = new ArrayList<>(bySession.size());
        bySession.forEach((id, paths) -> all.add(new SessionWatches(id, paths)));
        return all;
    }

    @Override
    public ZxidDigest digest() {
        return new ZxidDigest(tree.lastZxid(), tree.digest());
    }

    @Override
    public List<ZxidDigest> digests() {
        return List.copyOf(digests);
    }

    @Override
    public @Nullable Long lastSnapshotZxid() {
        return snapshots.lastZxid();
    }

    @Override
    public void resetServerStats() {
        counters.resetServerStats();
        consensus.resetDurations();
    }

    @Override
    public void resetConnectionStats() {
        for (ClientConnection connection : connections.all()) {
            connection.receivedCount = 0;
            connection.sentCount = 0;
            connection.latency.reset();
        }
    }
}
