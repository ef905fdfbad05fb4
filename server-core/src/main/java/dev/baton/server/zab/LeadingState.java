package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.broadcast.AckTracker;
import dev.baton.server.zab.discovery.EpochAgreement;
import dev.baton.server.zab.election.Election;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.InvariantViolationException;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Leads the ensemble. The leader agrees on an epoch with a quorum, and then brings each learner to its own history.
 * Once a quorum has that history, the leader numbers and commits transactions. Learners that connect later take the
 * same steps one by one, while the leader serves the others.
 *
 * <p>A standalone server is a leader that is its own quorum. It never begins an epoch: epoch 0 marks data that no
 * ensemble has, and members without an identity would otherwise accept equal zxids for different transactions.
 */
final class LeadingState implements RoleState {
    private final ZabContext context;
    private final TransitionReason entered;
    private final ConnectedLearners learners;
    private final EpochDiscovery epochDiscovery;
    private final SortedSet<Long> haveHistory = new TreeSet<>();
    private final AckTracker acks;
    private final ReadIndexTracker readIndex;
    private final LeaderMove move;
    private ZabPhase phase = ZabPhase.DISCOVERY;
    private long currentToken;
    private @Nullable LearnerStream stream;
    private long giveUpAt = Election.NEVER;
    private long pingAt = Election.NEVER;

    /**
     * The next leader, if this leader has activated a configuration that names another one. This leader then commits
     * nothing more.
     */
    private long successor = ZabContext.NOBODY;

    /** Whether the last counter of the epoch is used. A new epoch must begin once everything is committed. */
    private boolean exhausted;

    /** @param entered why this member leads */
    LeadingState(ZabContext context, TransitionReason entered) {
        this.context = context;
        this.entered = entered;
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
        context.role(PeerState.LEADING, ZabPhase.DISCOVERY, context.self(), 0, entered);
        giveUpAt = nowNanos + context.config.initLimitNanos();
        List<PeerMessage.LearnerInfo> waiting = new ArrayList<>(context.earlyLearners.values());
        context.earlyLearners.clear();
        waiting.forEach(info -> onLearnerInfo(nowNanos, info));
        epochDiscovery.choose();
    }

    @Override
    public void exit(TransitionReason reason) {}

    @Override
    public void onPeerUp(long nowNanos, long peer) {}

    /**
     * Leaves the phase if the quorum for the epoch is lost, also before it has the history. A voter that ends after each
     * start would otherwise elect two leaders in turn. Both would wait for it, and neither would follow the other.
     */
    @Override
    public void onPeerDown(long nowNanos, long peer) {
        forget(peer);
        boolean moved = move.onGone(peer, nowNanos);
        if (epoch() != 0 && (moved || !learners.isQuorum())) {
            leaveWithoutQuorum(TransitionReason.QUORUM_LOST);
        }
    }

    /**
     * Leaves the phase because the quorum is lost. After a reconfiguration that names another leader, learners leave as
     * soon as they know of it. Then this member follows the new leader without an election.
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

    private void forget(long peer) {
        if (learners.remove(peer)) {
            epochDiscovery.onGone(peer);
            acks.onGone(peer);
            readIndex.onGone(peer);
        }
    }

    private void drop(long peer, TransitionReason reason) {
        context.disconnect(peer, reason);
        forget(peer);
    }

    /**
     * Shortens the time limit if a voter has another vote before this leader has chosen an epoch. A quorum may be
     * electing another member. All members would have to wait if this one waited for the whole limit (ZOOKEEPER-3109).
     */
    @Override
    public void onLookingPeer(long nowNanos, long peer) {
        if (epoch() == 0 && context.isVoter(peer) && !context.election.agrees(peer)) {
            giveUpAt = Math.min(giveUpAt, nowNanos + context.config.tickNanos());
        }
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
        learner.heardAt = nowNanos;
        boolean allowed = switch (message.kind()) {
            case ACK_EPOCH -> onAckEpoch(nowNanos, learner, (PeerMessage.AckEpoch) message);
            case ACK -> onAck(nowNanos, learner, ((PeerMessage.Ack) message).zxid());
            case PONG -> readIndex.onPong(learner);
            case REQUEST, REVALIDATE -> learner.isSynced();
            case SAMPLE, STATE_CHANGE -> learner.exchangesTrends();
            default -> false;
        };
        if (!allowed) {
            context.trace("learner " + learner + " sent " + message);
            drop(from, TransitionReason.PROTOCOL_VIOLATION);
        } else if (message instanceof PeerMessage.Request request && request.isSync()) {
            ask(learner, request);
        }
        advance(nowNanos);
        return allowed && isForServer(message);
    }

