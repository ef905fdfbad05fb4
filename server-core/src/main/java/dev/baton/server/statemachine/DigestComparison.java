package dev.baton.server.statemachine;

import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.stats.Counter;
import dev.baton.server.zab.RoleChange;
import dev.baton.server.zab.Severity;
import dev.baton.server.zab.ZabMachine;
import dev.baton.server.zab.log.Zxid;
import dev.baton.server.zab.wire.SideMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares the digest of this member's tree with those of the other members.
 *
 * <p>The leader regularly sends the digest at its last committed zxid, and each learner replies with its own when it
 * reaches that zxid. If the digests differ, the leader sends all of them to every learner. Observer masters relay these
 * messages in both directions. Each member judges only itself: it has diverged if a quorum shares a digest other than
 * its own. Without such a quorum, a difference does not show who is right, so it is only reported. Members that send no
 * digest count for neither side, and neither do members that have loaded the leader's snapshot since the mismatch was
 * found.
 */
final class DigestComparison {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long REPORT_INTERVAL_NANOS = 60_000_000_000L;

    /**
     * The maximum number of digest comparisons that are remembered, which is more than start within a typical
     * syncLimit. A learner that lags further behind skips some.
     */
    private static final int ROUNDS_MAX = 32;

    /**
     * The maximum number of consecutive attempts to repair this member's data from a snapshot. Each keeps a copy of the
     * old files, so endless attempts would fill the disk.
     */
    private static final int REPAIRS_MAX = 3;

    /** One comparison round: the digests at a zxid, and the learners that were asked for theirs. */
    private static final class Round {
        final SortedMap<Long, Long> digests = new TreeMap<>();
        final SortedSet<Long> asked = new TreeSet<>();
    }

    private final ServerContext context;
    private final ZabMachine zab;
    private final long self;
    private final long tickNanos;
    private final SortedMap<Long, Round> rounds = new TreeMap<>();

    /**
     * The peers whose last digest differed from this member's, each with the time at which the mismatch began. On a
     * learner the peer is the leader; on a leader, the peers are its learners.
     */
    private final SortedMap<Long, Long> differingSince = new TreeMap<>();

    /**
     * The digests, by member, from the last comparison in which the members disagreed and no digest had a quorum. Empty
     * if there is no such disagreement.
     */
    private final SortedMap<Long, Long> undecided = new TreeMap<>();

    /** The learners, connected or not, whose data differs from this leader's without a quorum to show who is right. */
    private final SortedSet<Long> dissenters = new TreeSet<>();

    /**
     * The learners that loaded this leader's snapshot during an unresolved digest mismatch. Their digests merely copy
     * the leader's, so they do not count.
     */
    private final SortedSet<Long> copies = new TreeSet<>();

    private long undecidedNanos;
    private long nextRoundNanos = Long.MIN_VALUE;
    private long nextReportNanos = Long.MIN_VALUE;
    private long holdUntilNanos = NEVER;

    /** Whether a quorum has just shown that this member's data is wrong. */
    private boolean outvoted;

    private String verdict = "";

    /** The number of repairs since this member's digest last matched another member's. */
    private int repairCount;

    DigestComparison(ServerContext context) {
        this.context = context;
        this.zab = context.zab;
        this.self = context.self();
        this.tickNanos = context.zabConfig.tickNanos();
    }

    /**
     * Starts the first digest comparison of a new leader. Writes wait for the result for up to one tick, because a
     * transaction prepared against a corrupt tree would corrupt the trees of all members.
     */
    void beginLeading() {
        holdUntilNanos = context.nowNanos + tickNanos;
        ask();
    }

    /** Returns whether this leader must hold back writes until its first digest comparison completes. */
    boolean holdsWrites() {
        return holdUntilNanos != NEVER;
    }

    long nextDeadlineNanos() {
        return holdUntilNanos;
    }

    /** Clears all state from the previous leader's term. */
    void clear() {
        rounds.clear();
        differingSince.clear();
        undecided.clear();
        dissenters.clear();
        copies.clear();
        holdUntilNanos = NEVER;
    }

