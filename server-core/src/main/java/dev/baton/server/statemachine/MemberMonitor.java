package dev.baton.server.statemachine;

import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.LearnerStatus;
import dev.baton.server.zab.PeerMessage.StateChange.State;
import dev.baton.server.zab.RoleChange;
import dev.baton.server.zab.TransitionReason;
import dev.baton.server.zab.ZabMachine;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.election.PeerState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reports to the operator which other members this member cannot count on. A leader reports each member that it stops or
 * begins to serve. A learner reports that its leader is silent or lost. A member without a leader reports which
 * members it reaches, and repeats that each minute.
 *
 * <p>This class only observes. No decision of the protocol depends on it.
 */
final class MemberMonitor {
    private static final String CONNECTION_ENDED = "connection ended";
    private static final String NO_ANSWER = "no answer";
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final long NEVER = Long.MAX_VALUE;
    private static final long REPEAT_NANOS = 60 * SECOND_NANOS;

    /** A member may be missing for this time before the report, since an election ends in less. */
    private static final long PATIENCE_NANOS = SECOND_NANOS;

    /** At the first start, the operator may still be starting the other members. */
    private static final long START_PATIENCE_NANOS = 2 * SECOND_NANOS;

    /** Members that reach each other agree on a leader in less than this time. */
    private static final long ELECTION_NANOS_MAX = 10 * SECOND_NANOS;

    /** The work to count spare voters grows quickly. Nine voters have at most this number. */
    private static final int SPARE_MAX = 4;

    /** The state of another member, as this member sees it. */
    private static final class Peer {
        private boolean connected;
        private boolean heard;
        private boolean served;
        private boolean lost;
        private long changedNanos;
        private String failure = NO_ANSWER;
        private @Nullable String lastProblem;

        /** Records whether this member can count on the other one. */
        void change(boolean nowLost, long nowNanos) {
            lost = nowLost;
            changedNanos = nowNanos;
        }
    }

    private final long self;
    private final long leaderSilenceNanos;
    private final ServerContext context;
    private final ZabMachine zab;
    private final Trends trends;
    private final SortedMap<Long, Peer> peers = new TreeMap<>();
    private RoleChange role = RoleChange.START;
    private boolean hasServed;

    /** The member from which this learner receives the transactions: the leader, or an observer master. */
    private long master = RoleChange.NO_LEADER;

    /** The time since which this member serves clients, or does not. */
    private long sinceNanos;

    private long leaderHeardNanos;
    private long nextReportNanos;

    MemberMonitor(ServerContext context, Trends trends) {
        this.trends = trends;
        this.context = context;
        this.zab = context.zab;
        this.self = zab.self();
        // The leader sends a ping twice in a tick.
        this.leaderSilenceNanos = Math.max(SECOND_NANOS, context.zabConfig.tickNanos() * 3 / 4);
    }

