package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.election.Election;
import dev.baton.server.zab.election.ElectionResult;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.election.Vote;
import dev.baton.server.zab.log.InvariantViolationException;
import dev.baton.server.zab.log.Zxid;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * One member of an ensemble as a state machine: it takes inputs and gives outputs.
 *
 * <table>
 * <caption>Changes of phase.</caption>
 * <tr><th>from</th><th>when</th><th>to</th></tr>
 * <tr><td>Looking</td><td>A quorum elects this member.</td><td>Leading, in discovery.</td></tr>
 * <tr><td>Looking</td><td>A quorum elects or follows another member.</td>
 *     <td>Following or observing, in discovery.</td></tr>
 * <tr><td>Leading: discovery</td><td>This member and a quorum have promised the epoch durably.</td>
 *     <td>Synchronisation.</td></tr>
 * <tr><td>Leading: synchronisation</td><td>A quorum has this leader's history and epoch on disk.</td>
 *     <td>Broadcast.</td></tr>
 * <tr><td>Following: discovery</td><td>The leader has sent its epoch.</td><td>Synchronisation.</td></tr>
 * <tr><td>Following: synchronisation</td><td>The leader has sent UPTODATE.</td><td>Broadcast.</td></tr>
 * <tr><td>Leading, Following</td><td>A reconfiguration changes the leader, or the role of this member.</td>
 *     <td>Leading or Following, in discovery.</td></tr>
 * <tr><td>Leading, Following</td><td>An operator moves the leadership.</td>
 *     <td>Leading or Following, in discovery.</td></tr>
 * <tr><td>any but Looking</td><td>The leader or quorum is lost.</td><td>Looking.</td></tr>
 * <tr><td>any but Looking</td><td>A time limit passes, or the peer breaks a rule.</td><td>Looking.</td></tr>
 * <tr><td>any but Looking</td><td>The disk does not respond for syncLimit.</td>
 *     <td>Looking, without a vote until the disk has completed everything.</td></tr>
 * <tr><td>any but Looking</td><td>Too many bytes wait for the disk.</td>
 *     <td>Looking, without a vote until the disk has completed everything.</td></tr>
 * <tr><td>any</td><td>The storage has failed.</td><td>Halted.</td></tr>
 * </table>
 *
 * <p><b>Duties of the driver</b>
 *
 * <ul>
 *   <li>Only one thread at a time may use this object.
 *   <li>The driver executes the outputs of each {@link #step} in order. It executes them before the next step if that
 *       depends on them.
 *   <li>One storage thread executes {@link ZabOutput.Persist}, {@link ZabOutput.SetEpochs}, {@link ZabOutput.Truncate}
 *       and {@link ZabOutput.InstallSnapshot} in order. After a crash, none of them may be visible without all earlier
 *       ones.
 *   <li>The driver reports their tokens by {@link ZabInput.Persisted}. One report covers all earlier tokens.
 *   <li>Each {@link ZabOutput.Send} goes through a {@link DurableSendQueue}.
 *   <li>The driver sends {@link ZabInput.Deadline} when {@link #nextDeadlineNanos()} has passed. Additional ones do no
 *       harm.
 * </ul>
 */
public final class ZabMachine {
    private final ZabContext context;
    private RoleState phase;
    private boolean started;
    private long highestEpochSeen;

    /**
     * Creates a member that has not started yet.
     *
     * @param state the state on the disk. The caller must not use its history any more
     */
    public ZabMachine(ZabConfig config, PersistentZabState state) {
        context = new ZabContext(config, state);
        phase = new LookingState(context, TransitionReason.START);
        highestEpochSeen = state.currentEpoch();
    }

    /**
     * Handles one input.
     *
     * @param nowNanos the present time, which must never go back
     * @param out receives the outputs
     * @throws InvariantViolationException if this member has a fault, or the input is impossible. The caller must not
     *     use this member any more
     */
    public void step(ZabInput input, long nowNanos, ZabOutbox out) {
        if (context.isHalted() || started == (input.kind() == ZabInput.Kind.START)) {
            return;
        }
        context.begin(nowNanos, out);
        dispatch(input, nowNanos);
        if (!context.isHalted()) {
            settle(nowNanos);
            context.deliver();
        }
    }

    /** Returns the time at which this member needs a {@link ZabInput.Deadline}, or {@link Long#MAX_VALUE} for never. */
    public long nextDeadlineNanos() {
        if (context.isHalted() || !started) {
            return Election.NEVER;
        }
        return phase instanceof LookingState
                ? phase.deadlineNanos()
                : Math.min(phase.deadlineNanos(), context.storageOverdueAt());
    }

    /** Returns whether this member leads and accepts proposals. */
    public boolean isServingLeader() {
        return !context.isHalted() && phase instanceof LeadingState leading && leading.takesProposals();
    }

    /** Returns the zxid of the next proposal. Callers may ask only while {@link #isServingLeader()}. */
    public long nextZxid() {
        InvariantViolationException.unless(isServingLeader(), () -> "only a serving leader numbers transactions");
        long last = context.log.last();
        long epoch = context.currentEpoch();
        return Zxid.epoch(last) == epoch ? last + 1 : Zxid.of(epoch, 1);
    }

    /** Returns the number of voters that are connected to this leader. */
    public int followerCount() {
        return phase instanceof LeadingState leading ? leading.learners().count(true, false) : 0;
    }

    /** Returns the number of voters that this leader serves. */
    public int syncedFollowerCount() {
        return phase instanceof LeadingState leading ? leading.learners().count(true, true) : 0;
    }

    /** Returns the number of other learners that are connected to this leader. */
    public int observerCount() {
        return phase instanceof LeadingState leading ? leading.learners().count(false, false) : 0;
    }

    /**
     * Returns the number of learners that this leader serves and that do not vote: observers, or members that joined as
     * followers.
     */
    public int syncedCount(boolean observers) {
        return phase instanceof LeadingState leading ? leading.learners().countNonVoters(observers) : 0;
    }

    /** Returns the learners that are connected to this leader, by their numbers. */
    public List<LearnerStatus> learners(long nowNanos) {
        return phase instanceof LeadingState leading
                ? leading.learners().all().stream()
                        .map(learner -> learner.status(context.log.history(), nowNanos))
                        .toList()
                : List.of();
    }

    /** Returns the number of syncs that wait until a quorum confirms this leader. */
    public int pendingSyncCount() {
        return phase instanceof LeadingState leading ? leading.pendingSyncCount() : 0;
    }

    /** Returns the configuration in force, as far as this member knows. */
    public EnsembleConfig ensembleConfig() {
        return context.active();
    }

    /** Returns whether a later configuration was proposed, and its commit is not known. */
    public boolean isReconfiguring() {
        return context.pending() != null;
    }

    /** Returns whether this leader serves a quorum of {@code next}. */
    public boolean isQuorumSynced(QuorumVerifier next) {
        return phase instanceof LeadingState leading && leading.learners().isServedQuorum(next);
    }

    /** Returns whether this leader is moving the leadership to another member. */
    public boolean isLeaderMoving() {
        return phase instanceof LeadingState leading && leading.move().isRunning();
    }

    /**
     * Returns why this member cannot move the leadership to another one now, or null if it can.
     *
     * @param nowNanos the present time
     */
    public @Nullable String moveRefusal(long member, long nowNanos) {
        return isServingLeader()
                ? ((LeadingState) phase).move().refusal(member, nowNanos)
                : "This member does not lead, or it cannot accept writes now.";
    }

    /** Returns the follower that can take over the leadership with the least delay, or -1 if there is none. */
    public long bestFollower(long nowNanos) {
        return isServingLeader() ? ((LeadingState) phase).move().bestFollower(nowNanos) : ZabContext.NOBODY;
    }

    /** Returns the members without which no leader can be elected, because others have lost data. */
    public SortedSet<Long> neededVoters() {
        return context.election.neededVoters();
    }

    /** Returns the last zxid in the log, committed or not. */
    public long lastZxid() {
        return context.log.last();
    }

    /** Returns the last zxid that this member knows to be committed. */
    public long committedZxid() {
        return context.log.committed();
    }

    /** Returns the last zxid on this member's disk. */
    public long persistedZxid() {
        return context.log.persisted();
    }

    /** Returns the last zxid that the tree has received. */
    public long appliedZxid() {
        return context.log.applied();
    }

    public long acceptedEpoch() {
        return context.acceptedEpoch();
    }

    public long currentEpoch() {
        return context.currentEpoch();
    }

    /** Throws an exception if an invariant does not hold. The check is fast enough for production. */
    public void verify() {
        context.log.verify();
        InvariantViolationException.unless(
                context.acceptedEpoch() >= context.currentEpoch(),
                () -> "accepted epoch " + context.acceptedEpoch() + " behind current epoch " + context.currentEpoch());
        InvariantViolationException.unless(
                context.currentEpoch() >= highestEpochSeen,
                () -> "current epoch fell from " + highestEpochSeen + " to " + context.currentEpoch());
        highestEpochSeen = context.currentEpoch();
        if (!context.isHalted()) {
            phase.verify();
        }
    }

    @Override
    public String toString() {
        return "member " + context.self() + " " + phase + " accepted=" + context.acceptedEpoch() + " current="
                + context.currentEpoch() + " " + context.log;
    }

    private void dispatch(ZabInput input, long now) {
        switch (input.kind()) {
            case START -> {
                started = true;
                context.election.awaitVoters(now, context.config.initLimitNanos());
                context.lists.reportForced(context, context.guard.found());
                if (context.pending() != null || context.lists.areByFiles()) {
                    context.emit(new ZabOutput.Configure(context.active(), context.pending()));
                }
                phase.enter(now);
            }
            case PEER_UP -> onPeerUp((ZabInput.PeerUp) input, now);
            case PEER_DOWN -> onPeerDown((ZabInput.PeerDown) input, now);
            case FROM_PEER -> onMessage((ZabInput.FromPeer) input, now);
            case PERSISTED -> {
                context.persisted(((ZabInput.Persisted) input).token());
                phase.onPersisted(now);
            }
            case STORAGE_FAILED -> halt(TransitionReason.STORAGE_FAILED, ((ZabInput.StorageFailed) input).reason());
            case LOG_PURGED -> context.log.forgetUpTo(((ZabInput.LogPurged) input).zxid());
            case CONGESTION,
                    PROPOSE,
                    SYNC,
                    RELAY,
                    SESSIONS_TOUCHED,
                    SYNC_DONE,
                    SNAPSHOT_PROGRESS,
                    SNAPSHOT_RECEIVED,
                    MOVE_LEADER -> phase.onServerInput(now, input);
            case DEADLINE -> {
                if (!(phase instanceof LookingState) && now >= context.storageOverdueAt()) {
                    context.leave(TransitionReason.STORAGE_BEHIND);
                } else {
                    phase.onDeadline(now);
                }
            }
        }
    }

    private void onPeerUp(ZabInput.PeerUp input, long now) {
        if (input.connectionType() == PeerConnectionType.ELECTION) {
            context.election.onReachable(now, input.peer());
        } else if (context.connectedPeers.add(input.peer())) {
            phase.onPeerUp(now, input.peer());
        }
    }

    private void onPeerDown(ZabInput.PeerDown input, long now) {
        if (input.connectionType() == PeerConnectionType.ELECTION) {
            context.election.onUnreachable(now, input.peer());
        } else {
            context.connectedPeers.remove(input.peer());
            phase.onPeerDown(now, input.peer());
        }
    }

    /**
     * Handles a message of a peer. Each step checks the message before it changes anything, so no message can stop this
     * member. An exception means a defect of this member.
     */
    private void onMessage(ZabInput.FromPeer input, long now) {
        if (input.message() instanceof PeerMessage.Election election) {
            onNotification(input.peer(), election.notification(), now);
        } else if (context.connectedPeers.contains(input.peer())) {
            if (input.defect() == null) {
                phase.onMessage(now, input.peer(), input.message());
            } else {
                refuse(input.peer(), input.defect(), now);
            }
        }
    }

    private void refuse(long peer, String defect, long now) {
        context.guard.report(
                ZabOutput.Trace.Severity.ERROR,
                "refused " + peer,
                "member " + peer + " sent what no member may send, and its connection is closed: " + defect);
        context.disconnect(peer, TransitionReason.PROTOCOL_VIOLATION);
        phase.onPeerDown(now, peer);
    }

    private void onNotification(long from, Notification notification, long now) {
        if (context.guard.isForeign(notification.ensemble())) {
            boolean leads = notification.state() == PeerState.LEADING;
            context.guard.reportForeign(from, notification.ensemble(), leads);
            context.election.onForeignNotification(now, from, notification);
            return;
        }
        context.lists.compare(from, notification.config(), context.guard);
        hearOfConfiguration(context.lists.areByFiles() ? notification.inForce() : notification.config(), now);
        ElectionResult held = phase instanceof LookingState ? context.election.result() : null;
        if (held != null && held.leader() == from && notification.state() == PeerState.LOOKING) {
            // This member waited before it followed the leader again. Now that member does not lead any more.
            changeTo(new LookingState(context, TransitionReason.LEADER_LOST), now);
        }
        context.showHistory();
        context.election.onNotification(now, from, notification);
        context.guard.onReport(from, notification);
        if (notification.state() == PeerState.LOOKING) {
            phase.onLookingPeer(now, from);
        }
    }

    /**
     * Activates the configuration that another member reports, while this member looks for a leader. Otherwise it could
     * look among members that no longer vote. A member that has a leader receives the configuration from the leader, in
     * order with everything else.
     */
    private void hearOfConfiguration(String text, long now) {
        EnsembleConfig reported = phase instanceof LookingState ? context.parse(text) : null;
        if (reported != null && context.activate(reported)) {
            changeTo(new LookingState(context, TransitionReason.RECONFIGURED), now);
        }
    }

    /**
     * Changes the phase until the present one continues. Several changes are possible: an election with only one member
     * ends at once.
     */
    private void settle(long now) {
        boolean changed = true;
        while (changed) {
            changed = false;
            TransitionReason reason = context.takeLeaving();
            if (reason != null) {
                long successor = context.takeSuccessor();
                if (reason == TransitionReason.RECONFIGURED || reason == TransitionReason.LEADER_MOVED) {
                    // The clients whose writes are committed get their replies.
                    context.deliver();
                }
                phase.exit(reason);
                disconnectAll(reason);
                context.dropPendingSyncs();
                changeTo(
                        successor == ZabContext.NOBODY ? new LookingState(context, reason) : under(successor, reason),
                        now);
                changed = true;
            } else if (phase instanceof LookingState) {
                ElectionResult result = context.election.result();
                if (result != null && now >= context.guard.refusedUntil(result.leader())) {
                    warnOfUnheard(result, now);
                    context.guard.reportLost();
                    changeTo(chosen(result), now);
                    changed = true;
                }
                warnOfAwaited(now);
                context.guard.reportNeeded();
            }
        }
    }

    private void warnOfAwaited(long now) {
        SortedSet<Long> awaited = context.election.awaitedTransactions();
        if (!awaited.isEmpty() && context.election.hasAwaitedVoters(now)) {
            context.guard.report(
                    ZabOutput.Trace.Severity.WARN,
                    "awaited",
                    "this member has no data, and waits for those of members " + awaited + ". Start these members. If"
                            + " their data are lost, restart this member to begin without them.");
        }
    }

    private void warnOfUnheard(ElectionResult result, long now) {
        SortedSet<Long> unheard = context.election.unheardVoters();
        boolean begins = result.role() == PeerState.LEADING && Election.isWithoutData(result.vote());
        if (begins && !unheard.isEmpty() && context.election.hasAwaitedVoters(now)) {
            context.emit(new ZabOutput.Trace(
                    ZabOutput.Trace.Severity.WARN,
                    "a new ensemble without data begins, and members " + unheard + " were not heard for initLimit. If"
                            + " one of them has data, stop all members, move the directories version-2 of the others"
                            + " away, and start all of them."));
        }
    }

    private RoleState under(long leader, TransitionReason reason) {
        TransitionReason entered = reason == TransitionReason.LEADER_MOVED ? reason : TransitionReason.ELECTED;
        PeerState role;
        if (leader == context.self()) {
            role = PeerState.LEADING;
        } else {
            role = context.isObserver() ? PeerState.OBSERVING : PeerState.FOLLOWING;
        }
        Vote vote = context.election.adoptLeader(role, leader, context.log.last(), context.currentEpoch());
        return role == PeerState.LEADING
                ? new LeadingState(context, entered)
                : new FollowingState(context, new ElectionResult(role, vote), entered);
    }

    private RoleState chosen(ElectionResult result) {
        if (result.role() == PeerState.LEADING) {
            return new LeadingState(context, TransitionReason.ELECTED);
        }
        disconnectAll(TransitionReason.NOT_LEADING);
        return new FollowingState(context, result, TransitionReason.ELECTED);
    }

    private void changeTo(RoleState next, long now) {
        phase = next;
        next.enter(now);
    }

    private void disconnectAll(TransitionReason reason) {
        for (long peer : context.connectedPeers.toArray(new Long[0])) {
            context.disconnect(peer, reason);
        }
        context.earlyLearners.clear();
    }

    /**
     * Stops this member after a failure of its disk. It must not lead, follow or vote, because its promises may be lost
     * (ZOOKEEPER-2247, 3701).
     */
    private void halt(TransitionReason reason, String detail) {
        phase.exit(reason);
        disconnectAll(reason);
        context.halt(reason, detail);
    }
}