    /**
     * Returns whether this leader's data differs from a learner's, and no quorum of the connected voters shows which of
     * them is right.
     */
    boolean isDisputed() {
        return !dissenters.isEmpty();
    }

    /** Records that a learner's data is about to be replaced with this member's. */
    void sendingSnapshot(long learner) {
        if (isDisputed()) {
            copies.add(learner);
        }
    }

    private void updateDispute(Round round) {
        Long own = round.digests.get(self);
        if (digestOfQuorum(round) != null) {
            dissenters.clear();
        } else if (hasEndedUndecided(round)) {
            dissenters.addAll(round.digests.keySet());
        }
        dissenters.removeIf(member -> Objects.equals(own, round.digests.get(member)));
        if (!isDisputed()) {
            copies.clear();
        }
    }

    /** Forgets a learner whose connection has closed, since it may return with other data. */
    void forget(long learner) {
        differingSince.remove(learner);
        if (undecided.containsKey(learner)) {
            undecided.clear();
        }
        for (Round round : rounds.values()) {
            round.digests.remove(learner);
            round.asked.remove(learner);
        }
    }

    /** Runs the periodic digest checks. Called at least once for each ping that the server sends or receives. */
    void check() {
        long now = context.nowNanos;
        if (now >= holdUntilNanos) {
            holdUntilNanos = NEVER;
        }
        if (now >= nextRoundNanos) {
            nextRoundNanos = now + tickNanos / 2;
            repeatUndecidedRound();
            ask();
        }
        // Forget a mismatch that has not been mentioned for two ticks. The leader doesn't announce that a mismatch is
        // resolved; it just stops resending the digests.
        if (!undecided.isEmpty() && now - undecidedNanos > 2 * tickNanos) {
            undecided.clear();
        }
        // Report only a mismatch that persists. If a quorum agrees on a digest, the mismatch is resolved within moments
        // without the operator.
        if (now >= nextReportNanos
                && differingSince.values().stream().anyMatch(since -> now - since > 2 * tickNanos)
                && (!context.isLeading() || rounds.values().stream().anyMatch(this::hasEndedUndecided))) {
            nextReportNanos = now + REPORT_INTERVAL_NANOS;
            context.out.reportProblem(Severity.ERROR, describeDispute());
        }
    }

    /**
     * Resends the digests of an unresolved mismatch to the learners. They would otherwise hear nothing more about the
     * mismatch, because a new comparison starts only after a write.
     */
    private void repeatUndecidedRound() {
        if (differingSince.isEmpty() || !context.isLeading()) {
            return;
        }
        long zxid = context.tree.lastZxid();
        Round round = rounds.get(zxid);
        if (round != null && isUndecided(round)) {
            rememberIfUndecided(round);
            learners().forEach(learner -> send(learner, zxid, round));
        }
    }

    private boolean isUndecided(Round round) {
        return round.digests.values().stream().distinct().count() > 1 && digestOfQuorum(round) == null;
    }

    /** Returns whether a digest comparison is still undecided even though all connected voters have replied. */
    private boolean hasEndedUndecided(Round round) {
        return isUndecided(round) && allVotersReplied(round);
    }

    private boolean allVotersReplied(Round round) {
        return learners().stream().filter(zab.status().quorum()::isVoter).allMatch(round.digests::containsKey);
    }

    private void rememberIfUndecided(Round round) {
        if (isUndecided(round)) {
            undecided.clear();
            undecided.putAll(round.digests);
            undecidedNanos = context.nowNanos;
        } else if (!undecided.isEmpty() && digestOfQuorum(round) != null) {
            undecided.clear();
        }
    }

    /** Asks the learners for their digests at the current zxid, unless they have already been asked. */
    void ask() {
        if (!context.isServing() || context.isStandalone()) {
            return;
        }
        long zxid = context.tree.lastZxid();
        Round round = context.isLeading() ? round(zxid) : rounds.get(zxid);
        if (round == null) {
            return;
        }
        if (context.isLeading()) {
            round.digests.put(self, context.tree.digest());
            releaseWritesIfSettled(round);
        }
        for (long learner : learners()) {
            if (!round.asked.contains(learner)) {
                send(learner, zxid, round);
            }
        }
    }