    void start() {
        sinceNanos = context.nowNanos;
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

    /** Records the role of this member from now on. */
    void roleChanged(RoleChange next) {
        boolean leaderLeft = isLearning()
                && next.role() == PeerState.LOOKING
                && next.reason() != TransitionReason.RECONFIGURED
                && next.reason() != TransitionReason.STORAGE_FAILED;
        if (leaderLeft && !peer(master).lost) {
            lose(master, textOf(next.reason()));
        }
        boolean served = isServing();
        role = next;
        master = zab.master() == RoleChange.NO_LEADER ? next.leader() : zab.master();
        if (served != isServing()) {
            hasServed |= isServing();
            sinceNanos = context.nowNanos;
            nextReportNanos = sinceNanos;
            leaderHeardNanos = sinceNanos;
            for (Peer peer : peers.values()) {
                peer.heard = false;
                peer.served = false;
                peer.change(false, sinceNanos);
            }
        }
    }

    /** Records that the election connection to a member is open or closed. */
    void connected(long member, boolean open) {
        peer(member).connected = open;
    }

    /** Records why an attempt to connect to a member has failed. */
    void unreachable(long member, String failure) {
        peer(member).failure = failure;
        check();
    }

    /** Records a message from a member. */
    void heard(long member) {
        peer(member).heard = true;
        if (isLearning() && member == master) {
            leaderHeardNanos = context.nowNanos;
            if (peer(member).lost) {
                reportReachable(member, peer(member), null);
            }
        }
    }

    /** Records that the quorum connection to a member has closed. */
    void connectionEnded(long member) {
        ended(member, CONNECTION_ENDED);
    }

    /** Records that this member closes the quorum connection to another one. */
    void disconnected(long member, TransitionReason reason) {
        switch (reason) {
            case LEARNER_SILENT,
                    LEARNER_AHEAD,
                    FELL_BEHIND,
                    TOO_MANY_WRITES,
                    CONFIG_TOO_NEW,
                    SYNC_FAILED,
                    PROTOCOL_VIOLATION -> ended(member, textOf(reason));
            default -> {
                // The reason concerns this member, which reports it with its new role.
            }
        }
    }

    private void ended(long member, String reason) {
        Peer peer = peer(member);
        peer.failure = reason;
        LearnerStatus learner = learners().get(member);
        boolean served = peer.served || learner != null && learner.serving();
        boolean expected = zab.isLeaderMoving();
        if (isLeading() && served && !expected && !peer.lost && others().contains(member)) {
            lose(member, reason);
        }
    }

    private static String textOf(TransitionReason reason) {
        return switch (reason) {
            case LEADER_LOST -> CONNECTION_ENDED;
            case LEADER_SILENT, LEARNER_SILENT -> NO_ANSWER;
            default -> reason.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        };
    }

    // ---- reports ----

    /** Returns the time of the next {@link #check}. */
    long nextDeadlineNanos() {
        if (isLeading() || zab.isStandalone()) {
            // A leader checks with each of its pings. A standalone server lacks no leader while it restores a snapshot.
            return NEVER;
        }
        if (isLearning()) {
            return peer(master).lost ? NEVER : leaderHeardNanos + leaderSilenceNanos;
        }
        return hasLeader() ? NEVER : Math.max(nextReportNanos, sinceNanos + patienceNanos(isQuorumReachable()));
    }

    private long patienceNanos(boolean quorum) {
        if (quorum) {
            return ELECTION_NANOS_MAX;
        }
        return hasServed ? PATIENCE_NANOS : START_PATIENCE_NANOS;
    }

    /** Returns whether this member has found a leader and receives its history. */
    private boolean hasLeader() {
        return role.role() == PeerState.FOLLOWING || role.role() == PeerState.OBSERVING;
    }

    /** Reports what has changed, if it is time for that. */
    void check() {
        long now = context.nowNanos;
        if (isLeading()) {
            checkLearners(now);
        } else if (now >= nextDeadlineNanos()) {
            if (isLearning()) {
                lose(master, NO_ANSWER);
            } else {
                reportNoLeader(now);
            }
        }
    }

    private void checkLearners(long now) {
        SortedMap<Long, LearnerStatus> learners = learners();
        for (long member : others()) {
            Peer peer = peer(member);
            LearnerStatus learner = learners.get(member);
            String problem = problemOf(member, learner);
            if (problem == null) {
                peer.served = true;
                if (peer.lost) {
                    reportReachable(member, peer, learner);
                }
            } else if (!peer.lost && (peer.served || now - sinceNanos >= PATIENCE_NANOS)) {
                lose(member, problem);
            }
        }
    }

    private @Nullable String problemOf(long member, @Nullable LearnerStatus learner) {
        if (learner == null) {
            // The leader knows only the election connection of an observer that learns from a follower.
            boolean elsewhere = context.zabConfig.observerMasterPort() != 0
                    && zab.ensembleConfig().isObserver(member)
                    && peer(member).connected;
            return elsewhere ? null : peer(member).failure;
        }
        if (!learner.serving()) {
            return "synchronising";
        }
        return learner.silentNanos() >= PATIENCE_NANOS ? NO_ANSWER : null;
    }

    private void lose(long member, String reason) {
        peer(member).change(true, context.nowNanos);
        peer(member).lastProblem = reason;
        trends.observed(member, State.LOST, reason.equals(NO_ANSWER) ? silentNanos(member) : 0);
        String address = addressOf(member);
        ServerEvents.Quorum quorum = quorum();
        context.out.report(events -> events.memberLost(member, address, reason, quorum));
    }

    private long silentNanos(long member) {
        if (isLearning()) {
            return context.nowNanos - leaderHeardNanos;
        }
        LearnerStatus learner = learners().get(member);
        return learner == null ? 0 : learner.silentNanos();
    }

    private void reportReachable(long member, Peer peer, @Nullable LearnerStatus learner) {
        long lostNanos = context.nowNanos - peer.changedNanos;
        // The member did not synchronise again if it was only silent.
        boolean synced = learner != null && learner.servedNanos() <= lostNanos;
        ServerEvents.Synchronisation sync = learner == null || learner.sync() == null || !synced
                ? null
                : new ServerEvents.Synchronisation(
                        learner.sync(), learner.missingCount(), learner.syncNanos() / NANOS_PER_MILLI);
        peer.change(false, context.nowNanos);
        trends.observed(member, State.RETURNED, 0);
        String address = addressOf(member);
        ServerEvents.Quorum quorum = quorum();
        context.out.report(events -> events.memberReturned(member, address, lostNanos / NANOS_PER_MILLI, sync, quorum));
    }

    private void reportNoLeader(long now) {
        nextReportNanos = now + REPEAT_NANOS;
        SortedSet<Long> reachable = new TreeSet<>();
        SortedMap<Long, String> unreachable = new TreeMap<>();
        for (long member : others()) {
            Peer peer = peer(member);
            if (isReachable(peer)) {
                reachable.add(member);
            } else {
                unreachable.put(member, peer.connected ? NO_ANSWER : peer.failure);
            }
        }
        ServerEvents.NoLeader state = new ServerEvents.NoLeader(
                reachable,
                unreachable,
                isQuorumReachable(),
                (now - sinceNanos) / NANOS_PER_MILLI,
                !hasServed,
                context.config.features().readOnlyMode());
        context.out.report(events -> events.noLeader(state));
    }

    private static boolean isReachable(Peer peer) {
        return peer.connected && peer.heard;
    }

    private boolean isQuorumReachable() {
        return QuorumVerifier.of(zab.ensembleConfig()).isQuorum(sid -> sid == self || isReachable(peer(sid)));
    }

    // ---- members ----

    private SortedMap<Long, LearnerStatus> learners() {
        SortedMap<Long, LearnerStatus> learners = new TreeMap<>();
        zab.learners().forEach(learner -> learners.put(learner.id(), learner));
        return learners;
    }

    private SortedSet<Long> others() {
        SortedSet<Long> others = new TreeSet<>(zab.ensembleConfig().members().keySet());
        others.remove(self);
        return others;
    }

    private String addressOf(long member) {
        EnsembleMember listed = zab.ensembleConfig().members().get(member);
        return listed == null ? "unknown" : listed.host() + ":" + listed.quorumPort();
    }

    /** Returns the voters that this leader can count on, or null if this member does not lead. */
    private ServerEvents.@Nullable Quorum quorum() {
        if (!isLeading()) {
            return null;
        }
        QuorumVerifier quorum = QuorumVerifier.of(zab.ensembleConfig());
        SortedMap<Long, LearnerStatus> learners = learners();
        List<Long> present = new ArrayList<>();
        for (long voter : quorum.voters()) {
            LearnerStatus learner = learners.get(voter);
            if (voter == self || learner != null && learner.serving() && !peer(voter).lost) {
                present.add(voter);
            }
        }
        return new ServerEvents.Quorum(present.size(), quorum.voters().size(), spare(quorum, present));
    }

    /** Returns how many of these voters may fail, whichever they are, but at most {@link #SPARE_MAX}. */
    private static int spare(QuorumVerifier quorum, List<Long> present) {
        int spare = 0;
        while (spare < SPARE_MAX && survives(quorum, new TreeSet<>(present), present, 0, spare + 1)) {
            spare++;
        }
        return spare;
    }

    /** Returns whether the voters stay a quorum without any {@code failures} of those from {@code first} on. */
    private static boolean survives(
            QuorumVerifier quorum, SortedSet<Long> left, List<Long> present, int first, int failures) {
        if (failures == 0) {
            return quorum.isQuorum(left::contains);
        }
        for (int i = first; i <= present.size() - failures; i++) {
            left.remove(present.get(i));
            boolean survived = survives(quorum, left, present, i + 1, failures - 1);
            left.add(present.get(i));
            if (!survived) {
                return false;
            }
        }
        return true;
    }

    /** Returns what this member knows about the others. */
    List<ServerView.MemberStatus> view() {
        SortedMap<Long, LearnerStatus> learners = learners();
        List<ServerView.MemberStatus> members = new ArrayList<>();
        for (long member : others()) {
            Peer peer = peer(member);
            LearnerStatus learner = learners.get(member);
            String problem;
            if (isLeading()) {
                problem = problemOf(member, learner);
            } else if (isLearning() && member == master) {
                problem = peer.lost ? NO_ANSWER : null;
            } else {
                boolean reachable = isServing() ? peer.connected : isReachable(peer);
                problem = reachable ? null : peer.connected ? NO_ANSWER : peer.failure;
            }
            members.add(new ServerView.MemberStatus(
                    member,
                    addressOf(member),
                    zab.ensembleConfig().isVoter(member),
                    problem,
                    (context.nowNanos - Math.max(peer.changedNanos, sinceNanos)) / NANOS_PER_MILLI,
                    learner == null ? 0 : learner.lagCount(),
                    learner == null ? 0 : learner.lagNanos() / NANOS_PER_MILLI,
                    problem == null ? peer.lastProblem : problem));
        }
        return members;
    }
}
