package dev.baton.server.monitoring;

import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.health.Condition;
import dev.baton.server.health.MemberHealth;
import dev.baton.server.health.Presence;
import dev.baton.server.health.Verdict;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.stats.MemberStatus;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.zab.LearnerStatus;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.RoleChange;
import dev.baton.server.zab.Severity;
import dev.baton.server.zab.TransitionReason;
import dev.baton.server.zab.Wait;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.wire.SideMessage;
import dev.baton.server.zab.wire.SideMessage.StateChange.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the state of all members for operators. A leader reports each member that it starts or stops serving. A
 * learner reports when its leader is silent or lost. A member without a leader reports which members it can reach, once
 * a minute.
 *
 * <p>Only the leader hears from every member, so it shares what it knows through the {@link HealthExchange}, and the
 * learners repeat that for as long as they hear from it. Without such evidence, the state of a member is unknown.
 */
public final class MemberMonitor {
    private static final String CONNECTION_CLOSED = "connection closed";
    private static final String NO_ANSWER = "no answer";
    private static final String SYNCHRONIZING = "synchronizing";
    private static final long NEVER = Long.MAX_VALUE;
    private static final long REPORT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** How long a member may be missing before it is reported. An election takes less time than this. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long a starting member waits before it reports a missing quorum, since the others may still be starting. */
    private static final long START_GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The time within which members that can reach each other are expected to elect a leader. */
    private static final long ELECTION_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /**
     * How long a leader waits before it reports a member that it has never heard from, since that member is probably
     * still starting.
     */
    private static final long JOIN_GRACE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The time within which a new leader and its learners are expected to hear from each other on the quorum port. */
    private static final long CONNECT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** While there is no leader, how long after its last message a member is still considered reachable. */
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * How long a member may be silent during an election before it counts as down. Votes are resent at least once a
     * minute, so this allows for two missed ones.
     */
    private static final long VOTE_SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(130);

    /**
     * The minimum interval between the health checks that a learner runs when it is pinged. It is needed because client
     * syncs cause extra pings.
     */
    private static final long SHARE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** How long a duplicate server ID counts as a problem after its last sign. Servers redial about once a second. */
    private static final long DUPLICATE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The state of a member, and the reason if it is not known to be available. */
    private record Evidence(
            Presence presence,
            @Nullable Set<Condition> conditions,
            @Nullable String problem) {
        static Evidence missing(String reason) {
            return new Evidence(Presence.MISSING, null, reason);
        }

        static Evidence unknown(String reason) {
            return new Evidence(Presence.UNKNOWN, null, reason);
        }

        long encode() {
            return new HealthExchange.State(presence, conditions).encode();
        }
    }

    /** The state of another member, as this member sees it. */
    private static final class Peer {
        private boolean connected;
        private boolean heard;
        private boolean served;
        private boolean lost;
        private long changedNanos;
        private String failure = NO_ANSWER;
        private @Nullable String lastProblem;

        /** Whether the last attempt to open the election connection failed. */
        private boolean refused;

        /** Why the member's quorum port was not reached when it was last elected, or null. Also set for this member. */
        private @Nullable String quorumFailure;

        /** Whether the member's last message to this leader was a vote, so it is running but does not follow. */
        private boolean voting;

        /** Whether this leader has reported that the member is joining. */
        private boolean joining;

        /** When the last message from the member arrived, or {@link #NEVER}. */
        private long heardNanos = NEVER;

        /** When this leader first saw the member in the configuration, or {@link #NEVER}. */
        private long listedNanos = NEVER;

        /** The member's presence at the last check, and when that presence began. */
        private Presence presence = Presence.UNKNOWN;

        private long presenceNanos;

        void markLost(long nowNanos) {
            lost = true;
            changedNanos = nowNanos;
        }

        void clearLost(long nowNanos) {
            lost = false;
            changedNanos = nowNanos;
        }
    }

    private final long self;
    private final boolean standalone;
    private final boolean reconfig;
    private final boolean readOnlyMode;
    private final MonitoredServer server;
    private final Trends trends;
    private final DiskHealth disks;
    private final LimitTracker limits;
    private final HealthExchange exchange;
    private final SortedMap<Long, Peer> peers = new TreeMap<>();
    private RoleChange role = RoleChange.START;
    private boolean hasServed;

