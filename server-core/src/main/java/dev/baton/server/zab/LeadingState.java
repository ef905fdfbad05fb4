package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.broadcast.AckTracker;
import dev.baton.server.zab.discovery.EpochAgreement;
import dev.baton.server.zab.election.Election;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.election.Vote;
import dev.baton.server.zab.election.WaitReason;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.InvariantViolationException;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Leads the ensemble. The leader agrees on an epoch with a quorum and then synchronizes each learner with its own
 * history. Once a quorum has that history, it starts numbering and committing transactions. Learners that connect later
 * go through the same steps individually while the leader serves the others.
 *
 * <p>A standalone server is a leader that is its own quorum. It never starts a new epoch, so epoch 0 identifies data
 * that was written outside any ensemble. Without that distinction, members could mistake different transactions with
 * the same zxid for the same one.
 */
final class LeadingState implements RoleState {
    private final ZabContext context;
    private final TransitionReason entryReason;
    private final ConnectedLearners learners;
    private final EpochDiscovery epochDiscovery;
    private final SortedSet<Long> syncedVoters = new TreeSet<>();
    private final AckTracker acks;
    private final ReadIndexTracker readIndex;
    private final LeaderMove move;
    private ZabPhase phase = ZabPhase.DISCOVERY;
    private long currentEpochToken;
    private @Nullable LearnerStream stream;
    private long electedAt;
    private long timeoutAt = Election.NEVER;
    private long pingAt = Election.NEVER;

    /**
     * The next leader, if this one has activated a configuration that designates another member. From then on, this
     * leader commits nothing.
     */
    private long successor = ZabContext.NOBODY;

    /** Whether the epoch has run out of zxids. A new epoch must begin once everything is committed. */
    private boolean exhausted;

    /** @param entryReason why this member became the leader */
    LeadingState(ZabContext context, TransitionReason entryReason) {
        this.context = context;
        this.entryReason = entryReason;
        learners = new ConnectedLearners(context);
        epochDiscovery = new EpochDiscovery(context, learners);
        acks = new AckTracker(context::quorum);
        readIndex = new ReadIndexTracker(context, learners);
        move = new LeaderMove(context, learners);
    }

    boolean takesProposals() {
        return phase == ZabPhase.BROADCAST
                && !exhausted
                && successor == ZabContext.NOBODY
                && !move.isRunning()
                && !context.isLeaving();
    }

    /**
     * Returns whether writes should be throttled because a voter is far behind but still making progress. Otherwise the
     * quorum would keep committing without that voter until it had to be dropped. A voter whose disk has completed
     * nothing for a tick is ignored, so that a broken disk cannot stall the ensemble.
     */
    boolean awaitsSlowVoter(long nowNanos) {
        if (context.config.isStandalone()) {
            return false;
        }
        long recently = nowNanos - context.config.tickNanos();
        if (context.storageWaitingSince() > recently && context.log.isFarBehind(context.log.persisted())) {
            return true;
        }
        for (LearnerProgress learner : learners.all()) {
            if (learner.stage == LearnerProgress.Stage.SERVING
                    && learner.unackedSince > recently
                    && context.log.isFarBehind(learner.acked)
                    && !learner.observer
                    && context.isVoter(learner.id)) {
                return true;
            }
        }
        return false;
    }

    LeaderMove move() {
        return move;
    }

    ConnectedLearners learners() {
        return learners;
    }

    int pendingSyncCount() {
        return readIndex.pendingCount();
    }

    private long epoch() {
        return epochDiscovery.epoch();
    }

    @Override
    public void enter(long nowNanos) {
        if (context.config.isStandalone()) {
            beginBroadcast(nowNanos);
            return;
        }
        context.role(PeerState.LEADING, ZabPhase.DISCOVERY, context.self(), 0, entryReason);
        electedAt = nowNanos;
        extendDiscovery(nowNanos);
        List<PeerMessage.LearnerInfo> waiting = new ArrayList<>(context.earlyLearners.values());
        context.earlyLearners.clear();
        waiting.forEach(info -> onLearnerInfo(nowNanos, info));
        // Try to choose the epoch now, since a sole voter has no learner whose arrival would trigger that.
        epochDiscovery.choose();
    }