    /** Returns whether the server must act on a valid message of a learner. */
    static boolean isForServer(PeerMessage message) {
        return switch (message.kind()) {
            case REQUEST -> !((PeerMessage.Request) message).isSync();
            case PONG -> !((PeerMessage.Pong) message).touched().isEmpty();
            case REVALIDATE, SAMPLE, STATE_CHANGE -> true;
            default -> false;
        };
    }

    private void onLearnerInfo(long nowNanos, PeerMessage.LearnerInfo info) {
        if (info.acceptedEpoch() < 0 || info.acceptedEpoch() > EpochAgreement.EPOCH_MAX) {
            context.disconnect(info.sid(), TransitionReason.PROTOCOL_VIOLATION);
            return;
        }
        if (context.isReconfiguring() && info.configVersion() > context.active().version()
                || info.protocolVersion() < PeerMessage.LearnerInfo.PROTOCOL_VERSION) {
            context.disconnect(info.sid(), TransitionReason.CONFIG_TOO_NEW);
            return;
        }
        if (context.guard.isForeign(info.ensemble()) || epoch() != 0 && isOfOtherEnsemble(info)) {
            context.guard.reportForeign(info.sid(), info.ensemble(), false);
            // The learner leaves when it receives the identity, and can then report the reason.
            epochDiscovery.introduceTo(info);
            return;
        }
        int features = info.features() & context.config.features();
        LearnerProgress learner = new LearnerProgress(info, features, nowNanos);
        learners.add(learner);
        epochDiscovery.onLearner(learner, info.acceptedEpoch());
    }

    /**
     * Returns whether a learner has data that this leader does not know. Such a learner keeps its data, and does not
     * disturb the others.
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
            context.election.histories().show(learner.id, new HistoryEnd(ack.currentEpoch(), ack.lastZxid()));
            context.guard.reportIncomplete(learner.id);
        }
        if (phase == ZabPhase.DISCOVERY) {
            if (!epochDiscovery.onEpochAck(learner, ack)) {
                drop(learner.id, TransitionReason.LEARNER_AHEAD);
            }
        } else {
            stream().begin(learner, nowNanos);
        }
        return true;
    }

    /** Returns whether a quorum has not promised the new epoch yet. */
    boolean awaitsPromises() {
        return phase == ZabPhase.DISCOVERY;
    }

    private LearnerStream stream() {
        return Objects.requireNonNull(stream);
    }

