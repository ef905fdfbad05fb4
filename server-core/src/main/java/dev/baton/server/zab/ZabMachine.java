package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.zab.election.ElectionResult;
import dev.baton.server.zab.election.HistoryReport;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.election.Vote;
import dev.baton.server.zab.log.InvariantViolationException;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One member of an ensemble as a state machine. It has one method for each event, and adds the resulting work to a
 * {@link Ready}. A standalone server is an ensemble of one that starts out as the leader.
 *
 * <table>
 * <caption>State transitions</caption>
 * <tr><th>from</th><th>when</th><th>to</th></tr>
 * <tr><td>Looking</td><td>A quorum elects this member.</td><td>Leading, in discovery.</td></tr>
 * <tr><td>Looking</td><td>A quorum elects or follows another member.</td>
 *     <td>Following or observing, in discovery.</td></tr>
 * <tr><td>Looking</td><td>An empty member has received a {@link SafetyCopy}.</td>
 *     <td>Looking, in a new round.</td></tr>
 * <tr><td>Leading: discovery</td><td>This member and a quorum have durably promised the epoch.</td>
 *     <td>Synchronization.</td></tr>
 * <tr><td>Leading: synchronization</td><td>A quorum has this leader's history and epoch on disk.</td>
 *     <td>Broadcast.</td></tr>
 * <tr><td>Following: discovery</td><td>The leader has sent its epoch.</td><td>Synchronization.</td></tr>
 * <tr><td>Following: synchronization</td><td>The leader has sent UPTODATE.</td><td>Broadcast.</td></tr>
 * <tr><td>Leading, Following</td><td>A reconfiguration changes the leader or this member's role.</td>
 *     <td>Leading or Following, in discovery.</td></tr>
 * <tr><td>Leading, Following</td><td>An operator transfers leadership.</td>
 *     <td>Leading or Following, in discovery.</td></tr>
 * <tr><td>any but Looking</td><td>The leader or quorum is lost.</td><td>Looking.</td></tr>
 * <tr><td>any but Looking</td><td>A timeout expires, or the peer violates the protocol.</td><td>Looking.</td></tr>
 * <tr><td>any but Looking</td><td>The disk does not respond for syncLimit.</td>
 *     <td>Looking, without voting until the disk has caught up.</td></tr>
 * <tr><td>any but Looking</td><td>Too many bytes are waiting for the disk.</td>
 *     <td>Looking, without voting until the disk has caught up.</td></tr>
 * <tr><td>any</td><td>The storage has failed.</td><td>Looking, without voting.</td></tr>
 * </table>
 *
 * <p><b>Responsibilities of the caller</b>
 *
 * <ul>
 *   <li>Only one thread at a time may use this object.
 *   <li>This class never calls the server. While {@link #takeProgress()} returns true, the server drains the results
 *       with the {@code poll} methods of {@link Ready} and then of this class, in the order in which they are declared.
 *   <li>A single storage thread executes the {@link StorageOp}s in order. After a crash, none of them may be visible
 *       without all earlier ones.
 *   <li>The caller invokes {@link #deadline()} once {@link #nextDeadlineNanos()} has passed. Extra calls are harmless.
 *   <li>An {@link InvariantViolationException} indicates a bug in this member, which must not be used afterwards.
 * </ul>
 */
public final class ZabMachine {
    private final ZabContext context;
    private RoleState role;
    private boolean progress;
    private long highestEpochSeen;

    /**
     * Creates a member that has not started yet.
     *
     * @param state the state recovered from disk. The caller must not use its history afterwards
     * @param ready receives the storage and network work
     */
    public ZabMachine(ZabConfig config, PersistentZabState state, Ready ready) {
        context = new ZabContext(config, state, ready);
        role = config.isStandalone()
                ? new LeadingState(context, TransitionReason.START)
                : new LookingState(context, TransitionReason.START);
        highestEpochSeen = state.currentEpoch();
    }

    // ---- time and storage ----

    /** Sets the time for subsequent events. It must never decrease. */
    public void setTime(long nowNanos) {
        context.setTime(nowNanos);
    }

    /**
     * Sets the approximate size of a snapshot. A learner is sent a snapshot if the entries that it lacks would be
     * larger.
     */
    public void setSnapshotBytes(long bytes) {
        context.snapshotBytes = bytes;
    }

    /** Starts the member. Must be called exactly once, before any other event. */
    public void start() {
        context.election.awaitVoters(
                now() + context.config.startWaitNanos(), now() + context.config.emptyStartWaitNanos());
        context.lists.reportForced(context.guard.found());
        role.enter(now());
        settle();
    }

    /** Returns when {@link #deadline()} must next be called, or {@link Long#MAX_VALUE} if there is no deadline. */
    public long nextDeadlineNanos() {
        long next =
                Math.min(role.deadlineNanos(), Math.min(context.guard.deadlineNanos(), context.waits.deadlineNanos()));
        return role instanceof LookingState ? next : Math.min(next, context.storageOverdueAt());
    }

    /** Handles expired timeouts. */
    public void deadline() {
        if (!(role instanceof LookingState) && now() >= context.storageOverdueAt()) {
            context.leave(TransitionReason.STORAGE_BEHIND);
        } else {
            role.onDeadline(now());
        }
        settle();
    }

    /** Called when the storage has completed all operations up to a token. */
    public void persisted(long token) {
        context.persisted(token);
        role.onPersisted(now());
        settle();
    }

    /**
     * Called when the storage has built a new tree, before {@link #persisted} reports that. A snapshot can contain a
     * configuration that this member has not seen in any entry.
     *
     * @param logged the configuration in that tree, or null if it has none
     */
    public void treeRebuilt(@Nullable EnsembleConfig logged) {
        context.lists.onSnapshot(logged);
    }

    /** Records that the storage has purged the log up to this zxid, which a snapshot now covers. */
    public void purged(long zxid) {
        context.log.forgetUpTo(zxid);
    }

    /**
     * Leaves the ensemble after a disk failure. This member then neither leads, follows nor votes, because its promises
     * may be lost (ZOOKEEPER-2247, 3701).
     */
    public void storageFailed() {
        context.failStorage();
        context.leave(TransitionReason.STORAGE_FAILED);
        settle();
    }

    // ---- other members ----

    /** Handles a new connection. Each peer has at most one of each type. */
    public void peerUp(long peer, PeerConnectionType type) {
        if (type == PeerConnectionType.ELECTION) {
            context.election.onReachable(peer);
        } else if (context.connectedPeers.add(peer)) {
            role.onPeerUp(now(), peer);
        }
        settle();
    }

    /** Handles a lost connection or a failed connection attempt. Not called for connections that this member closed. */
    public void peerDown(long peer, PeerConnectionType type) {
        if (type == PeerConnectionType.ELECTION) {
            context.election.onUnreachable(now(), peer);
            context.waits.onUnreachable(peer);
        } else {
            context.ready.forget(peer);
            context.connectedPeers.remove(peer);
            role.onPeerDown(now(), peer);
        }
        settle();
    }

    /**
     * Handles a message from a peer. Each role validates the message before changing any state, so no message can crash
     * this member.
     *
     * @return whether the server must act on the message. This is the case for forwarded writes, session revalidations
     *     and their replies, sessions in a {@link PeerMessage.Pong}, and side messages
     */
    public boolean received(long peer, PeerMessage message) {
        boolean forServer = false;
        if (message instanceof PeerMessage.Election election) {
            onNotification(peer, election.notification(), now());
        } else if (SafetyCopy.isRequest(message) && !(role instanceof LookingState)) {
            // A member provides copies of its data only during an election, and the election ended while this request
            // was in flight.
            context.disconnect(peer, TransitionReason.LEFT);
            role.onPeerDown(now(), peer);
        } else if (context.connectedPeers.contains(peer)) {
            forServer = role.onMessage(now(), peer, message);
        }
        settle();
        return forServer;
    }

    /** Closes the quorum connection to a peer that has sent an invalid transaction or side message. */
    public void refuse(long peer, String violation) {
        if (context.connectedPeers.contains(peer)) {
            context.guard.report(
                    Severity.ERROR,
                    "refused " + peer,
                    "member " + peer + " violated the protocol, closing its connection: " + violation);
            disconnect(peer, TransitionReason.PROTOCOL_VIOLATION);
        }
    }

    /** Closes the quorum connection to a peer, and continues without it. */
    public void disconnect(long peer, TransitionReason reason) {
        context.disconnect(peer, reason);
        role.onPeerDown(now(), peer);
        settle();
    }

    /** Records whether a learner's connection is congested. While it is, the leader sends it no further entries. */
    public void congested(long peer, boolean congested) {
        ObserverMaster master = observerMaster();
        if (role instanceof LeadingState leading) {
            leading.onCongestion(now(), peer, congested);
            settle();
        } else if (master != null) {
            master.onCongestion(now(), peer, congested);
            settle();
        }
    }

    /**
     * Resumes synchronization after a snapshot or a log segment has been written to a learner's connection.
     *
     * @param zxid the last entry sent, or the zxid of the snapshot
     * @param ok false if the transfer was incomplete, in which case the connection is closed
     */
    public void transferEnded(long peer, long zxid, boolean ok) {
        ObserverMaster master = observerMaster();
        if (role instanceof LeadingState leading) {
            leading.onTransferEnded(now(), peer, zxid, ok);
            settle();
        } else if (master != null) {
            master.onTransferEnded(now(), peer, zxid, ok);
            settle();
        }
    }

    /** Records that another chunk of the leader's snapshot has arrived, possibly the last one. */
    public void snapshotProgress(long peer, boolean complete) {
        if (role instanceof FollowingState following) {
            following.onSnapshotProgress(now(), peer, complete);
            progress |= complete;
        } else if (role instanceof LookingState looking) {
            looking.copy().onSnapshotProgress(now(), peer, complete);
        }
    }

    /** Records that part of a message from the leader has arrived. */
    public void transferProgress(long peer) {
        if (role instanceof FollowingState following && peer == following.master()) {
            following.onHeard(now());
        }
    }

    /** Installs the leader's snapshot, which the storage has received and checked. */
    public void snapshotReceived(long peer, long zxid) {
        if (role instanceof FollowingState following) {
            following.onSnapshotReceived(now(), peer, zxid);
            settle();
        } else if (role instanceof LookingState looking) {
            looking.copy().onSnapshotReceived(peer, zxid);
            settle();
        }
    }

    // ---- requests from the server ----

    /** Proposes a transaction with the zxid {@link #nextZxid()}. Callers may do so only while {@link #isServingLeader()}. */
    public void propose(LogEntry entry) {
        servingLeader().propose(now(), entry);
        settle();
    }

    /**
     * Sends a message from the server to the {@link #master()} or to a learner. It is dropped unless the learner's end
     * of the connection is synchronized, and a side message also unless the peer is one of the
     * {@link ZabStatus#sidePeers}.
     *
     * @return whether the message was sent
     */
    public boolean send(long peer, PeerMessage message) {
        boolean open;
        if (role instanceof FollowingState following && following.master() == peer) {
            open = following.canForward(message);
        } else {
            LearnerProgress learner = learner(peer);
            open = learner != null
                    && (message instanceof PeerMessage.Side ? learner.takesSideMessages() : learner.isSynced());
        }
        if (open) {
            context.send(peer, message);
        }
        return open;
    }

    /**
     * Returns whether a side message can be sent to a peer without adding to a congested connection. {@link #send}
     * ignores congestion, because only the server knows which messages can wait.
     */
    public boolean hasRoomForSideMessage(long peer) {
        if (role instanceof FollowingState following && following.master() == peer) {
            return following.takesSideMessages();
        }
        LearnerProgress learner = learner(peer);
        return learner != null && learner.takesSideMessages() && !learner.congested;
    }

    /** Records sessions that were active on this learner. They are reported to the leader in the next ping reply. */
    public void touch(List<SessionTouch> sessions) {
        if (role instanceof FollowingState following) {
            following.touch(sessions);
        }
    }

    /** Returns whether a learner's sync must not overtake any of that learner's writes. */
    public boolean needsRequestOrder(long peer, PeerMessage.Request sync) {
        LearnerProgress learner = learner(peer);
        return learner != null && learner.needsRequestOrder(sync);
    }

    /** Starts a client's sync. {@link #pollSync()} later returns it, unless this member changes its role first. */
    public void sync(PeerMessage.Request request) {
        if (role instanceof LeadingState leading) {
            leading.sync(now(), request);
        } else if (role instanceof FollowingState following) {
            following.sync(request);
        }
        settle();
    }

    /**
     * Leaves the current role because this member's data differs from a quorum's. The member does not vote until it has
     * installed a snapshot from a leader. It keeps its log until then, so it never has less than it acknowledged.
     *
     * @param repair whether to ask the next leader for that snapshot, rather than stay out of the ensemble
     */
    public void leaveWithDivergedData(boolean repair) {
        context.staysOut = !repair;
        context.setDiverged(true);
        context.leave(TransitionReason.DATA_DIFFERS);
        settle();
    }

    /** Transfers leadership to another member, and reports the result to the operator. */
    public void moveLeader(long to) {
        if (isServingLeader()) {
            servingLeader().moveTo(now(), to);
            settle();
        } else {
            context.ready.reportLeaderMove(to, "This leader cannot accept writes now.");
        }
    }

    /**
     * Replaces all data of a standalone server with the snapshot that the storage has received, which has a later zxid.
     */
    public void restore(long zxid) {
        InvariantViolationException.unless(
                context.config.isStandalone(), () -> "only a standalone server can restore a snapshot");
        servingLeader().restore(zxid);
        settle();
    }

    // ---- results for the server ----

    /** Returns whether any event since the last call may have produced results for the server to poll. */
    public boolean takeProgress() {
        boolean taken = progress;
        progress = false;
        return taken;
    }

    /**
     * Polls for the next entry to apply to the tree. Entries come in order and are committed, with two exceptions: a
     * new leader applies its whole history if a learner needs a snapshot, and a learner applies entries early during a
     * long synchronization.
     */
    public @Nullable LogEntry pollEntry() {
        return context.log.takeApplicable();
    }

    /** Polls for the oldest sync, which is returned once everything committed before it has been applied. */
    public PeerMessage.@Nullable Request pollSync() {
        ZabContext.LocalSync first = context.localSyncs.peek();
        return first != null && first.zxid() <= context.log.applied()
                ? context.localSyncs.remove().request()
                : null;
    }

    /** Polls for the next change of role or phase. Pending syncs are discarded, so the server must drop them too. */
    public @Nullable RoleChange pollRoleChange() {
        RoleChange change = context.roleChanges.poll();
        if (change != null) {
            context.localSyncs.clear();
        }
        return change;
    }

    // ---- queries ----

    /**
     * Returns this member's state. This allocates, so the few values that the server needs for each request or each
     * turn of the event loop have their own methods.
     */
    public ZabStatus status() {
        List<Long> sidePeers = new ArrayList<>();
        if (role instanceof FollowingState following && following.takesSideMessages()) {
            sidePeers.add(following.master());
        }
        List<LearnerStatus> learners = new ArrayList<>();
        ConnectedLearners connected = connectedLearners();
        for (LearnerProgress learner : connected == null ? List.<LearnerProgress>of() : connected.all()) {
            learners.add(learner.status(context.log.history(), now()));
            if (learner.takesSideMessages()) {
                sidePeers.add(learner.id);
            }
        }
        return new ZabStatus(
                context.acceptedEpoch(),
                context.config.isStandalone() ? Zxid.epoch(context.log.last()) : context.currentEpoch(),
                context.log.committed(),
                context.quorum(),
                context.pending() != null,
                context.diverged,
                context.isStorageIdle() ? 0 : now() - context.storageWaitingSince(),
                context.waits.current(role instanceof LookingState),
                role instanceof FollowingState following && following.followsBaton(),
                sidePeers,
                learners,
                context.snapshotSyncCount,
                context.logSyncCount,
                role instanceof LeadingState leading ? leading.pendingSyncCount() : 0,
                role instanceof LeadingState leading && leading.move().isRunning());
    }

    /** Returns whether this member leads and accepts proposals. */
    public boolean isServingLeader() {
        return role instanceof LeadingState leading && leading.takesProposals();
    }

    /** Returns whether this member is the leader and should throttle writes until a slow voter has caught up. */
    public boolean awaitsSlowVoter() {
        return role instanceof LeadingState leading && leading.awaitsSlowVoter(now());
    }

    /** Returns the zxid of the next proposal. It is valid only while {@link #isServingLeader()}. */
    public long nextZxid() {
        return context.nextZxid();
    }

    /**
     * Returns the token of the last storage operation that builds a new tree, or 0 if there was none. Returns
     * {@link Long#MAX_VALUE} while the storage is loading a snapshot whose installation has no token yet. Until the
     * server has the tree with this token, it should drop its old one to free heap.
     */
    public long requestedTreeToken() {
        return context.treeDropped ? Long.MAX_VALUE : context.treeToken;
    }

    /** Returns the member from which this learner receives transactions, or -1 if this member is not a learner. */
    public long master() {
        return role instanceof FollowingState following ? following.master() : ZabContext.NOBODY;
    }

    /** Returns the active configuration, as far as this member knows. */
    public EnsembleConfig ensembleConfig() {
        return context.active();
    }

    /** Returns why this member cannot transfer leadership to the given member now, or null if it can. */
    public @Nullable String moveRefusal(long member) {
        if (context.config.isStandalone()) {
            return "A standalone server has no other members.";
        }
        return isServingLeader()
                ? servingLeader().move().refusal(member, now())
                : "This member is not the leader, or it cannot accept writes now.";
    }

    /** Returns the follower that can take over as leader with the least delay, or -1 if there is none. */
    public long bestFollower() {
        return isServingLeader() ? servingLeader().move().bestFollower(now()) : ZabContext.NOBODY;
    }

    /** Returns the last zxid in the log, committed or not. */
    public long lastZxid() {
        return context.log.last();
    }

    /** Returns the last zxid on this member's disk. */
    public long persistedZxid() {
        return context.log.persisted();
    }

    /** Returns the last zxid applied to the tree. */
    public long appliedZxid() {
        return context.log.applied();
    }

    /** Throws an exception if an invariant does not hold. The check is fast enough for production. */
    public void verify() {
        context.log.verify();
        InvariantViolationException.unless(
                context.acceptedEpoch() >= context.currentEpoch(),
                () -> "accepted epoch " + context.acceptedEpoch() + " is older than current epoch "
                        + context.currentEpoch());
        InvariantViolationException.unless(
                context.currentEpoch() >= highestEpochSeen,
                () -> "current epoch went backwards from " + highestEpochSeen + " to " + context.currentEpoch());
        highestEpochSeen = context.currentEpoch();
        role.verify();
    }

    @Override
    public String toString() {
        return "member " + context.self() + " " + role + " accepted=" + context.acceptedEpoch() + " current="
                + context.currentEpoch() + " " + context.log;
    }

    // ---- role changes ----

    private long now() {
        return context.nowNanos();
    }

    private @Nullable ObserverMaster observerMaster() {
        return role instanceof FollowingState following ? following.observerMaster() : null;
    }

    private @Nullable ConnectedLearners connectedLearners() {
        if (role instanceof LeadingState leading) {
            return leading.learners();
        }
        ObserverMaster master = observerMaster();
        return master == null ? null : master.observers();
    }

    private @Nullable LearnerProgress learner(long peer) {
        ConnectedLearners all = connectedLearners();
        return all == null ? null : all.find(peer);
    }

    private LeadingState servingLeader() {
        InvariantViolationException.unless(isServingLeader(), () -> "this member is not a serving leader");
        return (LeadingState) role;
    }

    private void onNotification(long from, Notification notification, long now) {
        if (context.guard.isForeign(notification.ensemble())) {
            boolean leads = notification.state() == PeerState.LEADING;
            if (!notification.isReportOnly()) {
                context.waits.onForeign(from, notification.ensemble(), leads);
            }
            context.election.onForeignNotification(now, from, notification);
            return;
        }
        context.waits.onMember(from, notification.state() == PeerState.LOOKING);
        // Without the committed list, a looking member might wait for members that are no longer voters. A member that
        // has a leader gets the list from it, in order with everything else.
        if (role instanceof LookingState && context.lists.onVote(notification)) {
            changeTo(new LookingState(context, TransitionReason.RECONFIGURED), now);
        }
        context.recordOwnHistory();
        context.election.onNotification(now, from, notification);
        context.lists.compare(from, notification.config());
        HistoryReport report = notification.report();
        // Log a data loss only if the sender itself reports it. A delayed notification can show less data than its
        // sender has now.
        if (report != null && report.isIncomplete(from)) {
            context.waits.warnIfDataLost(from);
        }
        context.waits.warnIfDataLost(context.self());
        if (notification.state() == PeerState.LOOKING) {
            role.onLookingPeer(now, from, notification.vote());
        } else if (context.election.isOvertaken(context.currentEpoch())) {
            role.onEpochOvertaken();
        }
    }

    /**
     * Finishes an event by applying role changes until the role is stable. There can be several in a row; for example,
     * an election with a single voter completes immediately.
     */
    private void settle() {
        long now = now();
        progress = true;
        boolean changed = true;
        while (changed) {
            changed = false;
            TransitionReason reason = context.takeLeaving();
            if (reason != null) {
                long successor = context.takeSuccessor();
                role.exit(reason);
                context.backoff.onRoleLost(reason);
                context.election.histories().onRoleLost();
                disconnectAll(reason);
                changeTo(
                        successor == ZabContext.NOBODY
                                ? new LookingState(context, reason)
                                : roleUnder(successor, reason),
                        now);
                changed = true;
            } else if (role instanceof LookingState) {
                ElectionResult result = context.election.result();
                // Don't act on the election result yet if it names a leader that this member recently failed to join
                // and is still backing off from.
                if (result != null && now >= context.backoff.retryAt(result.leader())) {
                    if (result.role() == PeerState.LEADING && !result.vote().hasData()) {
                        context.waits.warnIfDataMayExist();
                    }
                    changeTo(roleAfterElection(result), now);
                    changed = true;
                }
            }
        }
        context.log.shrinkWindow(role.neededAfter(), context.config.window().tailBytes());
        context.guard.storeMarks();
        context.waits.onWait(
                role instanceof LeadingState leading ? leading.waitReason() : context.election.waitReason());
    }

    private RoleState roleUnder(long leader, TransitionReason reason) {
        TransitionReason entryReason = reason == TransitionReason.LEADER_MOVED ? reason : TransitionReason.ELECTED;
        PeerState state;
        if (leader == context.self()) {
            state = PeerState.LEADING;
        } else {
            state = context.isObserver() ? PeerState.OBSERVING : PeerState.FOLLOWING;
        }
        Vote vote = context.election.adoptLeader(state, leader, context.history());
        return state == PeerState.LEADING
                ? new LeadingState(context, entryReason)
                : new FollowingState(context, new ElectionResult(state, vote), entryReason);
    }

    private RoleState roleAfterElection(ElectionResult result) {
        if (result.role() == PeerState.LEADING) {
            return new LeadingState(context, TransitionReason.ELECTED);
        }
        // Disconnect the learners that connected early in the expectation that this member would win.
        disconnectAll(TransitionReason.NOT_LEADING);
        return new FollowingState(context, result, TransitionReason.ELECTED);
    }

    private void changeTo(RoleState next, long now) {
        if (role instanceof LookingState looking) {
            looking.copy().cancel();
        }
        role = next;
        next.enter(now);
    }

    private void disconnectAll(TransitionReason reason) {
        for (long peer : context.connectedPeers.toArray(new Long[0])) {
            context.disconnect(peer, reason);
        }
        context.earlyLearners.clear();
    }
}