    /** Gives the voters time for the next step of discovery. They may have joined another leader without telling this one. */
    private void extendDiscovery(long nowNanos) {
        timeoutAt =
                nowNanos + (context.isMixed() ? context.config.stepLimitNanosMax() : context.backoff.stepLimitNanos());
    }

    @Override
    public void exit(TransitionReason reason) {
        learners.all().forEach(learner -> learners.reportAbandoned(learner, reason));
        reportPause();
        // If the voters went to a better candidate, this member's port is not to blame. Should that candidate fail,
        // this member may be the only other one that can lead.
        if (reason == TransitionReason.NO_QUORUM_CAME
                && epoch() == 0
                && !learners.isQuorum()
                && !context.election.hasHeardOfBetterCandidate()) {
            context.trace("no quorum has connected to this member's quorum port, so it lets another member lead");
            context.backoff.passOver(context.self());
        }
    }

    /** Warns if this leader was unable to ping for so long that its followers give up on it. */
    private void reportPause() {
        long silentNanos = context.nowNanos() - pingAt + context.config.pingNanos();
        if (pingAt <= context.nowNanos()
                && silentNanos > context.config.leaderTimeoutNanos()
                && !context.quorum().isQuorum(sid -> sid == context.self())) {
            context.ready.reportProblem(
                    Severity.WARN,
                    "this leader was paused for about " + TimeUnit.NANOSECONDS.toMillis(silentNanos)
                            + " ms, and followers elect another one after leaderTimeout="
                            + TimeUnit.NANOSECONDS.toMillis(context.config.leaderTimeoutNanos())
                            + " ms. Look for long garbage collections, swapping or a CPU limit,"
                            + " or raise leaderTimeout on all members.");
        }
    }

    @Override
    public void onPeerUp(long nowNanos, long peer) {}

    /**
     * Handles a learner's disconnect. Once the epoch has been chosen, this leader steps down as soon as it loses its
     * quorum, even during synchronization. Otherwise a voter that keeps crashing could help elect two leaders in turn,
     * and both would wait for that voter instead of one following the other.
     */
    @Override
    public void onPeerDown(long nowNanos, long peer) {
        forget(peer, null);
        boolean moved = move.onGone(peer, nowNanos);
        if (epoch() != 0 && (moved || !learners.isQuorum())) {
            leaveWithoutQuorum(TransitionReason.QUORUM_LOST);
        }
    }

    @Override
    public void onLookingPeer(long nowNanos, long peer, Vote vote) {
        if (phase == ZabPhase.DISCOVERY && epoch() == 0 && context.backoff.isDeserted(electedAt, peer, vote)) {
            context.leave(TransitionReason.NO_QUORUM_CAME);
        }
    }

    @Override
    public void onEpochOvertaken() {
        // A transfer ends within a second anyway, and has to report its outcome.
        if (phase == ZabPhase.BROADCAST && !move.isRunning()) {
            leaveWithoutQuorum(TransitionReason.EPOCH_OVERTAKEN);
        }
    }

    /**
     * Steps down because the quorum is lost. That is expected once a successor has been named, since learners
     * disconnect as soon as they learn of it. In that case this member follows the successor without an election.
     */
    private void leaveWithoutQuorum(TransitionReason reason) {
        if (move.successor() != ZabContext.NOBODY) {
            context.stepDownFor(move.successor(), TransitionReason.LEADER_MOVED);
        } else if (successor != ZabContext.NOBODY) {
            context.stepDownFor(successor, TransitionReason.RECONFIGURED);
        } else {
            context.leave(reason);
        }
    }

    private void forget(long peer, @Nullable TransitionReason reason) {
        if (learners.remove(peer, reason)) {
            epochDiscovery.onGone(peer);
            acks.onGone(peer);
            readIndex.onGone(peer);
        }
    }

