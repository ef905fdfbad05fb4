package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.election.Election;
import dev.baton.server.zab.election.ElectionResult;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.election.Vote;
import dev.baton.server.zab.log.InvariantViolationException;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * One member of an ensemble as a state machine. It has one method for each event, and adds its work to a {@link Ready}.
 * A standalone server is an ensemble of one that begins as its leader.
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
 * <tr><td>any</td><td>The storage has failed.</td><td>Looking, without a vote.</td></tr>
 * </table>
 *
 * <p><b>Duties of the caller</b>
 *
 * <ul>
 *   <li>Only one thread at a time may use this object.
 *   <li>This class never calls the server. While {@link #takeProgress()} returns true, the server takes the results by
 *       the {@code poll} methods, in the order in which they stand here.
 *   <li>One storage thread executes the {@link StorageOp}s in order. After a crash, none of them may be visible without
 *       all earlier ones.
 *   <li>The caller calls {@link #deadline()} when {@link #nextDeadlineNanos()} has passed. Additional calls do no harm.
 *   <li>An {@link InvariantViolationException} means a defect of this member. The caller must not use it any more.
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
     * @param state the state on the disk. The caller must not use its history any more
     * @param ready receives the work for the disk and for the connections
     */
    public ZabMachine(ZabConfig config, PersistentZabState state, Ready ready) {
        context = new ZabContext(config, state, ready);
        role = config.isStandalone()
                ? new LeadingState(context, TransitionReason.START)
                : new LookingState(context, TransitionReason.START);
        highestEpochSeen = state.currentEpoch();
    }

    // ---- time and storage ----

    /** Sets the time of the following events. It must never go back. */
    public void setTime(long nowNanos) {
        context.setTime(nowNanos);
    }

    /** Starts the member. This is the first event, and comes once. */
    public void start() {
        context.election.awaitVoters(now(), context.config.initLimitNanos());
        context.lists.reportForced(context, context.guard.found());
        role.enter(now());
        settle();
    }

    /** Returns the time at which this member needs {@link #deadline()}, or {@link Long#MAX_VALUE} for never. */
    public long nextDeadlineNanos() {
        return role instanceof LookingState
                ? role.deadlineNanos()
                : Math.min(role.deadlineNanos(), context.storageOverdueAt());
    }

    /** Handles the time limits that have passed. */
    public void deadline() {
        if (!(role instanceof LookingState) && now() >= context.storageOverdueAt()) {
            context.leave(TransitionReason.STORAGE_BEHIND);
        } else {
            role.onDeadline(now());
        }
        settle();
    }

    /** Continues after the storage has completed everything up to a token. */
    public void persisted(long token) {
        context.persisted(token);
        role.onPersisted(now());
        settle();
    }

    /** Records that the storage has deleted log files up to this zxid. A snapshot contains their transactions. */
    public void purged(long zxid) {
        context.log.forgetUpTo(zxid);
    }

    /**
     * Leaves the ensemble after a failure of the disk. This member then neither leads, follows nor votes, because its
     * promises may be lost (ZOOKEEPER-2247, 3701).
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
            context.election.onReachable(now(), peer);
        } else if (context.connectedPeers.add(peer)) {
            role.onPeerUp(now(), peer);
        }
        settle();
    }

    /** Handles the end of a connection, or of an attempt to connect, that this member has not caused. */
    public void peerDown(long peer, PeerConnectionType type) {
        if (type == PeerConnectionType.ELECTION) {
            context.election.onUnreachable(now(), peer);
        } else {
            context.ready.forget(peer);
            context.connectedPeers.remove(peer);
            role.onPeerDown(now(), peer);
        }
        settle();
    }

    /**
     * Handles a message of a peer. Each role checks the message before it changes anything, so no message can stop this
     * member.
     *
     * @return whether the server must act on it. These messages are forwarded writes, revalidations of sessions with
     *     their replies, sessions in a {@link PeerMessage.Pong}, samples and changes of state
     */
    public boolean received(long peer, PeerMessage message) {
        boolean forServer = false;
        if (message instanceof PeerMessage.Election election) {
            onNotification(peer, election.notification(), now());
        } else if (context.connectedPeers.contains(peer)) {
            forServer = role.onMessage(now(), peer, message);
        }
        settle();
        return forServer;
    }

    /** Closes the quorum connection to a peer that has sent a transaction with a defect. */
    public void refuse(long peer, String defect) {
        if (context.connectedPeers.contains(peer)) {
            context.guard.report(
                    Severity.ERROR,
                    "refused " + peer,
                    "member " + peer + " sent what no member may send, and its connection is closed: " + defect);
            disconnect(peer, TransitionReason.PROTOCOL_VIOLATION);
        }
    }

    /** Closes the quorum connection to a peer, and continues without it. */
    public void disconnect(long peer, TransitionReason reason) {
        context.disconnect(peer, reason);
        role.onPeerDown(now(), peer);
        settle();
    }

    /** Records whether many bytes wait for a learner's connection. While they do, the leader sends nothing more. */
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
     * Continues with a learner whose connection has taken a snapshot or a part of the log.
     *
     * @param zxid the last entry sent, or the zxid of the snapshot
     * @param ok false if the data are incomplete; the leader then closes the connection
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

    /** Records that another part of the leader's snapshot has arrived, perhaps the last one. */
    public void snapshotProgress(long peer, boolean complete) {
        if (role instanceof FollowingState following) {
            following.onSnapshotProgress(now(), peer, complete);
        }
    }

    /** Installs the leader's snapshot, which the storage has received and checked. */
    public void snapshotReceived(long peer, long zxid) {
        if (role instanceof FollowingState following) {
            following.onSnapshotReceived(now(), peer, zxid);
            settle();
        }
    }

    // ---- requests of the server ----

    /** Proposes a transaction with the zxid {@link #nextZxid()}. Callers may do so only while {@link #isServingLeader()}. */
    public void propose(LogEntry entry) {
        servingLeader().propose(now(), entry);
        settle();
    }

    /** Sends a message to the leader. Drops it unless this member serves as a learner. */
    public void forward(PeerMessage message) {
        if (role instanceof FollowingState following) {
            following.forward(message);
        }
    }

    /** Sends a message to a learner. Drops it unless that learner has the history from this member. */
    public void reply(long learner, PeerMessage message) {
        ConnectedLearners all = connectedLearners();
        LearnerProgress found = all == null ? null : all.find(learner);
        if (found != null && found.isSynced()) {
            context.send(learner, message);
        }
    }

    /** Sends a sample or a change of state to a peer. Drops it unless {@link #takesTrends} is true. */
    public void sendTrend(long peer, PeerMessage entry) {
        if (takesTrends(peer)) {
            context.send(peer, entry);
        }
    }

    /** Returns whether a peer has announced {@link PeerFeatures#TRENDS}, and its connection serves and has room. */
    public boolean takesTrends(long peer) {
        if (role instanceof FollowingState following && following.master() == peer) {
            return following.exchangesTrends();
        }
        ConnectedLearners all = connectedLearners();
        LearnerProgress found = all == null ? null : all.find(peer);
        return found != null && found.exchangesTrends() && !found.congested;
    }

    /** Records sessions whose clients this learner has heard. The leader receives them with the next reply to a ping. */
    public void touch(List<SessionTouch> sessions) {
        if (role instanceof FollowingState following) {
            following.touch(sessions);
        }
    }

    /** Begins the sync of a client. {@link #pollSync()} returns it, unless this member changes its role before. */
    public void sync(PeerMessage.Request request) {
        if (role instanceof LeadingState leading) {
            leading.sync(now(), request);
        } else if (role instanceof FollowingState following) {
            following.sync(request);
        }
        settle();
    }

    /** Moves the leadership to another member, and reports the result to the operator. */
    public void moveLeader(long to) {
        if (isServingLeader()) {
            servingLeader().moveTo(now(), to);
            settle();
        } else {
            context.ready.reportLeaderMove(to, "This leader cannot accept writes now.");
        }
    }

    /** Replaces all data of a standalone server by the snapshot that waits in the storage, with a later zxid. */
    public void restore(long zxid) {
        InvariantViolationException.unless(isStandalone(), () -> "only a standalone server restores a snapshot");
        servingLeader().restore(zxid);
        settle();
    }

    // ---- results for the server ----

    /** Returns whether an event since the last call may have left results. */
    public boolean takeProgress() {
        boolean taken = progress;
        progress = false;
        return taken;
    }

    /** Takes a learner that needs a snapshot of the tree. {@link #transferEnded} must follow, unless it disconnects. */
    public @Nullable Long pollSnapshotRequest() {
        return context.snapshotRequests.poll();
    }

    /** Takes a quorum connection that this member has closed. */
    public PeerCommand.@Nullable Disconnect pollDisconnect() {
        return context.disconnects.poll();
    }

    /**
     * Takes the next entry for the tree. Entries come in order, and they are committed. There is one exception: a new
     * leader applies its whole history if a learner needs a snapshot.
     */
    public @Nullable LogEntry pollEntry() {
        return context.log.takeApplicable();
    }

    /** Takes the oldest sync, if the tree has received everything that was committed before it. */
    public PeerMessage.@Nullable Request pollSync() {
        ZabContext.LocalSync first = context.localSyncs.peek();
        return first != null && first.zxid() <= context.log.applied()
                ? context.localSyncs.remove().request()
                : null;
    }

    /** Takes the next change of role or phase. The syncs that still wait get no reply, so the server must drop them too. */
    public @Nullable RoleChange pollRoleChange() {
        RoleChange change = context.roleChanges.poll();
        if (change != null) {
            context.localSyncs.clear();
        }
        return change;
    }

    // ---- queries ----

    /** Returns the number of this member. */
    public long self() {
        return context.self();
    }

    /** Returns whether this is a standalone server. */
    public boolean isStandalone() {
        return context.config.isStandalone();
    }

    /** Returns whether this member leads and accepts proposals. */
    public boolean isServingLeader() {
        return role instanceof LeadingState leading && leading.takesProposals();
    }

    /** Returns the zxid of the next proposal. It is valid only while {@link #isServingLeader()}. */
    public long nextZxid() {
        return context.nextZxid();
    }

    /** Returns the token of the last storage operation that builds a new tree, or 0 if there was none. */
    public long orderedTreeToken() {
        return context.treeToken;
    }

    /** Returns how many learners this member has synchronised by a snapshot. */
    public long snapshotSyncCount() {
        return context.snapshotSyncCount;
    }

    /** Returns how many learners this member has synchronised by a part of the log. */
    public long logSyncCount() {
        return context.logSyncCount;
    }

    /** Returns the number of voters that are connected to this leader. */
    public int followerCount() {
        return role instanceof LeadingState leading ? leading.learners().count(true, false) : 0;
    }

    /** Returns the number of voters that this leader serves. */
    public int syncedFollowerCount() {
        return role instanceof LeadingState leading ? leading.learners().count(true, true) : 0;
    }

    /** Returns the number of other learners that are connected to this leader. */
    public int observerCount() {
        return role instanceof LeadingState leading ? leading.learners().count(false, false) : 0;
    }

    /**
     * Returns the number of learners that this member serves and that do not vote: observers, or members that joined as
     * followers.
     */
    public int syncedCount(boolean observers) {
        ConnectedLearners all = connectedLearners();
        return all == null ? 0 : all.countNonVoters(observers);
    }

    /** Returns the member from which this learner receives the transactions, or -1 if it is no learner. */
    public long master() {
        return role instanceof FollowingState following ? following.master() : ZabContext.NOBODY;
    }

    /** Returns the learners that are connected to this leader or observer master, by their numbers. */
    public List<LearnerStatus> learners() {
        ConnectedLearners all = connectedLearners();
        return all != null
                ? all.all().stream()
                        .map(learner -> learner.status(context.log.history(), now()))
                        .toList()
                : List.of();
    }

    /** Returns the number of syncs that wait until a quorum confirms this leader. */
    public int pendingSyncCount() {
        return role instanceof LeadingState leading ? leading.pendingSyncCount() : 0;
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
        return role instanceof LeadingState leading && leading.learners().isServedQuorum(next);
    }

    /** Returns whether this leader is moving the leadership to another member. */
    public boolean isLeaderMoving() {
        return role instanceof LeadingState leading && leading.move().isRunning();
    }

    /** Returns why this member cannot move the leadership to another one now, or null if it can. */
    public @Nullable String moveRefusal(long member) {
        if (isStandalone()) {
            return "A standalone server has no other members.";
        }
        return isServingLeader()
                ? servingLeader().move().refusal(member, now())
                : "This member does not lead, or it cannot accept writes now.";
    }

    /** Returns the follower that can take over the leadership with the least delay, or -1 if there is none. */
    public long bestFollower() {
        return isServingLeader() ? servingLeader().move().bestFollower(now()) : ZabContext.NOBODY;
    }

    /** Returns the members without which no leader can be elected, because others have lost data. */
    public SortedSet<Long> neededVoters() {
        // A member of Apache ZooKeeper may show only in its promise that it has lost data.
        return role instanceof LeadingState leading && leading.awaitsPromises()
                ? context.election.histories().awaited()
                : context.election.neededVoters();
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

    /** Returns the epoch of the history. For a standalone server, this is the epoch of its last transaction. */
    public long currentEpoch() {
        return isStandalone() ? Zxid.epoch(context.log.last()) : context.currentEpoch();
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
        role.verify();
    }

    @Override
    public String toString() {
        return "member " + context.self() + " " + role + " accepted=" + context.acceptedEpoch() + " current="
                + context.currentEpoch() + " " + context.log;
    }

    // ---- changes of the role ----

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

    private LeadingState servingLeader() {
        InvariantViolationException.unless(isServingLeader(), () -> "this member is no serving leader");
        return (LeadingState) role;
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
        ElectionResult held = role instanceof LookingState ? context.election.result() : null;
        if (held != null && held.leader() == from && notification.state() == PeerState.LOOKING) {
            // This member waited before it followed the leader again. Now that member does not lead any more.
            changeTo(new LookingState(context, TransitionReason.LEADER_LOST), now);
        }
        context.showHistory();
        context.election.onNotification(now, from, notification);
        context.guard.onReport(from, notification);
        if (notification.state() == PeerState.LOOKING) {
            role.onLookingPeer(now, from);
        }
    }

    /**
     * Activates the configuration that another member reports, while this member looks for a leader. Otherwise it could
     * look among members that no longer vote. A member that has a leader receives the configuration from the leader, in
     * order with everything else.
     */
    private void hearOfConfiguration(String text, long now) {
        EnsembleConfig reported = role instanceof LookingState ? context.parse(text) : null;
        if (reported != null && context.activate(reported)) {
            changeTo(new LookingState(context, TransitionReason.RECONFIGURED), now);
        }
    }

    /**
     * Ends an event: changes the role until the present one continues. Several changes are possible: an election with only one member
     * ends at once.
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
                disconnectAll(reason);
                changeTo(
                        successor == ZabContext.NOBODY ? new LookingState(context, reason) : under(successor, reason),
                        now);
                changed = true;
            } else if (role instanceof LookingState) {
                ElectionResult result = context.election.result();
                if (result != null && now >= context.guard.refusedUntil(result.leader())) {
                    warnOfUnheard(result, now);
                    context.guard.reportLost();
                    changeTo(chosen(result), now);
                    changed = true;
                }
                warnOfAwaited(now);
            }
        }
        context.guard.reportNeeded(neededVoters());
    }

    private void warnOfAwaited(long now) {
        SortedSet<Long> awaited = context.election.awaitedTransactions();
        if (!awaited.isEmpty() && context.election.hasAwaitedVoters(now)) {
            context.guard.report(
                    Severity.WARN,
                    "awaited",
                    "this member has no data, and waits for those of members " + awaited + ". Start these members. If"
                            + " their data are lost, restart this member to begin without them.");
        }
    }

    private void warnOfUnheard(ElectionResult result, long now) {
        SortedSet<Long> unheard = context.election.unheardVoters();
        boolean begins = result.role() == PeerState.LEADING && Election.isWithoutData(result.vote());
        if (begins && !unheard.isEmpty() && context.election.hasAwaitedVoters(now)) {
            context.ready.reportProblem(
                    Severity.WARN,
                    "a new ensemble without data begins, and members " + unheard + " were not heard for initLimit. If"
                            + " one of them has data, stop all members, move the directories version-2 of the others"
                            + " away, and start all of them.");
        }
    }

    private RoleState under(long leader, TransitionReason reason) {
        TransitionReason entered = reason == TransitionReason.LEADER_MOVED ? reason : TransitionReason.ELECTED;
        PeerState state;
        if (leader == context.self()) {
            state = PeerState.LEADING;
        } else {
            state = context.isObserver() ? PeerState.OBSERVING : PeerState.FOLLOWING;
        }
        Vote vote = context.election.adoptLeader(state, leader, context.log.last(), context.currentEpoch());
        return state == PeerState.LEADING
                ? new LeadingState(context, entered)
                : new FollowingState(context, new ElectionResult(state, vote), entered);
    }

    private RoleState chosen(ElectionResult result) {
        if (result.role() == PeerState.LEADING) {
            return new LeadingState(context, TransitionReason.ELECTED);
        }
        disconnectAll(TransitionReason.NOT_LEADING);
        return new FollowingState(context, result, TransitionReason.ELECTED);
    }

    private void changeTo(RoleState next, long now) {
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