    /** The {@linkplain MonitoredServer#master master} in the current role. */
    private long master = RoleChange.NO_LEADER;

    /** When this member last started or stopped serving clients. */
    private long sinceNanos;

    /** When this member's role or phase last changed. */
    private long roleNanos;

    /** Whether a leader has been elected, but nothing has arrived on a quorum connection yet. */
    private boolean connecting;

    private long certificateRenewalMillis = NEVER;
    private long certificateExpiryMillis = NEVER;
    private boolean certificateRejected;
    private long nextReportNanos;
    private long nextShareNanos = Long.MIN_VALUE;
    private String duplicateProblem = "";
    private long duplicateUntilNanos = Long.MIN_VALUE;
    private long nextDuplicateReportNanos = Long.MIN_VALUE;

    /**
     * @param reconfig whether transactions change the member list, instead of the members' files
     * @param readOnlyMode whether the server serves reads while it has no leader
     */
    MemberMonitor(
            MonitoredServer server,
            Trends trends,
            DiskHealth disks,
            LimitTracker limits,
            boolean reconfig,
            boolean readOnlyMode) {
        this.server = server;
        this.trends = trends;
        this.disks = disks;
        this.limits = limits;
        this.reconfig = reconfig;
        this.readOnlyMode = readOnlyMode;
        this.self = server.zabConfig().self();
        this.standalone = server.zabConfig().isStandalone();
        this.exchange = new HealthExchange(server);
    }

    void start() {
        sinceNanos = server.nowNanos();
        nextReportNanos = sinceNanos;
    }

    private Peer peer(long member) {
        return peers.computeIfAbsent(member, id -> new Peer());
    }

    private boolean isServing() {
        return role.phase() == ZabPhase.BROADCAST;
    }

    private boolean isLeading() {
        return isServing() && role.role() == PeerState.LEADING;
    }

    private boolean isLearning() {
        return isServing() && role.role() != PeerState.LEADING;
    }

    // ---- events ----

    /** Records this member's new role. */
    void roleChanged(RoleChange next) {
        boolean leaderLeft = isLearning()
                && next.role() == PeerState.LOOKING
                && next.reason() != TransitionReason.RECONFIGURED
                && next.reason() != TransitionReason.STORAGE_FAILED
                && next.reason() != TransitionReason.STORAGE_BEHIND;
        if (leaderLeft && !peer(master).lost) {
            markLost(master, textOf(next.reason()));
        }
        if (connecting && next.role() == PeerState.LOOKING && peer(master).quorumFailure == null) {
            peer(master).quorumFailure = NO_ANSWER;
        }
        boolean served = isServing();
        role = next;
        roleNanos = server.nowNanos();
        connecting = next.phase() == ZabPhase.DISCOVERY;
        exchange.clear();
        master = server.master();
        if (served != isServing()) {
            hasServed |= isServing();
            sinceNanos = server.nowNanos();
            nextReportNanos = sinceNanos;
            for (Peer peer : peers.values()) {
                peer.heard = false;
                peer.served = false;
                peer.joining = false;
                peer.voting = false;
                peer.quorumFailure = null;
                peer.presenceNanos = sinceNanos;
                peer.clearLost(sinceNanos);
            }
        }
    }

    public void onElectionConnectionOpened(long member) {
        peer(member).connected = true;
        peer(member).refused = false;
        // The member may have restarted.
        peer(member).quorumFailure = null;
    }

    public void onElectionConnectionClosed(long member) {
        peer(member).connected = false;
    }

    /** Records why an attempt to connect to a member has failed. */
    public void unreachable(long member, PeerConnectionType type, String failure) {
        Peer peer = peer(member);
        if (type == PeerConnectionType.QUORUM) {
            peer.quorumFailure = failure;
        } else {
            peer.failure = failure;
            peer.refused = !peer.connected;
        }
    }

    /** Records a sign that two servers have the same ID, which may be this member's own. */
    public void duplicated(long member, String address) {
        duplicateProblem = member == self
                ? "has the same ID, " + self + ", as another server, unless another server.N entry has its address by"
                        + " mistake. Write the number of its own entry to its myid file, and restart it"
                : "is contacted by two servers with the same ID, " + member + ", one of them at " + address
                        + ". Stop the surplus server, or correct its myid file";
        duplicateUntilNanos = server.nowNanos() + DUPLICATE_NANOS;
        if (server.nowNanos() >= nextDuplicateReportNanos) {
            nextDuplicateReportNanos = server.nowNanos() + REPORT_INTERVAL_NANOS;
            server.report(events -> events.duplicateMember(member, address));
        }
    }

