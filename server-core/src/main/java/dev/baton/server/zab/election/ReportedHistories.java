package dev.baton.server.zab.election;

import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.discovery.EpochAgreement;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.Zxid;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Implements the rule that protects acknowledged writes from members that return with an empty disk or an old disk
 * image.
 *
 * <ol>
 *   <li>Every member stores a <em>mark</em> for each voter: the latest history that the voter is known to have had.
 *   <li>A voter whose history is behind its mark has lost data.
 *   <li>A new leader needs votes and promises from a quorum of voters that have not lost data, or else from all voters.
 *   <li>A serving member keeps no mark beyond its leader's history.
 *   <li>A member that has just started waits for voters that it has not heard from; see {@link Election#awaitVoters}.
 * </ol>
 *
 * <p>A mark covers only what survives a crash: an epoch on the voter's disk, and transactions that are both committed
 * and on that disk. A voter that has lost data takes part in elections like any other; only {@link ElectionPolicy} treats it
 * differently.
 */
public final class ReportedHistories {
    private final long self;
    private final SortedMap<Long, HistoryEnd> marks = new TreeMap<>();

    /** The histories that voters have reported since this member last stopped leading or following. */
    private final SortedMap<Long, HistoryEnd> currentHistories = new TreeMap<>();

    private QuorumVerifier quorum;
    private boolean forced;
    private boolean diskIsNew;
    private boolean diverged;

    /**
     * The leader under which this member is serving, and its epoch. The leader is {@link Vote#NOBODY} while it is not
     * serving.
     */
    private long leader = Vote.NOBODY;

    private long epoch;
    private long changeCount;

    ReportedHistories(long self, QuorumVerifier quorum) {
        this.self = self;
        this.quorum = quorum;
    }

    /**
     * Loads the voters' high-water marks that this member has stored: the latest history that each voter is known to
     * have had.
     *
     * @param newDisk whether this member has never promised an epoch and has no transactions
     * @param forcedByOperator whether an operator has decided to continue without the data of missing voters. This
     *     applies until this member serves
     */
    public void restore(Map<Long, HistoryEnd> stored, boolean newDisk, boolean forcedByOperator) {
        marks.putAll(stored);
        diskIsNew = newDisk;
        forced = forcedByOperator;
    }

    void configure(QuorumVerifier deciding) {
        quorum = deciding;
    }

    // ---- detecting lost data ----

    /** Returns whether a voter has lost data, that is, it reports an earlier history than it is known to have had. */
    public boolean hasLostData(long voter) {
        HistoryEnd now = currentHistories.get(voter);
        return now != null && now.compareTo(mark(voter)) < 0;
    }

    /** Returns whether the promises of these voters are enough to establish a leader. */
    public boolean suffice(LongPredicate supporters) {
        return quorum.isQuorum(supporters)
                && (forced || ElectionPolicy.haveAllWrites(quorum, quorum.voters(supporters), votersWithLostData()));
    }

    boolean includeAllVoters(LongPredicate supporters) {
        return missingFrom(supporters).isEmpty();
    }

    /** Returns the voters with any weight that are not among the given supporters of a candidate. */
    public SortedSet<Long> missingFrom(LongPredicate supporters) {
        return ElectionPolicy.missing(quorum, quorum.voters(supporters));
    }

    /** Returns whether a leader with these supporters may lack writes that the ensemble has acknowledged. */
    public boolean mayLackWrites(LongPredicate supporters) {
        // A write can be missing only if the absent voters and those that lost data could have formed its quorum.
        return !quorum.isQuorum(voter -> supporters.test(voter) && !hasLostData(voter))
                && quorum.isQuorum(voter -> !supporters.test(voter) || hasLostData(voter));
    }

    /** Returns the voters that report an earlier history than they are known to have had. */
    public SortedSet<Long> votersWithLostData() {
        return quorum.voters(this::hasLostData);
    }

    boolean isForced() {
        return forced;
    }

    /**
     * Sets whether this member's data differs from a quorum's. Wrong data is worse than lost data, because it must not
     * win even if it is the latest. A diverged member therefore neither votes nor promises, and only joins a leader
     * that others have elected.
     */
    public void setDiverged(boolean differs) {
        diverged = differs;
    }

    boolean isDiverged() {
        return diverged;
    }

    // ---- high-water marks ----

    /** Returns each voter's high-water mark: the latest history that it is known to have had. */
    public SortedMap<Long, HistoryEnd> marks() {
        return Collections.unmodifiableSortedMap(marks);
    }

    /**
     * Returns the latest history that a voter is known to have had, or the empty history if nothing is known about that
     * voter.
     */
    public HistoryEnd mark(long voter) {
        return marks.getOrDefault(voter, HistoryEnd.NONE);
    }

    /** Returns what this member, whose history ends here, tells the others. */
    public HistoryReport report(HistoryEnd present) {
        SortedMap<Long, HistoryEnd> shared = new TreeMap<>(marks);
        HistoryEnd own = mark(self);
        // After the loss of a log file, this member's mark is the end of its epoch, which it will never reach. A voter
        // that kept such a mark would distrust this member even after its repair, so say only that something is
        // missing.
        if (Zxid.counter(own.zxid()) == Zxid.COUNTER_MAX) {
            shared.put(self, earlier(own, new HistoryEnd(own.epoch(), present.zxid() + 1)));
        }
        return new HistoryReport(present, shared);
    }

    /** Returns a counter that is incremented whenever a voter's high-water mark changes. */
    public long changeCount() {
        return changeCount;
    }

    /** Returns the highest epoch that any voter is known to have reached. A new leader must choose a higher one. */
    public long highestEpoch() {
        return marks.values().stream().mapToLong(HistoryEnd::epoch).max().orElse(0);
    }

    /**
     * Records that a voter has this history durably on disk. Returns whether that raised the voter's high-water mark.
     */
    public boolean raise(long voter, HistoryEnd end) {
        boolean higher =
                quorum.isVoter(voter) && end.epoch() <= EpochAgreement.EPOCH_MAX && end.compareTo(mark(voter)) > 0;
        if (higher) {
            marks.put(voter, end);
            changeCount++;
        }
        return higher;
    }

    /**
     * Records that this member is serving, and lowers the voters' high-water marks to the history that it got from its
     * leader.
     *
     * <p>A higher mark may come from a history that the ensemble has abandoned, for example in a restore. Its voter
     * could never reach it, and so would appear to have lost data, which could block later elections. If a higher mark
     * is valid, the leader will send it again.
     */
    public void onServing(long servingLeader, HistoryEnd history) {
        leader = servingLeader;
        epoch = history.epoch();
        // The operator has accepted the losses so far, not future ones.
        forced = false;
        marks.keySet().removeIf(voter -> !quorum.isVoter(voter));
        marks.replaceAll((voter, mark) -> earlier(mark, history));
        changeCount++;
        recordHistory(self, history);
        raise(self, history);
        // Record the leader's high-water mark here, because an Apache ZooKeeper leader does not report it.
        raise(leader, new HistoryEnd(epoch, 0));
    }

    /**
     * Records that this member has stopped leading or following. Forgets the reported histories, because voters may
     * come back with different disks.
     */
    public void onRoleLost() {
        leader = Vote.NOBODY;
        currentHistories.clear();
    }

    /**
     * Merges a voter's high-water mark, as reported by another member. While this member is serving, it ignores marks
     * from epochs later than the leader's.
     */
    private void merge(long from, long voter, HistoryEnd mark) {
        if (leader == Vote.NOBODY) {
            raise(voter, mark);
        } else if (mark.epoch() <= epoch) {
            // Trust only the leader about the transactions of its epoch. Another sender may have a different history
            // with the same epoch number.
            raise(voter, from == leader ? mark : earlier(mark, new HistoryEnd(epoch, 0)));
        }
    }

    private static HistoryEnd earlier(HistoryEnd one, HistoryEnd other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    // ---- the voters' current histories ----

    /** Records a voter's current history. */
    public void recordHistory(long voter, HistoryEnd end) {
        currentHistories.put(voter, end);
    }

    /** Returns the history that a voter has reported, or the empty history if it has reported none. */
    public HistoryEnd historyOf(long voter) {
        return currentHistories.getOrDefault(voter, HistoryEnd.NONE);
    }

    /** Records that this member has promised an epoch, so that it no longer counts as having a new, empty disk. */
    public void onPromise() {
        diskIsNew = false;
    }

    /** Merges the history information in a notification. */
    void onNotification(long from, Notification notification) {
        HistoryReport report = notification.report();
        if (report == null) {
            infer(from, notification.state(), notification.vote());
        } else {
            report.reported().forEach((voter, mark) -> merge(from, voter, mark));
            recordHistory(from, report.present());
        }
    }

    /**
     * Infers a voter's history from its vote, for members that do not report their history, such as Apache ZooKeeper's.
     */
    private void infer(long from, PeerState state, Vote vote) {
        if (!vote.hasCandidate()) {
            return;
        }
        HistoryEnd candidate = new HistoryEnd(vote.peerEpoch(), vote.zxid());
        if (state != PeerState.LOOKING) {
            if (vote.leader() != self) {
                // Forget the voter's reported history, since its leader will bring it up to date.
                currentHistories.remove(from);
            }
        } else if (vote.leader() == from) {
            // The voter's last transactions may be uncommitted, so raise its high-water mark only to the start of the
            // epoch.
            merge(from, from, new HistoryEnd(vote.peerEpoch(), 0));
            recordHistory(from, candidate);
        } else {
            // Use the candidate's history as an upper bound: nobody votes for a candidate that is behind its own
            // history.
            currentHistories.putIfAbsent(from, candidate);
        }
        if (diskIsNew && vote.peerEpoch() > 0) {
            // This member has an empty disk, and the sender keeps no record of whether it had data before. Assume that
            // it did, and treat it as having lost data.
            raise(self, new HistoryEnd(vote.peerEpoch(), 0));
        }
    }
}