    /** Takes every step that has become possible. This method commits, and then sends proposals and commits. */
    private void advance(long nowNanos) {
        if (phase == ZabPhase.DISCOVERY && epochDiscovery.isAgreed()) {
            beginSynchronization(nowNanos);
        }
        // For safety, a quorum without this member would suffice. But the leader's tree must have the whole history
        // before the leader prepares the first request on it.
        if (phase == ZabPhase.SYNCHRONIZATION
                && context.isDurable(currentToken)
                && context.quorum().isQuorum(sid -> sid == context.self() || haveHistory.contains(sid))) {
            beginBroadcast(nowNanos);
        }
        if (phase == ZabPhase.BROADCAST) {
            learners.confirmEnsemble(epoch(), haveHistory);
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
        context.guard.save();
        currentToken = context.setEpochs(context.acceptedEpoch(), epoch());
        stream = new LearnerStream(context, epoch());
        giveUpAt = nowNanos + context.config.initLimitNanos();
        context.role(PeerState.LEADING, phase, context.self(), epoch(), TransitionReason.PROGRESS);
        for (LearnerProgress learner : learners.all()) {
            if (learner.stage == LearnerProgress.Stage.EPOCH_ACKED) {
                stream().begin(learner, nowNanos);
            }
        }
    }

    /** Begins to serve. A quorum has this leader's history and epoch, so the whole history is committed. */
    private void beginBroadcast(long nowNanos) {
        phase = ZabPhase.BROADCAST;
        context.log.commit(context.log.last());
        if (context.config.isStandalone()) {
            context.role(PeerState.LEADING, phase, RoleChange.NO_LEADER, 0, TransitionReason.PROGRESS);
            return;
        }
        stream().onEstablished();
        context.guard.onServing();
        context.guard.established(epoch());
        context.established(epoch());
        context.role(PeerState.LEADING, phase, context.self(), epoch(), TransitionReason.PROGRESS);
        giveUpAt = Election.NEVER;
        pingAt = nowNanos + context.config.pingNanos();
        EnsembleConfig pending = context.pending();
        if (pending != null) {
            // The configuration is part of the history that a quorum of both configurations has just taken over
            // (ZOOKEEPER-1324).
            context.activate(pending);
        }
        learners.synced().forEach(learner -> serve(nowNanos, learner));
        if (!context.active().isVoter(context.self())) {
            stepDown(designated(), nowNanos);
        }
    }

    /**
     * Returns the leader under the configuration in force: this member if it is a voter, else the voter that has
     * acknowledged most.
     */
    private long designated() {
        if (context.active().isVoter(context.self())) {
            return context.self();
        }
        long best = ZabContext.NOBODY;
        for (long voter : context.active().voters()) {
            boolean may = learners.isVoting(voter)
                    && QuorumVerifier.of(context.active()).weight(voter) > 0;
            if (may && (best == ZabContext.NOBODY || acks.of(voter) > acks.of(best))) {
                best = voter;
            }
        }
        return best;
    }

    /**
     * Hands over to another leader. The learners leave when they receive the new configuration. If this leader closed
     * their connections first, that message could get lost.
     */
    private void stepDown(long next, long nowNanos) {
        successor = next;
        giveUpAt = nowNanos + context.config.syncLimitNanos();
        if (next == ZabContext.NOBODY) {
            context.leave(TransitionReason.RECONFIGURED);
        } else if (!learners.isQuorum()) {
            context.stepDownFor(next, TransitionReason.RECONFIGURED);
        }
    }

    /**
     * Begins to serve a learner. Its silence counts from now on: a learner has nothing to send between its ACK of
     * NEWLEADER and the first ping.
     */
    private void serve(long nowNanos, LearnerProgress learner) {
        learner.serve(nowNanos);
        readIndex.onServing(learner);
        context.send(learner.id, new PeerMessage.UpToDate());
    }

    private boolean onAck(long nowNanos, LearnerProgress learner, long zxid) {
        if (Zxid.isStart(zxid)) {
            return onNewLeaderAck(nowNanos, learner, zxid);
        }
        boolean known = zxid <= context.log.committed() || context.log.history().contains(zxid);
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
     * Handles the ACK of NEWLEADER. It counts only for this epoch, and only after this leader has sent NEWLEADER. Some
     * members repeat it after UPTODATE.
     */
    private boolean onNewLeaderAck(long nowNanos, LearnerProgress learner, long zxid) {
        if (zxid != Zxid.start(epoch()) || !learner.newLeaderSent()) {
            return false;
        }
        if (learner.isSynced()) {
            return true;
        }
        learner.stage = LearnerProgress.Stage.SYNCED;
        learner.acked = learner.adopted;
        learner.unackedSince = nowNanos;
        if (!learner.observer) {
            haveHistory.add(learner.id);
            acks.onAck(learner.id, learner.acked);
        }
        if (phase == ZabPhase.BROADCAST) {
            serve(nowNanos, learner);
        }
        return true;
    }

    private void commit(long nowNanos) {
        acks.onAck(context.self(), context.log.persisted());
        long committable = successor == ZabContext.NOBODY ? acks.committed() : QuorumVerifier.NOTHING;
        EnsembleConfig pending = context.pending();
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
        context.activate(next);
        long leader = designated();
        stream().onActivated(next.version(), leader);
        if (leader != context.self()) {
            // Sends the new configuration before anything else happens to the connections.
            sendPending(stream(), nowNanos);
            stepDown(leader, nowNanos);
        }
    }

    private void ask(@Nullable LearnerProgress learner, PeerMessage.Request request) {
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
        advance(nowNanos);
    }

    // ---- requests of the server ----

    /** Appends the next transaction to the log, and sends it to the learners. */
    void propose(long nowNanos, LogEntry entry) {
        if (entry.zxid() != context.nextZxid()) {
            throw new InvariantViolationException("proposal " + entry + " out of order in epoch " + epoch());
        }
        context.append(entry);
        exhausted = Zxid.counter(entry.zxid()) >= context.config.counterMax();
        if (context.log.isBacklogFull() && !context.config.isStandalone()) {
            // The other members commit without this disk, and the next leader will have a better one.
            context.leave(TransitionReason.STORAGE_BEHIND);
        }
        if (stream != null) {
            sendPending(stream, nowNanos);
        }
    }

    /** Asks a quorum to confirm the sync of a local client. */
    void sync(long nowNanos, PeerMessage.Request request) {
        if (phase == ZabPhase.BROADCAST) {
            ask(null, request);
            advance(nowNanos);
        }
    }

    void moveTo(long nowNanos, long member) {
        move.begin(member, nowNanos);
        advance(nowNanos);
    }

    /** Replaces the history of a standalone server by a snapshot. It serves again when the snapshot is durable. */
    void restore(long zxid) {
        InvariantViolationException.unless(
                takesProposals() && zxid > context.log.last(),
                () -> "a restored state at " + Zxid.format(zxid) + " is not the latest: " + context.log);
        phase = ZabPhase.SYNCHRONIZATION;
        context.localSyncs.clear();
        context.installSnapshot(zxid);
        currentToken = context.treeToken;
        context.role(PeerState.LEADING, phase, RoleChange.NO_LEADER, 0, TransitionReason.PROGRESS);
    }

    // ---- transfers to learners ----

    void onCongestion(long nowNanos, long peer, boolean congested) {
        LearnerProgress learner = learners.find(peer);
        if (learner != null) {
            learner.congested = congested;
            onTaken(nowNanos, learner);
        }
        advance(nowNanos);
    }

    /**
     * Notes that the learner's connection has taken bytes. While the learner receives a snapshot, the leader has no
     * other sign of life.
     */
    private void onTaken(long nowNanos, LearnerProgress learner) {
        if (learner.stage == LearnerProgress.Stage.TRANSFERRING && !learner.congested) {
            learner.heardAt = nowNanos;
            extendLimit(learner);
        }
    }

    /** Extends the time limit for a quorum, which may need a learner that still receives the history. */
    private void extendLimit(LearnerProgress learner) {
        if (phase == ZabPhase.SYNCHRONIZATION) {
            giveUpAt = Math.max(giveUpAt, learner.toleratedUntil(context.config));
        }
    }

    /** Continues after a learner's connection has taken a snapshot or a part of the log, up to {@code zxid}. */
    void onTransferEnded(long nowNanos, long peer, long zxid, boolean ok) {
        LearnerProgress learner = learners.find(peer);
        if (learner == null || learner.stage != LearnerProgress.Stage.TRANSFERRING) {
            return;
        }
        if (ok) {
            stream().onLoaded(learner, zxid, nowNanos);
            extendLimit(learner);
        }
        if (!ok || !context.connectedPeers.contains(learner.id)) {
            context.disconnect(learner.id, TransitionReason.SYNC_FAILED);
            onPeerDown(nowNanos, learner.id);
            if (context.isLeaving()) {
                return;
            }
        }
        advance(nowNanos);
    }

    @Override
    public void onDeadline(long nowNanos) {
        if (nowNanos >= giveUpAt) {
            leaveWithoutQuorum(TransitionReason.NO_QUORUM_CAME);
        } else if (move.onDeadline(nowNanos)) {
            leaveWithoutQuorum(TransitionReason.LEADER_MOVED);
        } else if (phase == ZabPhase.BROADCAST) {
            learners.overdue(nowNanos).forEach(learner -> drop(learner.id, TransitionReason.LEARNER_SILENT));
            if (!learners.isQuorum()) {
                leaveWithoutQuorum(TransitionReason.QUORUM_SILENT);
            } else if (nowNanos >= pingAt) {
                pingAt = nowNanos + context.config.pingNanos();
                readIndex.ping();
                learners.reportHistories(epoch());
                learners.all().forEach(learner -> learner.pinged(nowNanos));
                beginReadRound();
            }
            advance(nowNanos);
        } else {
            advance(nowNanos);
        }
    }

    @Override
    public long deadlineNanos() {
        if (learners.haveMore()) {
            return Long.MIN_VALUE;
        }
        return phase == ZabPhase.BROADCAST
                ? Math.min(Math.min(pingAt, move.deadlineNanos()), learners.deadlineNanos())
                : giveUpAt;
    }

    @Override
    public void verify() {
        boolean serving = phase == ZabPhase.BROADCAST;
        InvariantViolationException.unless(
                !serving || context.currentEpoch() == epoch() && context.log.applied() <= context.log.committed(),
                () -> "leading without a result of the election: " + this + " " + context.log);
        for (LearnerProgress learner : learners.all()) {
            InvariantViolationException.unless(
                    context.connectedPeers.contains(learner.id)
                            && learner.acked <= learner.sent
                            && learner.committedSent <= learner.sent
                            && learner.sent <= context.log.last(),
                    () -> "learner out of order: " + learner);
        }
    }

    @Override
    public String toString() {
        return "LEADING " + phase + " epoch=" + epoch() + " " + learners;
    }
}