    private boolean seesDuplicate() {
        return server.nowNanos() < duplicateUntilNanos;
    }

    public void certificates(long renewalMillis, long expiryMillis, boolean rejected) {
        certificateRejected = rejected;
        certificateRenewalMillis = renewalMillis;
        certificateExpiryMillis = expiryMillis;
    }

    /** Records that a message has arrived from a member: a vote on the election port, or else on the quorum port. */
    void heard(long member, boolean isVote) {
        Peer sender = peer(member);
        sender.heard = true;
        sender.heardNanos = server.nowNanos();
        sender.voting = isVote && isLeading();
        if (!isVote && !sender.refused) {
            // A later loss must not be explained by a failure that has ended.
            sender.failure = NO_ANSWER;
        }
        if (!isVote && (member == master || self == master)) {
            connecting = false;
            peer(master).quorumFailure = null;
        }
        if (isLearning() && member == master && sender.lost) {
            reportReachable(member, sender, null);
        }
    }

    /** Records a health report. The caller must call {@link #check} after draining the ZAB core's results. */
    void received(long member, SideMessage.Health report) {
        exchange.received(member, report);
    }

    /** Runs a health check when the leader pings this learner, which has no timer of its own for health reports. */
    public void pinged() {
        if (server.nowNanos() >= nextShareNanos) {
            check();
        }
    }

    /** Discards the health reports of a member whose connection has closed. */
    void forget(long member) {
        exchange.forget(member);
    }

    /** Records that the quorum connection to a member has closed. */
    public void connectionEnded(long member) {
        onDisconnect(member, CONNECTION_CLOSED);
    }

    /** Records that this member is closing its quorum connection to another member. */
    public void disconnected(long member, TransitionReason reason) {
        switch (reason) {
            case LEARNER_SILENT,
                    LEARNER_AHEAD,
                    FELL_BEHIND,
                    TOO_MANY_WRITES,
                    CONFIG_TOO_NEW,
                    SYNC_FAILED,
                    PROTOCOL_VIOLATION -> onDisconnect(member, textOf(reason));
            default -> {
                // Don't report the peer as lost: this member caused the disconnect, and reports the cause along with
                // its own role change.
            }
        }
    }

    private void onDisconnect(long member, String reason) {
        Peer peer = peer(member);
        peer.failure = reason;
        peer.voting = false;
        LearnerStatus learner = learners().get(member);
        boolean served = peer.served || learner != null && learner.serving();
        boolean expected = server.zabStatus().isLeaderMoving();
        if (isLeading() && served && !expected && !peer.lost && others().contains(member)) {
            markLost(member, reason);
        }
    }

    private static String textOf(TransitionReason reason) {
        return switch (reason) {
            case LEADER_LOST -> CONNECTION_CLOSED;
            case LEADER_SILENT, LEARNER_SILENT -> NO_ANSWER;
            default -> reason.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        };
    }

    // ---- reports ----

    /** Returns the time at which {@link #check} must next be called. */
    public long nextDeadlineNanos() {
        if (isServing() || standalone) {
            // No timer is needed here. A leader runs the check with each ping, and a learner also when the server loses
            // contact. A standalone server must not report a missing leader while it restores a snapshot.
            return NEVER;
        }
        if (hasLeader() && !connecting) {
            return NEVER;
        }
        long due = Math.max(nextReportNanos, sinceNanos + noLeaderGraceNanos(isQuorumReachable()));
        return connecting ? Math.max(due, roleNanos + CONNECT_NANOS_MAX) : due;
    }

    private long noLeaderGraceNanos(boolean quorum) {
        if (quorum) {
            return ELECTION_NANOS_MAX;
        }
        return hasServed ? GRACE_NANOS : START_GRACE_NANOS;
    }

    /** Returns whether this member has found a leader, even if it is still synchronizing. */
    private boolean hasLeader() {
        return role.role() == PeerState.FOLLOWING || role.role() == PeerState.OBSERVING;
    }