    private void drop(long peer, TransitionReason reason) {
        context.disconnect(peer, reason);
        forget(peer, reason);
    }

    @Override
    public boolean onMessage(long nowNanos, long from, PeerMessage message) {
        LearnerProgress learner = learners.find(from);
        if (learner == null) {
            if (message instanceof PeerMessage.LearnerInfo info && info.sid() == from) {
                onLearnerInfo(nowNanos, info);
            } else {
                context.disconnect(from, TransitionReason.PROTOCOL_VIOLATION);
            }
            return false;
        }
        learner.heard(nowNanos, message);
        boolean allowed = switch (message.kind()) {
            case ACK_EPOCH -> onAckEpoch(nowNanos, learner, (PeerMessage.AckEpoch) message);
            case ACK -> onAck(nowNanos, learner, ((PeerMessage.Ack) message).zxid());
            case PONG -> readIndex.onPong(learner);
            case REQUEST, REVALIDATE -> learner.isSynced();
            case PROGRESS -> true;
            case SIDE -> learner.takesSideMessages();
            default -> false;
        };
        if (!allowed) {
            context.trace("learner " + learner + " sent " + message);
            drop(from, TransitionReason.PROTOCOL_VIOLATION);
        } else if (message instanceof PeerMessage.Request request && request.isSync()) {
            addSyncRequest(learner, request);
        }
        advance(nowNanos);
        return allowed && isForServer(message);
    }

    /** Returns whether a valid message from a learner must be passed on to the server. */
    static boolean isForServer(PeerMessage message) {
        return switch (message.kind()) {
            case REQUEST -> !((PeerMessage.Request) message).isSync();
            case PONG -> !((PeerMessage.Pong) message).touched().isEmpty();
            case REVALIDATE, SIDE -> true;
            default -> false;
        };
    }

    private void onLearnerInfo(long nowNanos, PeerMessage.LearnerInfo info) {
        // Reject an epoch near the maximum: adopting it would leave no epochs for later leaders.
        if (info.acceptedEpoch() < 0 || info.acceptedEpoch() > EpochAgreement.EPOCH_MAX) {
            context.disconnect(info.sid(), TransitionReason.PROTOCOL_VIOLATION);
            return;
        }
        // A newer configuration means that this leader missed a reconfiguration and would count the wrong quorum.
        if (context.lists.areDynamic()
                        && info.configVersion() > context.active().version()
                || info.protocolVersion() < PeerMessage.LearnerInfo.PROTOCOL_VERSION) {
            context.disconnect(info.sid(), TransitionReason.CONFIG_TOO_NEW);
            return;
        }
        if (context.guard.isForeign(info.ensemble()) || epoch() != 0 && isOfOtherEnsemble(info)) {
            context.waits.warnOfForeign(info.sid(), info.ensemble());
            // Send this ensemble's identity instead of just disconnecting, so that the learner can log why it leaves.
            epochDiscovery.sendEnsembleId(info);
            return;
        }
        LearnerProgress learner = new LearnerProgress(info, context.config, nowNanos);
        learners.add(learner);
        epochDiscovery.onLearner(learner, info.acceptedEpoch());
    }

    /**
     * Returns whether a learner's data belongs to another ensemble. Such a learner keeps its data and does not disturb
     * the other members.
     */
    private boolean isOfOtherEnsemble(PeerMessage.LearnerInfo info) {
        return info.ensemble().isConfirmed() && info.ensemble().differsFrom(context.guard.id());
    }

