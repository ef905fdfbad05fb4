package dev.baton.server.zab.election;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.JointQuorum;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.Zxid;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One member's side of fast leader election. While this member has a leader, it also answers members that are looking
 * for one.
 *
 * <p>While looking for a leader, a member has a round and a proposal. A better vote in the same round replaces the
 * proposal, and a vote from a later round moves the member to that round. When a quorum agrees with the proposal, the
 * member waits for {@link ElectionSettings#finalizeWaitNanos()}. If no better vote arrives, the proposal becomes the
 * {@link #result()}.
 *
 * <p>A member can also join an established ensemble without a new election, provided that a quorum names the same
 * leader and that leader confirms that it is leading.
 *
 * <p>A quorum is not always enough. If its members may be missing data that another voter has, this member holds back
 * the result; see {@link ReportedHistories} for the rule and {@link #hold()} for the current reason.
 *
 * <p>This class is not thread-safe. Round numbers carry over from one election to the next. They are lost on restart,
 * which is harmless.
 *
 * @protocol quorum-wire.md#3-fast-leader-election
 */
public final class Election {
    /** The result of {@link #deadlineNanos()} if there is no deadline. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final long UNUSABLE_ZXID = -1;

    /**
     * Caps the interval at which this member resends its vote while a quorum agrees but more voters are still awaited.
     * The value is a multiple of the minimum resend interval.
     */
    private static final int HELD_BACKOFF_FACTOR_MAX = 10;

    /** The number of resent votes that a member may leave unanswered before it is considered down. */
    private static final int UNANSWERED_MAX = 2;

    private final long self;
    private EnsembleConfig config;
    private QuorumVerifier quorum;
    private final ElectionSettings settings;
    private final ElectionOutbox out;
    private final ReceivedVotes looking = new ReceivedVotes();
    private final ReceivedVotes settled = new ReceivedVotes();
    private final SortedSet<Long> reachable = new TreeSet<>();

    /** The last notification of each connected voter, whatever its round and whether or not it was counted. */
    private final ReceivedVotes latest = new ReceivedVotes();

    /** Voters whose last vote is not counted yet because its candidate {@linkplain #lacksSupport lacks support}. */
    private final SortedSet<Long> deferred = new TreeSet<>();

    /**
     * Voters from which no better vote is expected, because they are silent or have sent a notification without a
     * candidate.
     */
    private final SortedSet<Long> abstaining = new TreeSet<>();

    /** The time of the last notification of each voter since this member started. */
    private final SortedMap<Long, Long> heardAt = new TreeMap<>();

    /**
     * The deadlines until which this member waits for voters that it has not heard from. The first applies if the
     * candidate has data, and the second if the candidate is empty.
     */
    private long awaitedWithDataUntil = Long.MIN_VALUE;

    private long awaitedWithoutDataUntil = Long.MIN_VALUE;

    /** Whether any voter has named a candidate with data since this member started. */
    private boolean dataHeard;

    private @Nullable Hold hold;

    /** Whether the last election was decided unanimously. */
    private boolean unanimous;

    /** Whether the last election chose a leader that has not established its epoch. */
    private boolean lastDecisionUnconfirmed;

    /**
     * Whether this member refrains from voting until it hears from a voter, because it may be unable to receive
     * messages.
     */
    private boolean withholdsVote;

    /** Whether this member ignores votes and sends none, until the next {@link #start}. */
    private boolean abstains;

    private final ReportedHistories histories;

    /** Whether to trust the member list in a leader's notification. False if all members have the same list. */
    private boolean trustsLeadersMembership;

    private PeerState state = PeerState.LOOKING;
    private long round;
    private Vote initial = Vote.ofNonVoter(0);
    private Vote proposal = initial;
    private Vote current = initial;
    private EnsembleId ensemble = EnsembleId.NONE;
    private long resendAt = NEVER;
    private long resendIntervalNanos;
    private long finalizeAt = NEVER;
    private @Nullable ElectionResult result;
    private boolean relaysVotes;

    public Election(long self, EnsembleConfig config, ElectionSettings settings, ElectionOutbox out) {
        this.self = self;
        this.config = config;
        this.quorum = QuorumVerifier.of(config);
        this.settings = settings;
        this.out = out;
        this.histories = new ReportedHistories(self, quorum);
    }

    /** Returns what this member knows about the histories of the voters. */
    public ReportedHistories histories() {
        return histories;
    }

    /**
     * Sends the voters' high-water marks, which are used to detect data loss, to all members that understand them.
     * These notifications carry no vote, because a member that has just lost its leader could otherwise take a delayed
     * one as proof that the leader is still leading.
     */
    public void sendReports() {
        Notification report = new Notification(PeerState.OBSERVING, Vote.ofNonVoter(round), "");
        histories.reporters().forEach(member -> out.send(member, report));
    }

    /**
     * Makes this member pass on the best vote that it has heard, even if it is not a voter. Another member may know a
     * later configuration that makes this member a voter, and may be waiting for its vote. Members that know no such
     * configuration ignore the vote.
     */
    public void relayVotes() {
        relaysVotes = true;
    }

    /**
     * Makes this member accept a leader that is followed by a quorum of the leader's own member list, since lists
     * differ during a rolling restart. A member that is not in the leader's list follows it as a non-voter.
     */
    public void trustLeadersMembership() {
        trustsLeadersMembership = true;
    }

    /**
     * Changes the configuration. If this member is looking for a leader, the caller must call {@link #start}
     * afterwards.
     *
     * @param active the active configuration, which this member reports. Only its voters can be elected, because
     *     members that do not know a later configuration would not vote for anyone else
     * @param deciding the quorum whose votes count, covering the active and any pending configuration
     */
    public void configure(EnsembleConfig active, QuorumVerifier deciding) {
        config = active;
        quorum = deciding;
        histories.configure(deciding);
    }

    /** Adopts a designated leader without an election, and returns the vote for it. */
    public Vote adoptLeader(PeerState role, long leader, long lastZxid, long currentEpoch) {
        state = role;
        current = new Vote(leader, lastZxid, round, currentEpoch);
        result = null;
        unanimous = false;
        finalizeAt = NEVER;
        return current;
    }

    /**
     * Makes a member that has just started wait for the voters that it has not heard from. Those voters may be the only
     * ones that know that this member and the rest of its quorum have lost data. The member still follows a leader that
     * another member is already following, because that other member has done the waiting.
     *
     * @param withDataUntil the deadline if the candidate has data
     * @param withoutDataUntil the deadline if the candidate would start a new, empty ensemble
     */
    public void awaitVoters(long withDataUntil, long withoutDataUntil) {
        awaitedWithDataUntil = withDataUntil;
        awaitedWithoutDataUntil = withoutDataUntil;
    }

    /**
     * Returns why this member is not finishing the election even though a quorum agrees on a leader, or null if nothing
     * holds it back.
     */
    public @Nullable Hold hold() {
        return isUndecided() ? hold : null;
    }

    /** Returns the voters that have sent nothing since this member started. */
    public SortedSet<Long> unheardVoters() {
        SortedSet<Long> unheard = new TreeSet<>(quorum.voters());
        unheard.removeAll(heardAt.keySet());
        unheard.remove(self);
        return unheard;
    }

    /**
     * Returns the reachable voter with the latest history among those that are also looking for a leader. Ignores
     * Apache ZooKeeper members and members that have no transactions from an ensemble.
     */
    public OptionalLong bestLookingVoter() {
        OptionalLong best = OptionalLong.empty();
        HistoryEnd latest = HistoryEnd.NONE;
        for (long voter : reachable) {
            Notification last = isUndecided() && isOtherVoter(voter) ? looking.of(voter) : null;
            HistoryReport report = last != null && last.state() == PeerState.LOOKING ? last.report() : null;
            if (report != null
                    && Zxid.epoch(report.present().zxid()) > 0
                    && report.present().compareTo(latest) > 0) {
                best = OptionalLong.of(voter);
                latest = report.present();
            }
        }
        return best;
    }

    /** Returns whether any voter has named a candidate with data since this member started. */
    public boolean hasHeardOfData() {
        return dataHeard;
    }

    /**
     * Returns whether a voter has been heard from recently. The connection state is not a reliable indicator: a
     * connection can stay open after its host has failed, and a running leader closes it when it drops a silent
     * follower.
     */
    public boolean isAnswering(long voter, long nowNanos) {
        Long last = heardAt.get(voter);
        return last != null && nowNanos - last <= UNANSWERED_MAX * resendIntervalWhileHeldNanos();
    }

    /**
     * Returns whether this member may promise an epoch to the leader that it has chosen.
     *
     * @param leaderExchangesMarks whether that leader tracks which voters have lost data. A leader that does not would
     *     count the promise of such a voter like any other
     */
    public boolean mayPromise(boolean leaderExchangesMarks) {
        return isIntact() || !histories.isDiverged() && (leaderExchangesMarks || unanimous || histories.isForced());
    }

    private boolean isIntact() {
        return !histories.hasLostData(self) && !histories.isDiverged();
    }

    /**
     * Begins a new election round.
     *
     * @param lastZxid the last zxid in this member's history
     * @param currentEpoch the epoch of that history
     */
    public void start(long nowNanos, long lastZxid, long currentEpoch) {
        withholdsVote = false;
        beginElection(nowNanos, lastZxid, currentEpoch);
    }

    /**
     * Starts a new round after this member has not heard from the others for a long time. It may be able to send but
     * not receive, in which case the others could elect it and it would never know. It therefore does not stand as a
     * candidate until it hears from a voter.
     */
    public void startWithoutVote(long nowNanos, long lastZxid, long currentEpoch) {
        withholdsVote = true;
        beginElection(nowNanos, lastZxid, currentEpoch);
    }

    /** Enters the looking state, but stays out of the election until {@link #start}. */
    public void abstain() {
        abstains = true;
        state = PeerState.LOOKING;
        result = null;
    }

    private void beginElection(long nowNanos, long lastZxid, long currentEpoch) {
        histories.recordHistory(self, new HistoryEnd(currentEpoch, lastZxid));
        // A diverged member must not win even if its history is the latest, because it would spread its bad data.
        boolean candidate = config.isVoter(self) && !histories.isDiverged();
        initial = candidate ? new Vote(self, lastZxid, round, currentEpoch) : Vote.ofNonVoter(round);

        beginRound(nowNanos);
    }

    private void beginRound(long nowNanos) {
        abstains = false;
        abstaining.clear();
        state = PeerState.LOOKING;
        round++;
        initial = initial.inRound(round);
        proposal = initial;
        ensemble = EnsembleId.NONE;
        result = null;
        finalizeAt = NEVER;
        looking.clear();
        settled.clear();

        deferred.clear();
        resendIntervalNanos = settings.notifyMinNanos();
        resendAt = nowNanos + resendIntervalNanos;
        sendToAll();
        // A sole voter is already a quorum.
        reconsider(nowNanos);
    }

    /** Stops waiting for this voter in the current round, until it sends something. */
    public void markSilent(long nowNanos, long peer) {
        if (isUndecided() && quorum.isVoter(peer)) {
            abstaining.add(peer);
            reconsider(nowNanos);
        }
    }

    /** Returns the result, or null while there is none. */
    public @Nullable ElectionResult result() {
        return result;
    }

    /**
     * Returns the vote that this member sends: its proposal while it is looking for a leader, and afterwards the vote
     * that elected the leader.
     */
    public Vote vote() {
        return state == PeerState.LOOKING ? proposal : current;
    }

    /** Returns the time at which the caller must call {@link #onDeadline}. */
    public long deadlineNanos() {
        return isUndecided() ? Math.min(resendAt, finalizeAt) : NEVER;
    }

    /**
     * Records that the leader has established {@code epoch}. From then on, this member includes that epoch in the vote
     * that it sends to joining members, so that the votes of all followers match.
     */
    public void established(long epoch) {
        current = current.withPeerEpoch(epoch);
        lastDecisionUnconfirmed = false;
    }

    /**
     * Returns whether an elected member is about to lead but may not be accepting learners yet: it is reachable, and
     * its last vote matches this member's vote for it. A leader that has established an epoch sends a different vote.
     */
    public boolean isAboutToLead(long elected) {
        return reachable.contains(elected) && proposal.leader() == elected && agrees(elected);
    }

    /**
     * Resends this member's vote to the member that it elected, to make that member reply with its current vote. This
     * is the only way to find out that the elected member has joined another leader or left the election.
     */
    public void resendVoteTo(long elected) {
        out.send(elected, new Notification(PeerState.LOOKING, proposal, config.text()).of(ensemble));
    }

    /**
     * Returns whether a vote is newer than the one that decided this member's last election. A vote is newer if it
     * belongs to a later round or, since votes only improve within a round, if it names a better candidate in the same
     * round.
     */
    public boolean isSupersededBy(Vote vote) {
        return vote.round() == current.round()
                ? vote.leader() != current.leader() && beats(vote, current)
                : vote.round() > current.round();
    }

    /** Returns whether a member's last vote matches this member's proposal. */
    public boolean agrees(long member) {
        Notification last = looking.of(member);
        return last != null && last.vote().equals(proposal);
    }

    /** Handles a new election connection to a member. That member may have missed earlier messages. */
    public void onReachable(long nowNanos, long peer) {
        reachable.add(peer);
        if (isUndecided() && isOtherVoter(peer)) {
            send(peer);
            reconsider(nowNanos);
        } else if (state != PeerState.LOOKING) {
            // Send this member's vote for its current leader without being asked. A peer with optional SASL sends
            // nothing until the first bytes show whether this member authenticates.
            send(peer);
        }
    }

    /** Handles a closed election connection. */
    public void onUnreachable(long nowNanos, long peer) {
        reachable.remove(peer);
        latest.remove(peer);
        if (isUndecided()) {
            // The lost peer may be the last one whose vote this member was waiting for.
            reconsider(nowNanos);
        }
    }

    /** Checks whether a deadline has passed. */
    public void onDeadline(long nowNanos) {
        if (!isUndecided()) {
            return;
        }
        if (nowNanos >= finalizeAt) {
            decide(proposal);
        } else if (nowNanos >= resendAt) {
            long longest = hold == null ? settings.notifyMaxNanos() : resendIntervalWhileHeldNanos();
            resendIntervalNanos = Math.min(resendIntervalNanos * 2, longest);
            resendAt = nowNanos + resendIntervalNanos;
            // Notifications can be lost, so resend with exponential backoff.
            sendToAll();
        }
    }

    /** Handles a notification from another member. */
    public void onNotification(long nowNanos, long from, Notification notification) {
        if (from == self) {
            return;
        }
        if (quorum.isVoter(from)) {
            heardAt.put(from, nowNanos);

            dataHeard |= notification.vote().zxid() > Zxid.NONE
                    || notification.vote().peerEpoch() > 0;
        }
        SortedSet<Long> knownLosses = histories.votersWithLostData();
        histories.onNotification(from, notification);
        boolean newLoss = !knownLosses.containsAll(histories.votersWithLostData());
        boolean wasHidden = hidesVote();
        if (quorum.isVoter(from)) {
            latest.put(from, notification);
            deferred.remove(from);
        }
        countVote(nowNanos, from, notification);
        retryDeferredVotes(nowNanos);
        if (wasHidden && !hidesVote()) {
            // This member has stopped withholding its vote from Apache ZooKeeper members. Resend the vote, since they
            // have so far received only notifications without a candidate.
            sendToAll();
        } else if (newLoss && isUndecided()) {
            // Tell the other voters about the data loss, since they may have counted a vote without knowing of it.
            histories.reporters().stream().filter(this::isOtherVoter).forEach(this::send);
        }
        // Reevaluate the election even if the notification had no valid vote, since it can still add or remove a reason
        // to wait for more voters.
        if (isUndecided() && (newLoss || hold != null || isWithoutData(proposal))) {
            reconsider(nowNanos);
        }
    }

    private void countVote(long nowNanos, long from, Notification notification) {
        long leader = notification.vote().leader();
        // Ignore a notification that only reports the voters' histories (see sendReports) and carries no vote.
        if (notification.state() != PeerState.LOOKING && leader == Vote.NOBODY) {
            return;
        }
        replyIfLooking(from, notification);
        if (!isUndecided() || !quorum.isVoter(from)) {
            // The vote doesn't count, because the election is over or the sender is not a voter. Still update the
            // stored vote, since agrees() needs each voter's latest one.
            looking.replace(from, notification);
            return;
        }
        onVoterHeard(from, leader != Vote.NOBODY);
        if (!quorum.isVoter(leader)) {
            // The vote is unusable. But if it names no candidate, its sender has just abstained, which can complete the
            // election.
            reconsider(nowNanos);
            return;
        }
        switch (notification.state()) {
            case LOOKING -> onVote(nowNanos, from, notification);
            case FOLLOWING, LEADING -> onSettled(from, notification);
            case OBSERVING -> {
                // Observers do not vote, so their reports do not count.
            }
        }
    }

    /** Handles a notification from a member of another ensemble. It gets a reply, but its vote does not count. */
    public void onForeignNotification(long nowNanos, long from, Notification notification) {
        if (quorum.isVoter(from)) {
            heardAt.put(from, nowNanos);
        }
        replyIfLooking(from, notification);
        if (isUndecided()) {
            reconsider(nowNanos);
        }
    }

    private void onVoterHeard(long from, boolean votes) {
        if (votes) {
            abstaining.remove(from);
        } else {
            abstaining.add(from);
        }
        if (withholdsVote) {
            withholdsVote = false;
            sendToAll();
        }
    }

    /**
     * Replies to a member that is looking for a leader, whether or not its vote counts. Members that have a leader get
     * no reply. A non-voter also doesn't reply to a voter just because their rounds differ, since the voter would reply
     * in turn and the exchange would never end.
     */
    private void replyIfLooking(long from, Notification notification) {
        if (notification.state() != PeerState.LOOKING) {
            return;
        }
        boolean behind = config.isVoter(self) && notification.vote().round() < round;
        // The sender may have elected this member, which has since stopped trying to lead. Reply, because the sender
        // has no other way to find out.
        boolean withdrawn = abstains
                && notification.vote().leader() == self
                && notification.vote().round() == round;
        if (state != PeerState.LOOKING || !quorum.isVoter(from) || behind || withdrawn) {
            send(from);
        }
    }

    private void onVote(long nowNanos, long from, Notification notification) {
        if (histories.isDiverged()) {
            return;
        }
        Vote vote = notification.vote();
        // A non-voter that relays votes must adopt a voter's round, even an earlier round, because no voter ever adopts
        // a non-voter's round. If partitioned voters are in different rounds, the non-voter stays in the round that it
        // joined first.
        boolean joins = relaysVotes && !config.isVoter(self) && vote.round() != round && looking.isEmpty();
        if (vote.zxid() == UNUSABLE_ZXID || vote.round() < round && !joins) {
            return;
        }
        if (lacksSupport(vote)) {
            deferred.add(from);
            return;
        }
        if (vote.leader() == self && initial.leader() == self && vote.beats(initial)) {
            // The other members are still relaying a vote for this member from before it lost data. Only a later round
            // makes them drop that vote.
            round = vote.round();
            beginRound(nowNanos);
            return;
        }
        if (vote.round() > round || joins) {
            // Votes from different rounds cannot be combined, so start over from this member's own candidacy.
            round = vote.round();
            looking.clear();
            boolean better = beats(vote, initial);
            propose(better ? vote : initial.inRound(round), better ? notification.ensemble() : EnsembleId.NONE);
        } else if (beats(vote, proposal)) {
            propose(vote, notification.ensemble());
        } else if (beats(proposal, vote)) {
            // Resend the better proposal. The sender may have missed it while it still had a leader or was waiting for
            // its disk.
            send(from);
        }
        looking.put(from, notification);
        reconsider(nowNanos);
    }

    /**
     * Returns whether a vote must be deferred because it names a newly added Apache ZooKeeper member that too few of
     * the active voters have in their files.
     *
     * <p>Such a member stands as a candidate as soon as its own file lists it, but members that still have the old file
     * ignore votes for it. Adopting the vote too early would stall the election, because this member needs a quorum of
     * the active list and cannot withdraw its proposal within a round. Ignoring the vote for good would stall it too:
     * once their files list the candidate, Apache ZooKeeper members vote for nobody else. Deferring a vote is safe,
     * since the network can delay votes anyway.
     */
    private boolean lacksSupport(Vote vote) {
        long candidate = vote.leader();
        return trustsLeadersMembership
                && !config.isVoter(candidate)
                && !histories.reporters().contains(candidate)
                && !QuorumVerifier.of(config)
                        .isQuorum(voter -> config.isVoter(voter) && (voter == self || accepts(voter, candidate)));
    }

    /** Returns whether a connected voter has voted for the candidate, or has it as a voter in its file. */
    private boolean accepts(long voter, long candidate) {
        Notification last = latest.of(voter);
        if (last == null) {
            return false;
        }
        EnsembleConfig file = Notification.parseConfig(last.config());
        return last.vote().leader() == candidate || file != null && file.isVoter(candidate);
    }

    /** Counts the deferred votes whose candidates now have enough support. Their senders may not resend them soon. */
    private void retryDeferredVotes(long nowNanos) {
        for (long voter : List.copyOf(deferred)) {
            Notification last = latest.of(voter);
            if (deferred.remove(voter) && last != null && isUndecided()) {
                onVote(nowNanos, voter, last);
            }
        }
    }

    private void onSettled(long from, Notification notification) {
        Vote vote = notification.vote();
        settled.put(from, notification);
        if (vote.round() == round) {
            looking.put(from, notification);
            // Votes from the current round don't prove that the leader has established its epoch, so apply the same
            // checks as for electing this member's own proposal.
            if (hasSettledQuorum(looking, notification) && holdCause(vote, supporters(looking, notification)) == null) {
                decide(vote);
                return;
            }
        }
        // A quorum already follows a leader, and that leader confirms that it is leading. Join it, whatever the round.
        if (hasSettledQuorum(settled, notification)) {
            round = vote.round();
            decide(vote);
        }
    }

    private boolean hasSettledQuorum(ReceivedVotes votes, Notification settledVote) {
        Vote vote = settledVote.vote();
        // Other members may still name this member as their leader after it has restarted and lost data. So accept
        // votes for this member only if they are from the current round, and only if this member has lost no data or
        // has cast the same vote itself.
        boolean confirmed = vote.leader() == self
                ? vote.round() == round && (proposal.equals(vote) || isIntact())
                : votes.leaderConfirms(vote.leader());
        return confirmed && quorumOf(vote.leader()).isQuorum(supporters(votes, settledVote));
    }

    /** Returns a predicate that matches the voters that have cast the wanted vote. */
    private LongPredicate supporters(ReceivedVotes votes, Notification wanted) {
        boolean selfAgrees = votes == looking && proposal.equals(wanted.vote());
        return voter -> voter == self ? selfAgrees : votes.hasGiven(voter, wanted);
    }

    private QuorumVerifier quorumOf(long leader) {
        Notification leaderVote = trustsLeadersMembership ? settled.of(leader) : null;
        if (leaderVote == null) {
            return quorum;
        }
        EnsembleConfig list =
                Notification.parseConfig(leaderVote.inForce().isEmpty() ? leaderVote.config() : leaderVote.inForce());
        return list == null ? quorum : QuorumVerifier.of(list);
    }

    private void propose(Vote vote, EnsembleId ofVote) {
        proposal = vote;
        ensemble = ofVote;
        finalizeAt = NEVER;
        sendToAll();
    }

    /** Returns why the votes of a quorum do not elect their candidate, or null if they do. */
    private Hold.@Nullable Cause holdCause(Vote vote, LongPredicate supporters) {
        if (histories.isForced()) {
            return null;
        }
        if (isWithoutData(vote) && settings.mustNotBeginEmpty()) {
            return Hold.Cause.MUST_NOT_BEGIN_EMPTY;
        }
        if (!histories.suffice(supporters)) {
            return Hold.Cause.LOST_DATA;
        }
        if (isWithoutData(vote)
                && settings.emptyStart() == ElectionSettings.EmptyStart.ALL_VOTERS
                && !histories.includeAllVoters(supporters)) {
            return Hold.Cause.NEW_ENSEMBLE;
        }
        // Unless all voters agree, don't elect an empty candidate if any voter has named a candidate with data. The
        // check for lost data misses this case when the empty members never had any, for example when one server grows
        // to three.
        return isWithoutData(vote) && dataHeard && !histories.includeAllVoters(supporters)
                ? Hold.Cause.DATA_ELSEWHERE
                : null;
    }

    /** Starts, continues or cancels the wait for a better vote. */
    private void reconsider(long nowNanos) {
        Notification wanted = new Notification(PeerState.LOOKING, proposal, "");
        LongPredicate supporters = supporters(looking, wanted);
        if (hold != null) {
            hold = null;
            finalizeAt = NEVER;
        }
        if (proposal.leader() == Vote.NOBODY || !quorum.isQuorum(supporters)) {
            finalizeAt = NEVER;
            // Only one of the old and new configurations has a quorum. Record that as the reason for waiting, so that
            // the operator can see it.
            if (quorum instanceof JointQuorum both
                    && (both.present().isQuorum(supporters) || both.next().isQuorum(supporters))
                    && proposal.leader() != Vote.NOBODY) {
                holdBack(nowNanos, new Hold(Hold.Cause.OTHER_LIST, histories.missingFrom(supporters)), NEVER);
            }
            return;
        }
        Hold.Cause cause = holdCause(proposal, supporters);
        long awaitedUntil = isWithoutData(proposal) ? awaitedWithoutDataUntil : awaitedWithDataUntil;
        if (cause != null) {
            holdBack(nowNanos, new Hold(cause, histories.missingFrom(supporters)), NEVER);
        } else if (nowNanos < awaitedUntil && !unheardVoters().isEmpty()) {
            holdBack(nowNanos, new Hold(Hold.Cause.UNHEARD, unheardVoters()), awaitedUntil);
        } else if (allPeersReplied(wanted)) {
            // No better vote is expected, so skip the finalize wait.
            decide(proposal);
        } else if (finalizeAt == NEVER) {
            finalizeAt = nowNanos + settings.finalizeWaitNanos();
        }
    }

    private void holdBack(long nowNanos, Hold reason, long untilNanos) {
        hold = reason;
        finalizeAt = untilNanos;
        // Keep resending the vote at short intervals. A former leader that has just lost its quorum doesn't vote until
        // it receives a vote.
        resendAt = Math.min(resendAt, nowNanos + resendIntervalWhileHeldNanos());
    }

    private long resendIntervalWhileHeldNanos() {
        return Math.min(HELD_BACKOFF_FACTOR_MAX * settings.notifyMinNanos(), settings.notifyMaxNanos());
    }

    /** Returns whether the candidate of a vote has no transaction and was never part of an ensemble. */
    public static boolean isWithoutData(Vote vote) {
        return vote.zxid() == Zxid.NONE && vote.peerEpoch() == 0;
    }

    /** Returns whether all voters that could still send a better vote have cast the wanted one. */
    private boolean allPeersReplied(Notification wanted) {
        // Don't skip the wait for a better vote if the last election failed to establish a leader. In a partial
        // partition, another member may still relay a better vote from a voter that this member cannot reach, and
        // deciding too early would force everyone into a new round.
        boolean skipsSilent = settings.decideWhenReachableAgree() && !lastDecisionUnconfirmed;
        for (long voter : quorum.voters()) {
            boolean agrees = voter == self || looking.hasGiven(voter, wanted);
            boolean silent = !reachable.contains(voter) || abstaining.contains(voter);
            boolean skipped = skipsSilent && silent;
            if (!agrees && !skipped) {
                return false;
            }
        }
        return true;
    }

    private void decide(Vote vote) {
        PeerState role;
        if (config.isObserver(self) && !quorum.isVoter(self)) {
            role = PeerState.OBSERVING;
        } else {
            role = vote.leader() == self ? PeerState.LEADING : PeerState.FOLLOWING;
        }
        state = role;
        current = vote;
        unanimous = histories.includeAllVoters(supporters(looking, new Notification(PeerState.LOOKING, vote, "")));
        finalizeAt = NEVER;
        result = new ElectionResult(role, vote);
        lastDecisionUnconfirmed = true;
    }

    private boolean beats(Vote challenger, Vote holder) {
        // A member with zero weight can never be elected.
        return quorum.weight(challenger.leader()) != 0 && challenger.beats(holder);
    }

    private boolean isUndecided() {
        return state == PeerState.LOOKING && result == null && !abstains;
    }

    private boolean isOtherVoter(long peer) {
        return peer != self && quorum.isVoter(peer);
    }

    private void sendToAll() {
        for (long voter : quorum.voters()) {
            if (isOtherVoter(voter)) {
                send(voter);
            }
        }
    }

    private void send(long to) {
        out.send(to, notificationFor(to));
    }

    /**
     * Returns whether this member withholds its vote from Apache ZooKeeper members. It does so while it waits for
     * missing voters, because Apache ZooKeeper does not wait for them. An Apache ZooKeeper member that received the
     * vote would finish its election and wait for this member until {@code initLimit} expired, ignoring the missing
     * voter if it arrived meanwhile.
     */
    private boolean hidesVote() {
        return isUndecided() && (awaitsAllVoters() || awaitsBothLists());
    }

    /** Returns whether this member has lost data, and some voter, which may have that data, has not voted yet. */
    private boolean awaitsAllVoters() {
        return histories.hasLostData(self)
                && !histories.isForced()
                && !histories.includeAllVoters(voter -> voter == self || looking.of(voter) != null);
    }

    /** Returns whether the member lists differ, and the voters in this election are not a quorum of both. */
    private boolean awaitsBothLists() {
        return trustsLeadersMembership && quorum instanceof JointQuorum && !quorum.isQuorum(this::isTakingPart);
    }

    /**
     * Returns whether a voter is looking for a leader, or has already elected the candidate that this member proposes.
     */
    private boolean isTakingPart(long voter) {
        Notification last = latest.of(voter);
        return voter == self || last != null && (last.state() == PeerState.LOOKING || agrees(voter));
    }

    /**
     * Returns the notification to send to another member. While looking for a leader, an observer sends no vote unless
     * it {@linkplain #relayVotes relays} the votes of others. Neither does a member that may be unable to receive.
     */
    private Notification notificationFor(long to) {
        boolean hidden = hidesVote() && !histories.reporters().contains(to);
        boolean sendsVote = !withholdsVote && !abstains && !hidden && (relaysVotes || quorum.isVoter(self))
                || state != PeerState.LOOKING;
        Vote ownVote = sendsVote ? vote() : Vote.ofNonVoter(round);
        return new Notification(state, ownVote, config.text()).of(ensemble);
    }
}