    /** Reports any changes that are due, to the operator and to the other members. */
    public void check() {
        long now = server.nowNanos();
        if (isLeading()) {
            checkLearners(now);
        } else if (isLearning() && server.isOutOfContact() && !peer(master).lost) {
            markLost(master, NO_ANSWER);
        } else if (now >= nextDeadlineNanos()) {
            reportNoLeader(now);
        }
        if (isServing() && !standalone) {
            share(now);
        }
    }

    private void checkLearners(long now) {
        SortedMap<Long, LearnerStatus> learners = learners();
        SortedSet<Long> others = others();
        peers.forEach((member, peer) -> {
            if (!others.contains(member)) {
                // Forget a removed member, so that it is treated as new if it is added again.
                peer.listedNanos = NEVER;
                peer.served = false;
                peer.lost = false;
            }
        });
        for (long member : others) {
            Peer peer = peer(member);
            peer.listedNanos = Math.min(peer.listedNanos, now);
            Evidence evidence = evidenceOf(member, learners);
            long waitedNanos = now - Math.max(sinceNanos, peer.listedNanos);
            if (evidence.presence() == Presence.SERVING) {
                checkServed(member, peer, learners.get(member));
            } else if (peer.lost || evidence.presence() == Presence.UNKNOWN) {
                continue;
            } else if (evidence.presence() == Presence.JOINING && !peer.served) {
                if (!peer.joining && waitedNanos >= GRACE_NANOS) {
                    peer.joining = true;
                    String address = addressOf(member);
                    server.report(events -> events.memberJoining(member, address));
                }
            } else if (peer.served || waitedNanos >= graceNanosFor(member, peer)) {
                markLost(member, Objects.requireNonNullElse(evidence.problem(), NO_ANSWER));
            }
        }
    }

    private void checkServed(long member, Peer peer, @Nullable LearnerStatus learner) {
        peer.served = true;
        if (peer.lost) {
            reportReachable(member, peer, learner);
        } else if (peer.joining) {
            String address = addressOf(member);
            server.report(events -> events.memberJoined(member, address));
        }
        peer.joining = false;
    }

    private long graceNanosFor(long member, Peer peer) {
        // Allow extra time for an observer, which cannot connect until its observer master is serving.
        return peer.heardNanos == NEVER || mayUseObserverMaster(member) ? JOIN_GRACE_NANOS : GRACE_NANOS;
    }

    /**
     * Sends this member's view of the ensemble to its learners, and reports its own state and that of its observers to
     * its master.
     */
    private void share(long now) {
        nextShareNanos = now + SHARE_NANOS;
        SortedMap<Long, LearnerStatus> learners = learners();
        SortedMap<Long, Long> all = new TreeMap<>();
        for (long member : others()) {
            Evidence evidence = evidenceOf(member, learners);
            all.put(member, evidence.encode());
            Peer peer = peer(member);
            if (peer.presence != evidence.presence()) {
                peer.presence = evidence.presence();
                peer.presenceNanos = now;
            }
        }
        all.put(self, new HealthExchange.State(Presence.SERVING, conditions()).encode());
        learners.keySet().forEach(learner -> exchange.send(learner, all));
        if (isLearning()) {
            SortedMap<Long, Long> own = new TreeMap<>(all);
            own.keySet().removeIf(member -> member != self && !learners.containsKey(member));
            exchange.send(master, own);
        }
    }

    private void markLost(long member, String reason) {
        peer(member).markLost(server.nowNanos());
        peer(member).lastProblem = reason;
        trends.observed(member, State.LOST, reason.equals(NO_ANSWER) ? silentNanos(member) : 0);
        String address = addressOf(member);
        ServerEvents.Quorum quorum = quorum();
        server.report(events -> events.memberLost(member, address, reason, quorum));
    }

    private long silentNanos(long member) {
        if (isLearning()) {
            return server.nowNanos() - Math.max(sinceNanos, peer(master).heardNanos);
        }
        LearnerStatus learner = learners().get(member);
        return learner == null ? 0 : learner.silentNanos();
    }

