package dev.baton.server.zab.election;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.Zxid;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The fast leader election of one member. It also replies to members that look for a leader while this member has one.
 *
 * <p>While this member looks for a leader, it has a round and a proposal. A better vote of the same round replaces the
 * proposal, and a later round replaces the round. When a quorum shares the proposal, the member waits for
 * {@link ElectionSettings#finalizeWaitNanos()}. If no better vote arrives, the proposal becomes the {@link #result()}.
 *
 * <p>A new member can also join a settled ensemble without a new election. For this, a quorum must name the same
 * leader, and that leader must report that it leads.
 *
 * <p>Members without data are careful ({@link #awaitVoters}). They do not elect a member without data before they have
 * heard every voter, or while they hear a voter with data. If that voter has reported transactions, they wait for it.
 *
 * <p>This class is not thread-safe. Rounds continue from one election to the next. A restart loses them, which is
 * harmless.
 *
 * @protocol quorum-wire.md#3-fast-leader-election
 */
public final class Election {
    /** The result of {@link #deadlineNanos()} if there is no deadline. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final long UNUSABLE_ZXID = -1;

    private final long self;
    private EnsembleConfig config;
    private QuorumVerifier quorum;
    private final ElectionSettings settings;
    private final ElectionOutbox out;
    private final ReceivedVotes looking = new ReceivedVotes();
    private final ReceivedVotes settled = new ReceivedVotes();
    private final SortedSet<Long> reachable = new TreeSet<>();

    /** Voters from which no better vote can come. They are silent, or have reported that they have no candidate. */
    private final SortedSet<Long> abstaining = new TreeSet<>();

    /** Voters that have sent anything since this member started. */
    private final SortedSet<Long> heard = new TreeSet<>();

    /** Until this time, members without data can be elected only if every voter was heard and none has data. */
    private long votersAwaitedUntil = Long.MIN_VALUE;

    private long patienceNanos;
    private boolean dataHeard;

    /** Voters whose last vote for themselves had transactions. */
    private final SortedSet<Long> withTransactions = new TreeSet<>();

    private boolean awaiting;

    /** Whether this member has heard no voter yet, and so does not send its proposal. */
    private boolean unheard;

    /** Whether this member ignores votes and sends none, until the next {@link #start}. */
    private boolean abstains;

    /**
     * Whether this member gives no vote in the present round, but follows a leader that others have elected. It has
     * less than it had before.
     */
    private boolean joinsOnly;

    private final ReportedHistories histories;

    /** The end of this member's history at the beginning of the election. */
    private HistoryEnd own = HistoryEnd.NONE;

    /** Whether the list of members in a leader's notification counts. False if all members have the same list. */
    private boolean believesListsOfLeaders;

    private PeerState state = PeerState.LOOKING;
    private long round;
    private Vote initial = Vote.ofNonVoter(0);
    private Vote proposal = initial;
    private Vote current = initial;
    private EnsembleId ensemble = EnsembleId.NONE;
    private long repeatAt = NEVER;
    private long repeatIntervalNanos;
    private long finalizeAt = NEVER;
    private @Nullable ElectionResult result;
    private boolean echoing;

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
     * Sends the histories of the voters to all members that understand them. These notifications contain no vote. A
     * member that has just lost its leader could otherwise take a late one for the proof that the leader still leads.
     */
    public void sendReports() {
        Notification report = new Notification(PeerState.OBSERVING, Vote.ofNonVoter(round), "");
        histories.reporters().forEach(member -> out.send(member, report));
    }

    /**
     * Makes members without a vote pass on the best vote that they have heard. Otherwise they would report that they
     * have no vote. Another member may know a later configuration in which this member votes, and may wait for it.
     * Members without such a configuration ignore the vote.
     */
    public void relayVotes() {
        echoing = true;
    }

    /**
     * Makes this member accept a leader if a quorum of the leader's list follows it. While an operator restarts the
     * members with a new list, their lists differ. A member that is not in the leader's list follows it without a vote.
     */
    public void believeListsOfLeaders() {
        believesListsOfLeaders = true;
    }

    /**
     * Changes the configuration. If this member looks for a leader, the caller must call {@link #start} afterwards.
     *
     * @param inForce the configuration that this member reports. Only its voters can be elected, because members that
     *     do not know a later one would not vote for others
     * @param deciding the quorum whose votes count: voters of the configuration in force, and of a pending one
     */
    public void configure(EnsembleConfig inForce, QuorumVerifier deciding) {
        config = inForce;
        quorum = deciding;
        histories.configure(deciding);
    }

    /** Takes over the leader that a reconfiguration has named, without an election. Returns the vote for it. */
    public Vote adoptLeader(PeerState role, long leader, long lastZxid, long currentEpoch) {
        state = role;
        current = new Vote(leader, lastZxid, round, currentEpoch);
        result = null;
        finalizeAt = NEVER;
        return current;
    }

    /**
     * Protects existing data. No member without data is elected before every voter was heard, or while a voter with
     * data is heard.
     *
     * @param patience how long to wait for a voter, from now on or from the last message of a voter with data
     */
    public void awaitVoters(long nowNanos, long patience) {
        patienceNanos = patience;
        votersAwaitedUntil = nowNanos + patience;
    }

    /**
     * Returns whether this member has waited for every voter as long as {@link #awaitVoters} says. A member also
     * accepts a leader that others have elected, and they have waited themselves.
     */
    public boolean hasAwaitedVoters(long nowNanos) {
        return nowNanos >= votersAwaitedUntil;
    }

    /**
     * Returns the voters that had transactions when this member last heard them, if it has no candidate with data now.
     * It then gives no vote. Otherwise the members could begin without these transactions.
     */
    public SortedSet<Long> awaitedTransactions() {
        return isUndecided() && isWithoutData(proposal) ? withTransactions : Collections.emptySortedSet();
    }

    /**
     * Returns the voters without which no leader can be elected, because others have returned with less than they had.
     * It is empty in the first moments of an election.
     */
    public SortedSet<Long> neededVoters() {
        return isUndecided() && repeatIntervalNanos > settings.notifyMinNanos()
                ? histories.awaited()
                : Collections.emptySortedSet();
    }

    /** Returns the voters that have sent nothing since this member started. */
    public SortedSet<Long> unheardVoters() {
        SortedSet<Long> unheard = new TreeSet<>(quorum.voters());
        unheard.removeAll(heard);
        unheard.remove(self);
        return unheard;
    }

    /**
     * Begins a new round.
     *
     * @param lastZxid last zxid of this member's history
     * @param currentEpoch its epoch
     */
    public void start(long nowNanos, long lastZxid, long currentEpoch) {
        start(nowNanos, lastZxid, currentEpoch, false);
    }

    /**
     * Begins a new round as a member that has heard no other member for a long time. Perhaps it can send, but not
     * receive. Then the others could elect it, and it would never know. So it is no candidate before it has heard a
     * voter.
     */
    public void startWithoutVote(long nowNanos, long lastZxid, long currentEpoch) {
        start(nowNanos, lastZxid, currentEpoch, true);
    }

    /** Looks for a leader, but ignores the election until {@link #start}. */
    public void abstain() {
        abstains = true;
        state = PeerState.LOOKING;
        result = null;
    }

    private void start(long nowNanos, long lastZxid, long currentEpoch, boolean doubtful) {
        own = new HistoryEnd(currentEpoch, lastZxid);
        histories.beginElection(own);
        unheard = doubtful;
        beginRound(nowNanos);
    }

    private void beginRound(long nowNanos) {
        abstains = false;
        abstaining.clear();
        state = PeerState.LOOKING;
        round++;
        joinsOnly = !histories.counts(self);
        boolean candidate = config.isVoter(self) && !joinsOnly;
        initial = candidate ? new Vote(self, own.zxid(), round, own.epoch()) : Vote.ofNonVoter(round);
        proposal = initial;
        ensemble = EnsembleId.NONE;
        result = null;
        finalizeAt = NEVER;
        looking.clear();
        settled.clear();
        repeatIntervalNanos = settings.notifyMinNanos();
        repeatAt = nowNanos + repeatIntervalNanos;
        sendToAll();
        reconsider(nowNanos);
    }

    /** Expects nothing from this voter in the present round, until it sends something. */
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
     * Returns the vote that this member sends: its proposal while it looks for a leader, and later the settled vote.
     */
    public Vote vote() {
        return state == PeerState.LOOKING ? proposal : current;
    }

    /** Returns the time at which the caller must call {@link #onDeadline}. */
    public long deadlineNanos() {
        return isUndecided() ? Math.min(repeatAt, finalizeAt) : NEVER;
    }

    /**
     * Records that the leader has established {@code epoch}. This member then reports the epoch to new members, so that
     * all reports agree.
     */
    public void established(long epoch) {
        current = current.withPeerEpoch(epoch);
    }

    /**
     * Returns whether an elected member will lead, but perhaps does not accept learners yet. It is reachable, and its
     * last vote is the one that this member gave for it. A leader that has begun an epoch sends another vote.
     */
    public boolean isAboutToLead(long elected) {
        return reachable.contains(elected) && proposal.leader() == elected && agrees(elected);
    }

    /** Returns whether a member has begun a later election than the one that this member has finished. */
    public boolean hasLaterRound(long member) {
        Notification last = looking.of(member);
        return last != null && last.vote().round() > current.round();
    }

    /** Returns whether the last vote of a member is the one that this member gave. */
    public boolean agrees(long member) {
        Notification last = looking.of(member);
        return last != null && last.vote().equals(proposal);
    }

    /** Handles a new election connection to a member. That member may have missed earlier messages. */
    public void onReachable(long nowNanos, long peer) {
        reachable.add(peer);
        if (isUndecided() && isAsked(peer)) {
            send(peer);
            reconsider(nowNanos);
        } else if (state != PeerState.LOOKING) {
            // A member that may use SASL sends nothing before it knows whether this one logs in.
            send(peer);
        }
    }

    /** Handles the end of the election connection to a member. */
    public void onUnreachable(long nowNanos, long peer) {
        reachable.remove(peer);
        if (isUndecided()) {
            reconsider(nowNanos);
        }
    }

    /** Checks whether a deadline has passed. */
    public void onDeadline(long nowNanos) {
        if (!isUndecided()) {
            return;
        }
        if (nowNanos >= finalizeAt && isHeldBack(nowNanos)) {
            finalizeAt = votersAwaitedUntil;
        } else if (nowNanos >= finalizeAt) {
            decide(proposal);
        } else if (nowNanos >= repeatAt) {
            repeatIntervalNanos = Math.min(repeatIntervalNanos * 2, settings.notifyMaxNanos());
            repeatAt = nowNanos + repeatIntervalNanos;
            sendToAll();
        }
    }

    /** Handles a notification of another member. */
    public void onNotification(long nowNanos, long from, Notification notification) {
        if (from == self) {
            return;
        }
        heard.add(from);
        histories.hear(from, notification);
        if (isUndecided() && joinsOnly == histories.counts(self)) {
            beginRound(nowNanos);
        }
        if (notification.state() != PeerState.LOOKING && notification.vote().leader() == Vote.NOBODY) {
            return;
        }
        answer(from, notification);
        if (!isUndecided() || !quorum.isVoter(from)) {
            looking.replace(from, notification);
            return;
        }
        if (notification.vote().leader() != Vote.NOBODY && !isWithoutData(notification.vote())) {
            dataHeard = true;
            votersAwaitedUntil = nowNanos + patienceNanos;
        }
        if (notification.vote().leader() == from) {
            if (Zxid.counter(notification.vote().zxid()) != 0) {
                withTransactions.add(from);
            } else {
                withTransactions.remove(from);
            }
        }
        long leader = notification.vote().leader();
        boolean counts = notification.state() != PeerState.LOOKING
                || histories.counts(from) && (leader == Vote.NOBODY || histories.counts(leader));
        heard(from, counts && leader != Vote.NOBODY);
        if (!counts || !quorum.isVoter(leader)) {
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
        heard.add(from);
        answer(from, notification);
        if (isUndecided()) {
            reconsider(nowNanos);
        }
    }

    private void heard(long from, boolean votes) {
        if (votes) {
            abstaining.remove(from);
        } else {
            abstaining.add(from);
        }
        if (unheard) {
            unheard = false;
            sendToAll();
        }
    }

    /**
     * Replies to a member that looks for a leader, whether or not its vote counts. Other members get no reply. A member
     * without a vote does not correct the round of a voter: the voter would reply, and the replies would never end.
     */
    private void answer(long from, Notification notification) {
        if (notification.state() != PeerState.LOOKING) {
            return;
        }
        boolean behind = config.isVoter(self) && notification.vote().round() < round;
        if (state != PeerState.LOOKING || !quorum.isVoter(from) || behind) {
            send(from);
        }
    }

    private void onVote(long nowNanos, long from, Notification notification) {
        if (joinsOnly) {
            return;
        }
        Vote vote = notification.vote();
        // No member follows the rounds of a member that gives no vote. So that member must take over a round of the
        // others. If voters that do not reach each other have different rounds, it stays in the first one it has
        // joined.
        boolean joins = echoing && !config.isVoter(self) && vote.round() != round && looking.isEmpty();
        joins = joins || vote.round() < round && !awaitedTransactions().isEmpty() && !isWithoutData(vote);
        if (vote.zxid() == UNUSABLE_ZXID || vote.round() < round && !joins) {
            return;
        }
        if (vote.round() > round || joins) {
            round = vote.round();
            looking.clear();
            boolean better = beats(vote, initial);
            propose(better ? vote : initial.inRound(round), better ? notification.ensemble() : EnsembleId.NONE);
        } else if (beats(vote, proposal)) {
            propose(vote, notification.ensemble());
        } else if (beats(proposal, vote)) {
            // The sender may have missed the proposal while it still had a leader, or while it waited for its disk.
            send(from);
        }
        looking.put(from, notification);
        reconsider(nowNanos);
    }

    private void onSettled(long from, Notification notification) {
        Vote vote = notification.vote();
        settled.put(from, notification);
        if (vote.round() == round) {
            looking.put(from, notification);
            if (isShared(looking, notification)) {
                decide(vote);
                return;
            }
        }
        if (isShared(settled, notification)) {
            round = vote.round();
            decide(vote);
        }
    }

    private boolean isShared(ReceivedVotes votes, Notification settledVote) {
        Vote vote = settledVote.vote();
        boolean selfAgrees = votes == looking && proposal.equals(vote);
        // Others can still name this member as their leader after it has returned with less than it had.
        boolean confirmed =
                vote.leader() == self ? vote.round() == round && !joinsOnly : votes.leaderConfirms(vote.leader());
        return confirmed && votes.quorumFor(settledVote, quorumOf(vote.leader()), self, selfAgrees);
    }

    private QuorumVerifier quorumOf(long leader) {
        Notification leaderVote = believesListsOfLeaders ? settled.of(leader) : null;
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

    private boolean isHeldBack(long nowNanos) {
        return isWithoutData(proposal)
                && !hasAwaitedVoters(nowNanos)
                && (dataHeard || !unheardVoters().isEmpty());
    }

    /** Starts, continues or cancels the wait for a better vote. */
    private void reconsider(long nowNanos) {
        Notification wanted = new Notification(PeerState.LOOKING, proposal, "");
        if (proposal.leader() == Vote.NOBODY || !looking.quorumFor(wanted, quorum, self, quorum.isVoter(self))) {
            finalizeAt = NEVER;
        } else if (!awaitedTransactions().isEmpty()) {
            finalizeAt = NEVER;
        } else if (isHeldBack(nowNanos)) {
            finalizeAt = votersAwaitedUntil;
            awaiting = true;
        } else if (allPeersReplied(wanted)) {
            decide(proposal);
        } else if (finalizeAt == NEVER || awaiting) {
            awaiting = false;
            finalizeAt = nowNanos + settings.finalizeWaitNanos();
        }
    }

    /** Returns whether the candidate of a vote has no transaction and was never part of an ensemble. */
    public static boolean isWithoutData(Vote vote) {
        return vote.zxid() == Zxid.NONE && vote.peerEpoch() == 0;
    }

    /** Returns whether all voters that could still send a better vote have given the wanted one. */
    private boolean allPeersReplied(Notification wanted) {
        for (long voter : quorum.voters()) {
            Notification given = looking.of(voter);
            boolean agrees = voter == self || given != null && ReceivedVotes.same(given, wanted);
            boolean silent = !reachable.contains(voter) || abstaining.contains(voter);
            boolean skipped = settings.decideWhenReachableAgree() && silent;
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
        finalizeAt = NEVER;
        result = new ElectionResult(role, vote);
    }

    private boolean beats(Vote challenger, Vote holder) {
        return quorum.weight(challenger.leader()) != 0 && challenger.beats(holder);
    }

    private boolean isUndecided() {
        return state == PeerState.LOOKING && result == null && !abstains;
    }

    private boolean isAsked(long peer) {
        return peer != self && quorum.isVoter(peer);
    }

    private void sendToAll() {
        for (long voter : quorum.voters()) {
            if (isAsked(voter)) {
                send(voter);
            }
        }
    }

    private void send(long to) {
        out.send(to, mine());
    }

    /**
     * Returns the notification for other members. An observer that looks for a leader sends no vote, unless it
     * {@linkplain #relayVotes relays} those of others. A member that may be unable to receive also sends none.
     */
    private Notification mine() {
        boolean speaks = !unheard
                        && !abstains
                        && (echoing || quorum.isVoter(self))
                        && awaitedTransactions().isEmpty()
                || state != PeerState.LOOKING;
        Vote ownVote = speaks ? vote() : Vote.ofNonVoter(round);
        return new Notification(state, ownVote, config.text()).of(ensemble);
    }
}
