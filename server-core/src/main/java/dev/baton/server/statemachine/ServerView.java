package dev.baton.server.statemachine;

import dev.baton.data.AclId;
import dev.baton.data.WatchEventType;
import dev.baton.server.auth.Identities;
import dev.baton.server.auth.IpAddress;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.health.Condition;
import dev.baton.server.health.Limit;
import dev.baton.server.health.MemberHealth;
import dev.baton.server.health.Presence;
import dev.baton.server.health.Verdict;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.session.Session;
import dev.baton.server.tree.DataTree;
import dev.baton.server.watch.WatchManager;
import dev.baton.server.zab.LearnerStatus;
import dev.baton.server.zab.Wait;
import dev.baton.server.zab.ZabMachine;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.ZabStatus;
import dev.baton.server.zab.election.PeerState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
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
    /**
     * The latency of requests, from arrival to reply, since the last reset.
     *
     * @param minMillis the minimum, or 0 if there were no requests
     * @param avgMillis the mean
     * @param maxMillis the maximum
     */
    public record Latency(long minMillis, double avgMillis, long maxMillis) {}

    /**
     * Server-wide statistics.
     *
     * @param sessionCount the number of sessions that this server tracks; on a learner, only those of its own clients
     * @param localSessionCount how many of these are local sessions
     * @param outstandingCount the number of unanswered requests
     * @param approximateDataBytes the total size of all paths and data
     * @param proposalBytes the proposal sizes
     * @param replyBytes the reply sizes since the last reset
     */
    public record ServerStats(
            long lastZxid,
            long uptimeMillis,
            int nodeCount,
            int ephemeralCount,
            long approximateDataBytes,
            int watchCount,
            int connectionCount,
            int sessionCount,
            int localSessionCount,
            int outstandingCount,
            long receivedCount,
            long sentCount,
            Latency latency,
            Counters counters,
            Sizes proposalBytes,
            Sizes replyBytes) {}

    /**
     * A summary of durations in milliseconds since the last reset. All values are 0 if there were none.
     *
     * @param p50 the median
     */
    public record Summary(long count, long sum, long min, long max, long p50, long p90, long p95, long p99, long p999) {
        public static final Summary NONE = new Summary(0, 0, 0, 0, 0, 0, 0, 0, 0);

        /** Returns the summary of a single value. */
        public static Summary of(long value) {
            return new Summary(1, value, value, value, value, value, value, value, value);
        }

        public double avg() {
            return count == 0 ? 0 : (double) sum / count;
        }
    }

    /**
     * Summaries of request and snapshot durations.
     *
     * @param read the time from the arrival of a read to its reply
     * @param update the time from the arrival of a write to its reply, for clients of this server
     * @param propagation the time from when a transaction is proposed until this server applies it, by the two servers'
     *     wall clocks
     * @param commitPropagation like {@code propagation}, but recorded only on a learner
     * @param quorumAck the time from when this leader proposes a transaction until it commits
     * @param snapshot the time from the start of a snapshot until it is published
     * @param watchers the number of watchers notified per event, by event type
     */
    public record Summaries(
            Summary read,
            Summary update,
            Summary propagation,
            Summary commitPropagation,
            Summary quorumAck,
            Summary snapshot,
            Map<WatchEventType, Summary> watchers) {}

    /**
     * The time that writes from this server's clients have spent in each stage since startup, in microseconds. The
     * stages add up to the time from the arrival of a write to its reply.
     *
     * @param queue the time until the write was proposed or forwarded to the leader
     * @param leader the further time until the transaction was in this member's log; about 0 on the leader
     * @param log the further time until it was on this member's disk
     * @param quorum the further time until a quorum had it and this member applied it
     */
    public record StageTimes(Summary queue, Summary leader, Summary log, Summary quorum) {}

    /**
     * Statistics about this member's part in the ensemble. Totals are counted since startup.
     *
     * @param voterCount the voters in the active configuration
     * @param syncedNonVoterCount the learners served by this leader that are neither voters nor observers
     * @param syncedObserverCount the observers that this member serves
     * @param pendingSyncCount the client syncs waiting for confirmation by a quorum
     * @param leadingMillis how long this member has been the leader, or 0
     * @param lookingCount how many times this member has started looking for a leader
     * @param snapshotSyncCount the learners that this member has synchronized with a snapshot
     * @param logSyncCount the learners that this member has synchronized from the log
     * @param times how long the steps of the protocol took
     */
    public record MemberStats(
            int voterCount,
            int syncedNonVoterCount,
            int syncedObserverCount,
            int pendingSyncCount,
            long leadingMillis,
            long lookingCount,
            long snapshotSyncCount,
            long logSyncCount,
            long proposalReceivedCount,
            long commitReceivedCount,
            MemberTimes times) {
        /** The statistics of a standalone server. */
        static final MemberStats NONE = new MemberStats(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, MemberTimes.NONE);
    }

    /**
     * The durations of the protocol steps on a member.
     *
     * @param election the time from starting to look for a leader until leading or following
     * @param unavailable the time without a leader that serves a quorum
     * @param leaderUnavailable like {@code unavailable}, but recorded only if this member became the leader
     * @param followerSync the time from receiving the leader's epoch until this follower has caught up
     * @param observerSync like {@code followerSync}, for an observer
     * @param proposal the time from when a transaction is proposed until it reaches this follower, by the two members'
     *     wall clocks
     * @param acks on the leader, the time from a proposal to its acknowledgment, by voter ID
     */
    public record MemberTimes(
            Summary election,
            Summary unavailable,
            Summary leaderUnavailable,
            Summary followerSync,
            Summary observerSync,
            Summary proposal,
            SortedMap<Long, Summary> acks) {
        static final MemberTimes NONE = new MemberTimes(
                Summary.NONE,
                Summary.NONE,
                Summary.NONE,
                Summary.NONE,
                Summary.NONE,
                Summary.NONE,
                Collections.emptySortedMap());
    }

    /**
     * The state of another member, as this member sees it.
     *
     * @param address the member's host and quorum port
     * @param conditions what the member reports about itself, or null if that is unknown
     * @param problem a short reason why the member is not known to be available, or null if it is
     * @param sinceMillis how long it has been in this state
     * @param lagCount the number of transactions that the member has not acknowledged, or {@link #NO_LAG}
     * @param lagMillis how long an acknowledgment has been outstanding, or {@link #NO_LAG}
     * @param lastProblem the most recent problem since startup, even if resolved, or null if there was none
     */
    public record MemberStatus(
            long id,
            String address,
            boolean voter,
            Presence presence,
            @Nullable Set<Condition> conditions,
            @Nullable String problem,
            long sinceMillis,
            long lagCount,
            long lagMillis,
            @Nullable String lastProblem) {
        /** Indicates that a member's lag is unknown, because it is not a learner of this member. */
        public static final long NO_LAG = -1;

        /** Returns whether the member is reachable, or null if that is unknown. */
        public @Nullable Boolean reachable() {
            return presence == Presence.UNKNOWN ? null : Boolean.valueOf(presence != Presence.MISSING);
        }

        MemberHealth health() {
            return new MemberHealth(id, Long.toString(id), voter, presence, conditions, problem);
        }
    }

    /**
     * Totals since startup, which are never reset.
     *
     * @param listHitCount the long child lists that were sent from the cache
     * @param listMissCount the long child lists that had to be encoded
     * @param connectionCount the accepted connections
     * @param sessionRequestCount the connections that requested a session
     * @param resumeRequestCount how many of these asked to resume an existing session
     * @param revalidationCount the sessions that learners asked this leader to resume
     * @param notServedCount the connections that requested a session while the server was not serving
     * @param replyBytes the total size of all replies, excluding their length prefixes
     * @param watchEventBytes the total size of all watch events, excluding their length prefixes
     * @param ensembleNamedCount the auth packets that named this ensemble
     * @param ensembleRefusedCount the auth packets that named another ensemble
     * @param ensembleUncheckedCount the {@code ensemble} auth packets that were not checked, because either the server
     *     or the packet had no ensemble name
     */
    public record Counters(
            long readCount,
            long writeCount,
            long failedWriteCount,
            long proposalCount,
            long commitCount,
            long watchEventCount,
            long authFailedCount,
            long expiredSessionCount,
            long reapedCount,
            long listHitCount,
            long listMissCount,
            long snapshotCount,
            long connectionCount,
            long outboundOverflowCount,
            long digestMismatchCount,
            long sessionRequestCount,
            long resumeRequestCount,
            long revalidationCount,
            long notServedCount,
            long replyBytes,
            long watchEventBytes,
            long ensembleNamedCount,
            long ensembleRefusedCount,
            long ensembleUncheckedCount) {}

    /** The latest, minimum and maximum of a series of sizes in bytes. All are -1 until the first size is recorded. */
    public record Sizes(long last, long min, long max) {}

    /**
     * The use of a limit. Most values are as old as the last {@linkplain Trends sample}.
     *
     * @param max the limit, or 0 if there is none or if only its refusals are known
     * @param refusalCount the requests and connections that the limit has refused since startup
     */
    public record LimitUsage(Limit limit, long used, long max, long refusalCount) {}

    /** The role of a server. */
    public enum Mode {
        STANDALONE,
        LEADER,
        FOLLOWER,
        OBSERVER,
        /** There is no leader, and the server serves reads to clients that accept read-only mode. */
        READ_ONLY,
        /** The server is looking for a leader or synchronizing with it. */
        NOT_SERVING;

        /** Returns the name that monitoring tools expect, for example {@code read-only}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * The server's state in its ensemble.
     *
     * @param phase the protocol phase that this member is in
     * @param leader the leader's server ID, which may be this server's, or negative if there is none
     * @param epoch the epoch of its history
     * @param followerCount the number of voters connected to this leader
     * @param syncedFollowerCount how many of them are serving clients
     * @param observerCount the number of other members connected to this leader
     * @param committedZxid the last zxid that this server knows to be committed
     * @param quorum whether this leader serves a quorum, or the disk of this standalone server responds; true in any
     *     other role
     * @param waiting what this member is waiting for in order to protect data, or null if it is not waiting
     *     deliberately
     */
    public record EnsembleStats(
            Mode mode,
            ZabPhase phase,
            long leader,
            long epoch,
            int followerCount,
            int syncedFollowerCount,
            int observerCount,
            long committedZxid,
            boolean quorum,
            @Nullable Wait waiting) {
        /** Returns whether clients can read and write through this server now. */
        public boolean isReady() {
            return quorum && mode != Mode.NOT_SERVING && mode != Mode.READ_ONLY;
        }
    }

    /**
     * The statistics of one connection.
     *
     * @param lastOperation the abbreviated name of the last operation answered, or "NA"
     * @param sessionId the session ID, or 0 before the handshake
     */
    public record ConnectionStats(
            ClientChannel channel,
            int queuedCount,
            long receivedCount,
            long sentCount,
            long sessionId,
            String lastOperation,
            long establishedMillis,
            int timeoutMillis,
            int lastXid,
            long lastZxid,
            long lastResponseMillis,
            long lastLatencyMillis,
            Latency latency) {}

    /** The sessions that expire at the same time if their clients stay silent. Sorted by session ID. */
    public record ExpiryBucket(long expiresAtMillis, List<Long> sessionIds) {}

    /** The ephemeral znodes of a session, sorted. */
    public record SessionEphemerals(long sessionId, List<String> paths) {}

    /** The number of data watches, including persistent ones, as {@code wchs} counts them. */
    public record WatchSummary(int connectionCount, int pathCount, int watchCount) {}

    /** The sessions that watch a path, sorted. */
    public record PathWatchers(String path, List<Long> sessionIds) {}

    /** The paths that a session watches, sorted. */
    public record SessionWatches(long sessionId, List<String> paths) {}

    /** The digest of the tree at a zxid. */
    public record ZxidDigest(long zxid, long digest) {}

    private final ServerContext context;
    private final ClientService service;
    private final MemberMonitor monitor;
    private final Trends trends;
    private final ZabMachine zab;
    private final DataTree tree;
    private final ServerCounters counters;

    ServerView(ServerContext context, ClientService service, MemberMonitor monitor, Trends trends) {
        this.context = context;
        this.service = service;
        this.monitor = monitor;
        this.trends = trends;
        this.zab = context.zab;
        this.tree = context.tree;
        this.counters = context.counters;
    }

    public ServerStats serverStats() {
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
                counters.receivedCount,
                counters.sentCount,
                counters.latency.view(),
                counters.view(),
                counters.proposalSizes.view(),
                counters.replySizes.view());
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
        return context.mode != Mode.LEADER || context.isQuorumSynced(QuorumVerifier.of(zab.ensembleConfig()));
    }

    /** Returns whether this member has found its leader and is still catching up. */
    public boolean isCatchingUp() {
        return context.isCatchingUp();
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
        return who == null ? null : new OperatorTree(tree, service.access, who);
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
        return context.isStandalone() ? MemberStats.NONE : context.memberCounters.view(zab, context.nowNanos);
    }

    /** Returns the other members of the ensemble, ordered by server ID. A standalone server has none. */
    public List<MemberStatus> members() {
        return monitor.view();
    }

    /** Returns the health of the ensemble, as far as this member can tell. */
    public Verdict verdict() {
        return monitor.verdict();
    }

    /** Returns the conditions that this member reports about itself. */
    public Set<Condition> conditions() {
        return monitor.conditions();
    }

    /** Returns the use of each limit. */
    public List<LimitUsage> limits() {
        return context.usage.view();
    }

    /**
     * Describes the connections to other members that keep failing, with their addresses, as a clause that follows this
     * member's name. Returns null if there are none.
     */
    public @Nullable String networkProblem() {
        return monitor.networkProblem();
    }

    /** Returns the number of sessions in the whole ensemble, without local ones. It is the same on every member. */
    public int globalSessionCount() {
        return tree.sessions().size();
    }

    /** Returns the recent metrics and state changes of all members. */
    public Trends trends() {
        return trends;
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
        return service.stages.times();
    }

    /** Returns all connections in the order in which they were opened. Takes linear time. */
    public List<ConnectionStats> connections() {
        List<ConnectionStats> all = new ArrayList<>(context.connections.count());
        for (ClientConnection connection : context.connections.all()) {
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
        return List.copyOf(counters.digests);
    }

    /** Resets the latency and packet counters of the server, and all summaries. */
    public void resetServerStats() {
        counters.resetServerStats();
        context.memberCounters.resetDurations();
        context.disks.resetSyncs();
        context.usage.resetRefusals();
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