    private void reportReachable(long member, Peer peer, @Nullable LearnerStatus learner) {
        long lostNanos = server.nowNanos() - peer.changedNanos;
        // A member that merely fell silent for a while did not have to resynchronize.
        boolean synced = learner != null && learner.servedNanos() <= lostNanos;
        ServerEvents.Synchronization sync = learner == null || learner.sync() == null || !synced
                ? null
                : new ServerEvents.Synchronization(
                        learner.sync(), learner.missingCount(), TimeUnit.NANOSECONDS.toMillis(learner.syncNanos()));
        peer.clearLost(server.nowNanos());
        trends.observed(member, State.RETURNED, 0);
        String address = addressOf(member);
        ServerEvents.Quorum quorum = quorum();
        server.report(events ->
                events.memberReturned(member, address, TimeUnit.NANOSECONDS.toMillis(lostNanos), sync, quorum));
    }

    private void reportNoLeader(long now) {
        nextReportNanos = now + REPORT_INTERVAL_NANOS;
        if (server.isDiskHung()) {
            server.report(events -> events.ensembleProblem(
                    Severity.WARN, "this member cannot rejoin the ensemble while its disk is not responding"));
            return;
        }
        SortedSet<Long> reachable = new TreeSet<>();
        SortedMap<Long, String> unreachable = new TreeMap<>();
        for (long member : others()) {
            String failure = failureWithoutLeader(member);
            if (failure == null) {
                reachable.add(member);
            } else {
                unreachable.put(member, failure);
            }
        }
        if (isUnfollowed()) {
            unreachable.put(self, "no member has connected (" + quorumPortOf(self) + ")");
        }
        ServerEvents.NoLeader state = new ServerEvents.NoLeader(
                reachable,
                unreachable,
                isQuorumReachable(),
                TimeUnit.NANOSECONDS.toMillis(now - sinceNanos),
                !hasServed,
                readOnlyMode);
        server.report(events -> events.noLeader(state));
    }

    private boolean isReachable(Peer peer) {
        return peer.connected && peer.heard && server.nowNanos() - peer.heardNanos < VOTE_SILENCE_NANOS_MAX;
    }

    private boolean isQuorumReachable() {
        return QuorumVerifier.of(server.ensembleConfig()).isQuorum(sid -> sid == self || isReachable(peer(sid)));
    }

    // ---- ports ----

    /** Returns whether this member has been without a leader for longer than an election takes. */
    private boolean isStuck() {
        return !isServing() && !isCatchingUp() && !standalone && server.nowNanos() - sinceNanos >= ELECTION_NANOS_MAX;
    }

    /** Returns whether this member has been elected, but no learner has arrived at its quorum port. */
    private boolean isUnfollowed() {
        return quorumFailureOf(self) != null;
    }

    /** Returns why the quorum port of an elected member, which may be this one, is not being reached, or null. */
    private @Nullable String quorumFailureOf(long member) {
        // Without enough voters, a would-be leader turns learners away although its port is open.
        if (!isStuck() || !isQuorumReachable()) {
            return null;
        }
        // Don't wait for the attempt to time out, which takes initLimit if a firewall drops the packets.
        boolean overdue = connecting && member == master && server.nowNanos() - roleNanos >= CONNECT_NANOS_MAX;
        String failure = peer(member).quorumFailure;
        return failure == null && overdue ? NO_ANSWER : failure;
    }

    /** Returns why and where this member, which is not serving, cannot reach another one, or null if it can. */
    private @Nullable String failureWithoutLeader(long member) {
        return isReachable(peer(member)) ? linkFailureOf(member) : electionFailureOf(member);
    }

    /** Returns why and where this member cannot reach another one that it knows to be running, or null. */
    private @Nullable String linkFailureOf(long member) {
        Peer peer = peer(member);
        if (isServing()) {
            // Clients notice nothing yet, but these two voters cannot elect the next leader together.
            boolean blocked = peer.refused
                    && peer.presence == Presence.SERVING
                    && server.nowNanos() - peer.presenceNanos >= ELECTION_NANOS_MAX
                    && server.ensembleConfig().isVoter(self)
                    && server.ensembleConfig().isVoter(member);
            return blocked ? electionFailureOf(member) : null;
        }
        String failure = isReachable(peer) ? quorumFailureOf(member) : null;
        return failure == null ? null : failure + " (" + quorumPortOf(member) + ")";
    }

    private String electionFailureOf(long member) {
        Peer peer = peer(member);
        return (peer.connected ? NO_ANSWER : peer.failure) + " (election port "
                + addressesOf(member, EnsembleMember.Address::electionPort) + ")";
    }