    /** Handles a digest message that the ZAB state machine has already validated. */
    void received(long peer, SideMessage.Digests message) {
        if (context.isLeading()) {
            collect(peer, message);
        } else if (peer == zab.master()) {
            compare(message);
        } else if (List.copyOf(message.digests().keySet()).equals(List.of(peer))) {
            context.forward(message.encode());
        }
    }

    private void collect(long learner, SideMessage.Digests reply) {
        Round round = rounds.get(reply.zxid());
        if (round == null) {
            return;
        }
        QuorumVerifier quorum = zab.status().quorum();
        reply.digests().forEach((member, digest) -> {
            // A follower relays the digests of its observers, but cannot speak for another voter.
            boolean relayed =
                    member != self && !quorum.isVoter(member) && round.digests.size() < SideMessage.MEMBERS_MAX;
            if (member == learner || relayed) {
                round.digests.put(member, digest);
            }
        });
        if (reply.digests().containsKey(learner)) {
            compareWith(learner, reply.zxid(), round);
        }
        updateDispute(round);
        if (round.digests.values().stream().distinct().count() > 1) {
            learners().forEach(each -> send(each, reply.zxid(), round));
        }
        checkAgainstQuorum(reply.zxid(), round);
        releaseWritesIfSettled(round);
    }

    private void compare(SideMessage.Digests known) {
        Round round = round(known.zxid());
        // Don't overwrite this member's own digest with the leader's record of it, which may predate this member's last
        // synchronization.
        Long own = round.digests.get(self);
        round.digests.clear();
        round.digests.putAll(known.digests());
        round.digests.compute(self, (member, stale) -> own);
        learners().forEach(observer -> send(observer, known.zxid(), round));
        if (own != null) {
            checkAgainstQuorum(known.zxid(), round);
        } else if (known.zxid() == context.tree.lastZxid()) {
            reply(known.zxid(), round);
        }
    }

    /** Replies to the leader if it has asked for the digest after the transaction that was just applied. */
    void applied(long zxid) {
        Round round = rounds.isEmpty() || context.isLeading() ? null : rounds.get(zxid);
        if (round != null) {
            reply(zxid, round);
        }
    }

    private void reply(long zxid, Round round) {
        SortedMap<Long, Long> own = new TreeMap<>();
        own.put(self, context.tree.digest());
        round.digests.putAll(own);
        context.forward(new SideMessage.Digests(zxid, own).encode());
        compareWith(context.role.leader(), zxid, round);
        checkAgainstQuorum(zxid, round);
    }

    private void compareWith(long member, long zxid, Round round) {
        Long digest = round.digests.get(member);
        if (digest == null) {
            return;
        }
        boolean equal = digest.equals(round.digests.get(self));
        if (!equal && !differingSince.containsKey(member)) {
            context.out.reportProblem(
                    Severity.WARN,
                    "the data of this member differs from that of member " + member + " at " + Zxid.format(zxid));
        }
        compared(member, equal);
    }

    /**
     * Records whether this member's digest matches another member's, as found by a periodic comparison or after
     * applying a transaction.
     */
    void compared(long member, boolean equal) {
        if (!equal) {
            differingSince.putIfAbsent(member, context.nowNanos);
        } else {
            repairCount = 0;
            if (!differingSince.isEmpty()) {
                differingSince.remove(member);
            }
        }
    }

    private void checkAgainstQuorum(long zxid, Round round) {
        rememberIfUndecided(round);
        Long agreed = digestOfQuorum(round);
        Long own = round.digests.get(self);
        if (agreed == null || own == null || agreed.equals(own) || outvoted) {
            return;
        }
        List<Long> agreeing = round.digests.keySet().stream()
                .filter(member -> agreed.equals(round.digests.get(member)))
                .toList();
        outvoted = true;
        verdict = "the data of member " + self + " differs from that of the quorum " + agreeing + " at "
                + Zxid.format(zxid) + ". "
                + (repairCount < REPAIRS_MAX
                        ? "It stops serving, moves its files aside and loads a snapshot."
                        : "It stays out of the ensemble until it is restarted, because " + REPAIRS_MAX
                                + " snapshots in a row did not repair it." + senderHint())
                + " See 'Data of a member differs' in the runbook.";
    }