    private boolean onAckEpoch(long nowNanos, LearnerProgress learner, PeerMessage.AckEpoch ack) {
        if (learner.stage != LearnerProgress.Stage.EPOCH_PROPOSED) {
            return false;
        }
        learner.lastZxid = ack.lastZxid();
        learner.stage = LearnerProgress.Stage.EPOCH_ACKED;
        if (ack.isPromise()) {
            // Record the voter's history before counting its promise, because the history may reveal that the voter has
            // lost data.
            context.election.histories().recordHistory(learner.id, new HistoryEnd(ack.currentEpoch(), ack.lastZxid()));
            context.waits.warnIfDataLost(learner.id);
        }
        if (phase == ZabPhase.DISCOVERY) {
            if (!epochDiscovery.onEpochAck(learner, ack)) {
                drop(learner.id, TransitionReason.LEARNER_AHEAD);
            }
        } else {
            // A quorum has already promised the epoch, so a late learner is synchronized immediately.
            stream().begin(learner, nowNanos);
        }
        return true;
    }

    /** Returns why this leader does not serve although it has a quorum of learners, or null if nothing holds it back. */
    @Nullable
    WaitReason waitReason() {
        if (phase != ZabPhase.SYNCHRONIZATION) {
            return phase == ZabPhase.DISCOVERY ? epochDiscovery.waitReason() : null;
        }
        SortedSet<Long> syncing =
                context.quorum().voters(voter -> learners.isVoting(voter) && !syncedVoters.contains(voter));
        return syncing.isEmpty() ? null : new WaitReason(WaitReason.Cause.TRANSFER, syncing);
    }

    private LearnerStream stream() {
        return Objects.requireNonNull(stream);
    }

    /**
     * Makes all the progress that is now possible: advances the phase, commits, and then sends proposals and commits.
     */
    private void advance(long nowNanos) {
        if (phase == ZabPhase.DISCOVERY && epochDiscovery.isAgreed()) {
            beginSynchronization(nowNanos);
        }
        // Wait for this leader's own disk too. Any quorum would be enough for safety, but the leader must have applied
        // the whole history to its tree before it can prepare the first request.
        if (phase == ZabPhase.SYNCHRONIZATION
                && context.isDurable(currentEpochToken)
                && context.quorum().isQuorum(sid -> sid == context.self() || syncedVoters.contains(sid))) {
            beginBroadcast(nowNanos);
        }
        if (phase == ZabPhase.BROADCAST) {
            learners.confirmEnsemble(epoch(), syncedVoters);
            commit(nowNanos);
        }
        beginReadRound();
        if (stream != null) {
            sendPending(stream, nowNanos);
            move.advance(nowNanos);
        }
    }

    private void sendPending(LearnerStream open, long nowNanos) {
        List<LearnerProgress> behind = open.sendPending(learners, nowNanos);
        if (!behind.isEmpty()) {
            behind.forEach(learner -> drop(learner.id, TransitionReason.FELL_BEHIND));
        }
    }

    private void beginSynchronization(long nowNanos) {
        phase = ZabPhase.SYNCHRONIZATION;
        context.waits.warnIfWritesMayBeLost(epochDiscovery::hasPromised);
        // The ensemble identity must reach the disk before the epoch, as it does on a follower.
        context.guard.save();
        currentEpochToken = context.setEpochs(context.acceptedEpoch(), epoch());
        stream = new LearnerStream(context, epoch());
        // From now on, each learner has its own timeout.
        timeoutAt = Election.NEVER;
        pingAt = nowNanos + context.config.pingNanos();
        context.role(PeerState.LEADING, phase, context.self(), epoch(), TransitionReason.PROGRESS);
        for (LearnerProgress learner : learners.all()) {
            if (learner.stage == LearnerProgress.Stage.EPOCH_ACKED) {
                stream().begin(learner, nowNanos);
            }
        }
    }