    private String quorumPortOf(long member) {
        return mayUseObserverMaster(self)
                ? "observerMasterPort "
                        + addressesOf(member, address -> server.zabConfig().observerMasterPort())
                : "quorum port " + addressesOf(member, EnsembleMember.Address::quorumPort);
    }

    private String addressesOf(long member, ToIntFunction<EnsembleMember.Address> port) {
        // Without reconfiguration, this member dials the addresses in its own file, whichever list is active.
        EnsembleMember own =
                reconfig ? null : server.zabConfig().ensembleConfig().members().get(member);
        EnsembleMember listed =
                own != null ? own : server.ensembleConfig().members().get(member);
        return listed == null
                ? "unknown"
                : listed.addresses().stream()
                        .map(address -> address.host() + ":" + port.applyAsInt(address))
                        .collect(Collectors.joining("|"));
    }

    /**
     * Describes the connections to other members that keep failing, with their addresses, as a clause that follows this
     * member's name. Returns null if there are none.
     */
    public @Nullable String networkProblem() {
        if (seesDuplicate()) {
            // The failing connections are only symptoms, and would send the operator to the firewall.
            return duplicateProblem;
        }
        List<String> problems = new ArrayList<>();
        if (isUnfollowed()) {
            problems.add("was elected, but no member has connected to its " + quorumPortOf(self));
        }
        for (long member : others()) {
            // Observers do not reply to votes, and a member whose disk hangs sends none.
            boolean expectsVotes =
                    isStuck() && !server.isDiskHung() && server.ensembleConfig().isVoter(member);
            String failure = expectsVotes ? failureWithoutLeader(member) : linkFailureOf(member);
            if (failure != null) {
                problems.add("cannot reach member " + member + ": " + failure);
            }
        }
        return problems.isEmpty() ? null : String.join("; ", problems);
    }

    // ---- members ----

    private SortedMap<Long, LearnerStatus> learners() {
        SortedMap<Long, LearnerStatus> learners = new TreeMap<>();
        server.zabStatus().learners().forEach(learner -> learners.put(learner.id(), learner));
        return learners;
    }

    private SortedSet<Long> others() {
        SortedSet<Long> others = new TreeSet<>(server.ensembleConfig().members().keySet());
        others.remove(self);
        return others;
    }

    private String addressOf(long member) {
        EnsembleMember listed = server.ensembleConfig().members().get(member);
        return listed == null ? "unknown" : listed.host() + ":" + listed.quorumPort();
    }

    /** Returns a summary of the voters available to this leader, or null if this member is not leading. */
    private ServerEvents.@Nullable Quorum quorum() {
        if (!isLeading()) {
            return null;
        }
        QuorumVerifier quorum = QuorumVerifier.of(server.ensembleConfig());
        SortedMap<Long, LearnerStatus> learners = learners();
        SortedSet<Long> present = new TreeSet<>();
        for (long voter : quorum.voters()) {
            LearnerStatus learner = learners.get(voter);
            if (voter == self || learner != null && learner.serving() && !peer(voter).lost) {
                present.add(voter);
            }
        }
        return new ServerEvents.Quorum(present.size(), quorum.voters().size(), Verdict.spareOf(quorum, present));
    }

    // ---- evidence ----

    /**
     * Returns what is known about another member's state, based on its own messages or on reports from a member that is
     * in contact with it.
     */
    private Evidence evidenceOf(long member, SortedMap<Long, LearnerStatus> learners) {
        Peer peer = peer(member);
        if (!isServing()) {
            return withoutLeader(member);
        }
        LearnerStatus learner = learners.get(member);
        if (learner != null) {
            return ofLearner(learner);
        }
        if (isLeading()) {
            if (mayUseObserverMaster(member)) {
                return ofRemoteObserver(member, learners);
            }
            return Evidence.missing(
                    peer.voting && isReachable(peer)
                            ? "running, but not connected to " + quorumPortOf(self)
                            : peer.failure);
        }
        boolean masterIsSilent = peer(master).lost;
        if (member == master) {
            return masterIsSilent ? Evidence.missing(NO_ANSWER) : serving(member);
        }
        HealthExchange.State reported = masterIsSilent ? null : exchange.reported(master, member);
        if (reported != null && reported.presence() != Presence.UNKNOWN) {
            return ofReport(reported, peer.refused ? peer.failure : "the leader has no contact with it");
        }
        // An election connection stays open if the other process hangs or its machine loses power.
        return peer.refused
                ? Evidence.missing(peer.failure)
                : Evidence.unknown("only the leader hears from it, and this member has no current report");
    }