    /**
     * Returns a hint for the operator that the member that sends snapshots to this member may have corrupt memory. The
     * sender's digest would not reveal the corruption, because digests are updated incrementally.
     */
    private String senderHint() {
        long sender = zab.master();
        return sender == RoleChange.NO_LEADER
                ? ""
                : " It receives its data from member " + sender + ", whose memory may be damaged although its digest"
                        + " is right. Restart member " + sender + " first, which reloads its data from disk.";
    }

    /** Returns the digest that a quorum shares, or null. Two quorums overlap, so there is at most one. */
    private @Nullable Long digestOfQuorum(Round round) {
        QuorumVerifier quorum = zab.status().quorum();
        return round.digests.values().stream()
                .distinct()
                .filter(digest ->
                        quorum.isQuorum(member -> !copies.contains(member) && digest.equals(round.digests.get(member))))
                .findFirst()
                .orElse(null);
    }

    private void releaseWritesIfSettled(Round round) {
        if (!holdsWrites() || outvoted) {
            return;
        }
        boolean allAgree = differingSince.isEmpty() && allVotersReplied(round);
        if (allAgree || digestOfQuorum(round) != null) {
            holdUntilNanos = NEVER;
        }
    }

    /**
     * Takes this member out of service if a quorum agrees on a digest that differs from its own. The server calls this
     * between transactions.
     */
    void leaveIfOutvoted() {
        if (outvoted) {
            outvoted = false;
            context.out.reportProblem(Severity.ERROR, verdict);
            context.counters.increment(Counter.DIGEST_MISMATCHES);
            zab.leaveWithDivergedData(/* repair= */ repairCount++ < REPAIRS_MAX);
        }
    }

    /** Describes a known data mismatch and its remedy, or returns null if there is none. */
    @Nullable
    String problem() {
        if (zab.status().isDiverged()) {
            return verdict;
        }
        return hasProblem() ? describeDispute() : null;
    }

    /** Returns whether this member knows of a data mismatch between members. */
    boolean hasProblem() {
        return zab.status().isDiverged() || !differingSince.isEmpty() || !undecided.isEmpty();
    }

    private String describeDispute() {
        SortedSet<Long> others = new TreeSet<>(differingSince.keySet());
        Map<Long, List<Long>> groups = new LinkedHashMap<>();
        undecided.forEach((member, digest) -> {
            groups.computeIfAbsent(digest, key -> new ArrayList<>()).add(member);
            if (!digest.equals(undecided.get(self))) {
                others.add(member);
            }
        });
        String named = groups.values().stream().map(String::valueOf).collect(Collectors.joining(" and "));
        return "the data of member " + self + " differs from that of members " + others
                + ", and no quorum of equal digests shows which is right."
                + (groups.isEmpty() ? "" : " The groups with equal data are " + named + ".")
                + (copies.isEmpty()
                        ? ""
                        : " Members " + copies + " do not count, because they copied the leader's data.")
                + " Nothing is overwritten. Start any missing"
                + " voter, or choose the data to keep as 'Data of a member differs' in the runbook describes.";
    }

    /** Returns the serving learners of this member that can send digests. */
    private List<Long> learners() {
        return zab.status().sidePeers().stream()
                .filter(peer -> peer != zab.master())
                .toList();
    }

    private Round round(long zxid) {
        Round round = rounds.computeIfAbsent(zxid, key -> new Round());
        if (rounds.size() > ROUNDS_MAX) {
            rounds.remove(rounds.firstKey());
        }
        return round;
    }

    private void send(long learner, long zxid, Round round) {
        round.asked.add(learner);
        SortedMap<Long, Long> digests = new TreeMap<>(round.digests);
        digests.keySet().removeAll(copies);
        zab.send(learner, new SideMessage.Digests(zxid, digests).encode());
    }
}