    /** Starts serving. A quorum has this leader's history and epoch, so the whole history is committed. */
    private void beginBroadcast(long nowNanos) {
        phase = ZabPhase.BROADCAST;
        context.log.commit(context.log.last());
        if (context.config.isStandalone()) {
            context.role(PeerState.LEADING, phase, RoleChange.NO_LEADER, 0, TransitionReason.PROGRESS);
            return;
        }
        stream().onEstablished();
        context.guard.established(epoch());
        context.established(context.self(), epoch());
        context.role(PeerState.LEADING, phase, context.self(), epoch(), TransitionReason.PROGRESS);
        pingAt = nowNanos + context.config.pingNanos();
        EnsembleConfig pending = context.pending();
        if (pending != null) {
            // The configuration is part of the history that a quorum of both configurations has just adopted
            // (ZOOKEEPER-1324).
            context.lists.onCommitted(pending);
        }
        if (pending != null && context.lists.isChangeWaiting()) {
            // This epoch has activated a member list that an earlier leader left pending, and this member's
            // configuration file contains yet another list. An epoch can activate only one list, so force an election
            // to start a new epoch. The other members learn the active list from the votes.
            context.trace("completed an earlier membership change, and starting an election to apply the member list"
                    + " in this member's file");
            context.leave(TransitionReason.RECONFIGURED);
            return;
        }
        learners.synced().forEach(learner -> startServing(nowNanos, learner));
        // The configuration that was just activated may have removed this member from the voters.
        if (!context.active().isVoter(context.self())) {
            stepDown(designatedLeader(), nowNanos);
        }
    }

    /**
     * Returns the leader under the active configuration: this member if it is still a voter, otherwise the most
     * up-to-date connected voter.
     */
    private long designatedLeader() {
        if (context.active().isVoter(context.self())) {
            return context.self();
        }
        long best = ZabContext.NOBODY;
        for (long voter : context.active().voters()) {
            boolean eligible = learners.isVoting(voter)
                    && QuorumVerifier.of(context.active()).weight(voter) > 0;
            if (eligible && (best == ZabContext.NOBODY || acks.of(voter) > acks.of(best))) {
                best = voter;
            }
        }
        return best;
    }

    /**
     * Hands leadership over to another member. This member then waits for the learners to disconnect, which they do on
     * receiving the new configuration. If it closed their connections first, that message could be lost.
     */
    private void stepDown(long next, long nowNanos) {
        successor = next;
        timeoutAt = nowNanos + context.config.syncLimitNanos();
        if (next == ZabContext.NOBODY) {
            context.leave(TransitionReason.RECONFIGURED);
        } else if (!learners.isQuorum()) {
            context.stepDownFor(next, TransitionReason.RECONFIGURED);
        }
    }

    /**
     * Starts serving a learner. Its silence timeout starts only now, because a learner has nothing to send between its
     * ACK of NEWLEADER and the first ping.
     */
    private void startServing(long nowNanos, LearnerProgress learner) {
        learner.serve(nowNanos);
        readIndex.onServing(learner);
        context.send(learner.id, new PeerMessage.UpToDate());
    }

    private boolean onAck(long nowNanos, LearnerProgress learner, long zxid) {
        if (Zxid.isStart(zxid)) {
            return onNewLeaderAck(nowNanos, learner, zxid);
        }
        boolean known = zxid <= context.log.committed() || context.log.history().contains(zxid);
        // Never count an ACK for an entry that wasn't sent to this learner: it could commit what no quorum has.
        if (!learner.isSynced() || zxid > learner.sent || learner.observer || !known) {
            return false;
        }
        if (zxid > learner.acked) {
            learner.acked = zxid;
            learner.unackedSince = nowNanos;
            acks.onAck(learner.id, zxid);
        }
        return true;
    }

    /**
     * Handles the ACK of NEWLEADER, which is valid only for this epoch and only after NEWLEADER was sent. Some members
     * repeat it after UPTODATE.
     */
    private boolean onNewLeaderAck(long nowNanos, LearnerProgress learner, long zxid) {
        if (zxid != Zxid.start(epoch()) || !learner.newLeaderSent()) {
            return false;
        }
        if (learner.isSynced()) {
            return true;
        }
        learner.stage = LearnerProgress.Stage.SYNCED;
        // This ACK covers only the entries whose COMMIT preceded NEWLEADER. The rest are acknowledged separately.
        learner.acked = learner.adopted;
        learner.unackedSince = nowNanos;
        if (!learner.observer) {
            syncedVoters.add(learner.id);
            acks.onAck(learner.id, learner.acked);
        }
        if (phase == ZabPhase.BROADCAST) {
            startServing(nowNanos, learner);
        }
        return true;
    }