    private Evidence withoutLeader(long member) {
        Peer peer = peer(member);
        if (!isReachable(peer) && peer.connected && server.isDiskHung()) {
            // The peer's silence proves nothing here. Other members send votes only in reply to this member's vote,
            // and this member won't vote until its disk has caught up.
            return Evidence.unknown("no messages are expected from it while this member is not voting");
        }
        String failure = failureWithoutLeader(member);
        if (failure != null) {
            return Evidence.missing(failure);
        }
        // Votes are resent at growing intervals, so a short silence doesn't mean that the member is down.
        long silentNanos = server.nowNanos() - peer.heardNanos;
        return silentNanos < RECENT_NANOS
                ? new Evidence(Presence.ANSWERING, null, null)
                : Evidence.unknown("last heard from " + TimeUnit.NANOSECONDS.toSeconds(silentNanos) + " s ago");
    }

    private Evidence ofLearner(LearnerStatus learner) {
        if (!learner.serving()) {
            return new Evidence(Presence.JOINING, null, SYNCHRONIZING);
        }
        return learner.silentNanos() >= GRACE_NANOS ? Evidence.missing(NO_ANSWER) : serving(learner.id());
    }

    /** Returns what is known about the state of a member that has a quorum connection to this one. */
    private Evidence serving(long member) {
        HealthExchange.State own = exchange.reported(member, member);
        return new Evidence(Presence.SERVING, own == null ? null : own.conditions(), null);
    }

    private static Evidence ofReport(HealthExchange.State reported, String reason) {
        return switch (reported.presence()) {
            case SERVING -> new Evidence(Presence.SERVING, reported.conditions(), null);
            case JOINING -> new Evidence(Presence.JOINING, null, SYNCHRONIZING);
            case UNKNOWN, ANSWERING, MISSING -> Evidence.missing(reason);
        };
    }

    private boolean mayUseObserverMaster(long member) {
        return server.zabConfig().observerMasterPort() != 0
                && server.ensembleConfig().isObserver(member);
    }

    /** Returns what the followers report about an observer that is not connected to this leader. */
    private Evidence ofRemoteObserver(long observer, SortedMap<Long, LearnerStatus> learners) {
        Evidence best = null;
        boolean allReport = true;
        for (LearnerStatus follower : learners.values()) {
            if (!server.ensembleConfig().isVoter(follower.id())
                    || ofLearner(follower).presence() != Presence.SERVING) {
                continue;
            }
            allReport &= exchange.reported(follower.id(), follower.id()) != null;
            HealthExchange.State reported = exchange.reported(follower.id(), observer);
            // An observer that has moved to another observer master can still have a silent connection to the previous
            // one, so one follower's report is not conclusive.
            if (reported != null && (best == null || best.presence() == Presence.MISSING)) {
                best = ofReport(reported, NO_ANSWER);
            }
        }
        if (best != null) {
            return best;
        }
        Peer peer = peer(observer);
        if (!peer.connected) {
            return Evidence.missing(peer.failure);
        }
        return allReport
                ? Evidence.missing("not connected to any member")
                : Evidence.unknown("it may be connected to a follower that sends no reports");
    }

    // ---- queries ----

    /** Returns whether this member has found its leader and is still catching up. */
    public boolean isCatchingUp() {
        return role.phase() == ZabPhase.SYNCHRONIZATION && role.role() != PeerState.LEADING;
    }