    private void commit(long nowNanos) {
        // Like any other voter, the leader counts toward the quorum only with what is on its disk.
        acks.onAck(context.self(), context.log.persisted());
        long committable = successor == ZabContext.NOBODY ? acks.committed() : QuorumVerifier.NOTHING;
        EnsembleConfig pending = context.pending();
        // Commit only up to the reconfiguration. Activating it changes the quorum and may depose this leader, and both
        // affect whether the entries after it can be committed.
        if (pending != null && committable >= pending.version()) {
            committable = pending.version();
        }
        if (committable > context.log.committed()) {
            context.log.commit(committable);
            if (pending != null && committable == pending.version()) {
                activateConfiguration(pending, nowNanos);
                // Later entries need a quorum of the new configuration only.
                commit(nowNanos);
                return;
            }
        }
        if (exhausted && context.log.committed() == context.log.last()) {
            context.leave(TransitionReason.EPOCH_EXHAUSTED);
        }
        readIndex.completeConfirmed();
    }

    private void activateConfiguration(EnsembleConfig next, long nowNanos) {
        context.lists.onCommitted(next);
        long leader = designatedLeader();
        stream().onActivated(next.version(), leader);
        if (leader != context.self()) {
            // Send the new configuration before stepping down closes the connections.
            sendPending(stream(), nowNanos);
            stepDown(leader, nowNanos);
        }
    }

    private void addSyncRequest(@Nullable LearnerProgress learner, PeerMessage.Request request) {
        readIndex.add(learner, request);
        beginReadRound();
    }

    private void beginReadRound() {
        if (phase == ZabPhase.BROADCAST) {
            readIndex.beginRound();
        }
    }

    @Override
    public void onPersisted(long nowNanos) {
        epochDiscovery.onPersisted();
        if (phase == ZabPhase.DISCOVERY) {
            extendDiscovery(nowNanos);
        }
        advance(nowNanos);
    }

    // ---- requests from the server ----

    /** Appends the next transaction to the log, and sends it to the learners. */
    void propose(long nowNanos, LogEntry entry) {
        if (entry.zxid() != context.nextZxid()) {
            throw new InvariantViolationException("proposal " + entry + " is out of order in epoch " + epoch());
        }
        context.append(entry);
        exhausted = Zxid.counter(entry.zxid()) >= context.config.counterMax();
        if (context.log.isBacklogFull() && !context.config.isStandalone()) {
            // Step down rather than run out of memory. The others can commit without this slow disk.
            context.leave(TransitionReason.STORAGE_BEHIND);
        }
        if (stream != null) {
            sendPending(stream, nowNanos);
        }
    }

    /** Asks a quorum to confirm the sync of a local client. */
    void sync(long nowNanos, PeerMessage.Request request) {
        if (phase == ZabPhase.BROADCAST) {
            addSyncRequest(null, request);
            advance(nowNanos);
        }
    }

    void moveTo(long nowNanos, long member) {
        move.begin(member, nowNanos);
        advance(nowNanos);
    }

    /** Replaces a standalone server's history with a snapshot. Serving resumes once the snapshot is durable. */
    void restore(long zxid) {
        InvariantViolationException.unless(
                takesProposals() && zxid > context.log.last(),
                () -> "cannot restore a snapshot at " + Zxid.format(zxid)
                        + ": the leader must be accepting proposals, and the zxid must be past the end of the log: "
                        + context.log);
        phase = ZabPhase.SYNCHRONIZATION;
        context.localSyncs.clear();
        context.installSnapshot(zxid);
        currentEpochToken = context.treeToken;
        context.role(PeerState.LEADING, phase, RoleChange.NO_LEADER, 0, TransitionReason.PROGRESS);
    }