    /** Returns the conditions that this member reports about itself. */
    public Set<Condition> conditions() {
        Set<Condition> conditions = new TreeSet<>();
        if (disks.isLow()) {
            conditions.add(Condition.DISK_LOW);
        }
        if (disks.isSlow()) {
            conditions.add(Condition.DISK_SLOW);
        }
        if (server.hasDataProblem()) {
            conditions.add(Condition.DATA_DIFFERS);
        }
        if (server.isOutOfContact()) {
            conditions.add(Condition.NO_CONTACT);
        }
        if (server.refusesClients()) {
            conditions.add(Condition.NO_CLIENTS);
        }
        if (seesDuplicate() || others().stream().anyMatch(member -> linkFailureOf(member) != null)) {
            conditions.add(Condition.LINK_FAILING);
        }
        if (server.wallMillis() >= certificateExpiryMillis) {
            conditions.add(Condition.CERTIFICATE_EXPIRED);
        } else if (server.wallMillis() >= certificateRenewalMillis) {
            conditions.add(Condition.CERTIFICATE_EXPIRING);
        }
        if (certificateRejected) {
            conditions.add(Condition.CERTIFICATE_REJECTED);
        }
        limits.addConditionsTo(conditions);
        return conditions;
    }

    /** Returns the status of the other members, as this member sees it. */
    public List<MemberStatus> view() {
        SortedMap<Long, LearnerStatus> learners = learners();
        List<MemberStatus> members = new ArrayList<>();
        for (long member : others()) {
            Peer peer = peer(member);
            LearnerStatus learner = learners.get(member);
            Evidence evidence = evidenceOf(member, learners);
            long changedNanos = !isServing()
                    ? sinceNanos
                    : evidence.presence() == peer.presence ? peer.presenceNanos : server.nowNanos();
            members.add(new MemberStatus(
                    member,
                    addressOf(member),
                    server.ensembleConfig().isVoter(member),
                    evidence.presence(),
                    evidence.conditions(),
                    evidence.problem(),
                    TimeUnit.NANOSECONDS.toMillis(server.nowNanos() - Math.max(changedNanos, sinceNanos)),
                    learner == null ? MemberStatus.NO_LAG : learner.lagCount(),
                    learner == null ? MemberStatus.NO_LAG : TimeUnit.NANOSECONDS.toMillis(learner.lagNanos()),
                    evidence.presence() == Presence.MISSING ? evidence.problem() : peer.lastProblem));
        }
        return members;
    }

    /** Returns the health of the ensemble, as far as this member can tell. */
    public Verdict verdict() {
        boolean answersClients = server.mode() != ServerMode.NOT_SERVING;
        MemberHealth own = new MemberHealth(
                self,
                Long.toString(self),
                server.ensembleConfig().isVoter(self),
                answersClients ? Presence.SERVING : Presence.MISSING,
                conditions(),
                // Without a leader, the other members are listed with their own problems.
                isServing() || isUnfollowed() || seesDuplicate() ? networkProblem() : null);
        List<MemberHealth> all = new ArrayList<>(List.of(own));
        view().forEach(member -> all.add(member.health()));
        if (!server.mode().isServing()) {
            return Verdict.startingWith(notServing(all), all);
        }
        if (standalone) {
            if (server.isDiskHung()) {
                String sentence = "The disk is not responding: clients cannot write.";
                return Verdict.startingWith(new Verdict.Finding(Verdict.Level.ERROR, sentence, ""), all);
            }
            return Verdict.ofStandalone(own);
        }
        if (isLearning() && own.has(Condition.NO_CONTACT)) {
            String sentence = "Member " + self + " has no contact with its leader: its clients cannot write.";
            return Verdict.startingWith(new Verdict.Finding(Verdict.Level.ERROR, sentence, Verdict.problems(all)), all);
        }
        return Verdict.of(all, QuorumVerifier.of(server.ensembleConfig()));
    }

    private Verdict.Finding notServing(List<MemberHealth> all) {
        if (isCatchingUp()) {
            return new Verdict.Finding(
                    Verdict.Level.WARNING,
                    "Member " + self + " is catching up.",
                    "It serves clients once it has received the data of member " + role.leader() + ".");
        }
        // Behind a load balancer, the operator does not know which member has answered.
        String subject = standalone ? "The server" : "No quorum: member " + self;
        return new Verdict.Finding(
                Verdict.Level.ERROR,
                subject + (server.mode() == ServerMode.READ_ONLY ? " serves only reads." : " does not serve clients."),
                (causeOfNotServing() + " " + Verdict.problems(all)).strip());
    }

    private String causeOfNotServing() {
        if (standalone) {
            return "It is loading its data.";
        }
        if (server.isDiskHung()) {
            return "Its disk is not responding.";
        }
        Wait wait = server.zabStatus().waiting();
        return wait == null ? "It has no leader." : "It " + wait.text();
    }
}