    // ---- transfers to learners ----

    void onCongestion(long nowNanos, long peer, boolean congested) {
        LearnerProgress learner = learners.find(peer);
        if (learner != null) {
            learner.setCongested(congested, nowNanos);
        }
        advance(nowNanos);
    }

    /**
     * Resumes synchronizing a learner after a snapshot or a log segment, up to {@code zxid}, has been written to its
     * connection.
     */
    void onTransferEnded(long nowNanos, long peer, long zxid, boolean ok) {
        LearnerProgress learner = learners.find(peer);
        if (learner == null || learner.stage != LearnerProgress.Stage.TRANSFERRING) {
            return;
        }
        if (ok) {
            stream().onLoaded(learner, zxid, nowNanos);
        } else {
            stream().onLoadFailed(learner);
        }
        // onLoaded disconnects a learner if the entries that it needs next have been purged in the meantime.
        if (!ok || !context.connectedPeers.contains(learner.id)) {
            drop(learner.id, ok ? TransitionReason.FELL_BEHIND : TransitionReason.SYNC_FAILED);
            onPeerDown(nowNanos, learner.id);
            if (context.isLeaving()) {
                return;
            }
        }
        advance(nowNanos);
    }

    @Override
    public void onDeadline(long nowNanos) {
        if (nowNanos >= timeoutAt) {
            leaveWithoutQuorum(TransitionReason.NO_QUORUM_CAME);
        } else if (move.onDeadline(nowNanos)) {
            leaveWithoutQuorum(TransitionReason.LEADER_MOVED);
        } else if (stream != null) {
            learners.overdue(nowNanos).forEach(learner -> drop(learner.id, TransitionReason.LEARNER_SILENT));
            // A PROGRESS message keeps the learner from timing out, but does not count as a sign that this leader still
            // has its quorum.
            learners.lateForQuorum(nowNanos).forEach(learner -> drop(learner.id, TransitionReason.QUORUM_SILENT));
            if (!learners.isQuorum()) {
                leaveWithoutQuorum(TransitionReason.QUORUM_SILENT);
            } else if (nowNanos >= pingAt) {
                reportPause();
                pingAt = nowNanos + context.config.pingNanos();
                ping(nowNanos);
            }
            advance(nowNanos);
        } else {
            advance(nowNanos);
        }
    }

    private void ping(long nowNanos) {
        if (phase == ZabPhase.BROADCAST) {
            readIndex.ping();
            learners.reportHistories(epoch());
            learners.all().forEach(learner -> learner.pinged(nowNanos));
            beginReadRound();
        } else {
            // Keep the synchronized learners from giving up while a slower one receives the history. They do not answer
            // pings before UPTODATE.
            learners.synced().forEach(waiting -> context.send(waiting.id, new PeerMessage.Ping(context.log.last())));
        }
    }

    @Override
    public long deadlineNanos() {
        if (learners.haveMore()) {
            return Long.MIN_VALUE;
        }
        return stream == null ? timeoutAt : Math.min(Math.min(pingAt, move.deadlineNanos()), learners.deadlineNanos());
    }

    @Override
    public long neededAfter() {
        return learners.neededAfter();
    }

    @Override
    public void verify() {
        boolean serving = phase == ZabPhase.BROADCAST;
        InvariantViolationException.unless(
                !serving || context.currentEpoch() == epoch() && context.log.applied() <= context.log.committed(),
                () -> "leading in the wrong epoch, or with uncommitted entries applied: " + this + " " + context.log);
        for (LearnerProgress learner : learners.all()) {
            InvariantViolationException.unless(
                    context.connectedPeers.contains(learner.id)
                            && learner.acked <= learner.sent
                            && learner.committedSent <= learner.sent
                            && learner.sent <= context.log.last(),
                    () -> "inconsistent learner state: " + learner);
        }
    }

    @Override
    public String toString() {
        return "LEADING " + phase + " epoch=" + epoch() + " " + learners;
    }
}
