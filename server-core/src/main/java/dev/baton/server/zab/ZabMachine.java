package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.election.Election;
import dev.baton.server.zab.election.ElectionResult;
import dev.baton.server.zab.election.HistoryReport;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.election.Vote;
import dev.baton.server.zab.log.InvariantViolationException;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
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
 *       with the {@code poll} methods, in the order in which they are declared.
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
        context.lists.reportForced(context, context.guard.found());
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
        if (logged != null && context.isReconfiguring()) {
            context.recordProposed(logged);
        }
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
            context.election.onReachable(now(), peer);
            if (role instanceof FollowingState following) {
                following.onElectionConnection(now(), peer);
            }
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
     *     and their replies, sessions in a {@link PeerMessage.Pong}, metric samples, state changes and digests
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

    /** Closes the quorum connection to a peer that has sent an invalid transaction. */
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

    /** Records that part of a message has arrived during synchronization. */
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

    /** Sends a message to the leader, or drops it if this member is not a serving learner. */
    public void forward(PeerMessage message) {
        if (role instanceof FollowingState following) {
            following.forward(message);
        }
    }

    /** Sends a message to a learner, or drops it if that learner is not synchronized with this member. */
    public void reply(long learner, PeerMessage message) {
        ConnectedLearners all = connectedLearners();
        LearnerProgress found = all == null ? null : all.find(learner);
        if (found != null && found.isSynced()) {
            context.send(learner, message);
        }
    }

    /** Sends a metrics sample or a state change to a peer. Drops it unless {@link #takesTrends} is true. */
    public void sendTrend(long peer, PeerMessage entry) {
        if (takesTrends(peer)) {
            context.send(peer, entry);
        }
    }

    /** Returns whether a peer has announced {@link PeerFeatures#TRENDS}, is serving, and is not congested. */
    public boolean takesTrends(long peer) {
        return canSend(peer, PeerFeatures.TRENDS);
    }

    /** Sends a health report to a peer. Returns false if the peer does not support it, or cannot accept it now. */
    public boolean sendHealth(long peer, PeerMessage.Health report) {
        if (!canSend(peer, PeerFeatures.HEALTH)) {
            return false;
        }
        context.send(peer, report);
        return true;
    }

    /**
     * Returns whether this member is following a Baton server, that is, one that has announced any
     * {@link PeerFeatures}.
     */
    public boolean followsBaton() {
        return role instanceof FollowingState following && following.followsBaton();
    }

    private boolean canSend(long peer, int feature) {
        if (role instanceof FollowingState following && following.master() == peer) {
            return following.exchanges(feature);
        }
        ConnectedLearners all = connectedLearners();
        LearnerProgress found = all == null ? null : all.find(peer);
        return found != null && found.exchanges(feature) && !found.congested;
    }

    /** Sends an admin command or its reply to a peer. Drops it unless {@link #relaysAdminCommands} is true. */
    public void sendAdminMessage(long peer, PeerMessage message) {
        if (relaysAdminCommands(peer)) {
            context.send(peer, message);
        }
    }

    /** Returns whether a peer is connected, is serving, and has announced {@link PeerFeatures#ADMIN_RELAY}. */
    public boolean relaysAdminCommands(long peer) {
        if (role instanceof FollowingState following && following.master() == peer) {
            return following.relaysAdminCommands();
        }
        ConnectedLearners all = connectedLearners();
        LearnerProgress found = all == null ? null : all.find(peer);
        return found != null && found.relaysAdminCommands();
    }

    /** Returns whether a peer is a learner of this member whose connection is congested. */
    public boolean isCongested(long peer) {
        ConnectedLearners all = connectedLearners();
        LearnerProgress found = all == null ? null : all.find(peer);
        return found != null && found.congested;
    }

    /** Records sessions that were active on this learner. They are reported to the leader in the next ping reply. */
    public void touch(List<SessionTouch> sessions) {
        if (role instanceof FollowingState following) {
            following.touch(sessions);
        }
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

    /** Returns the serving learners of this member that have announced {@link PeerFeatures#DIGESTS}. */
    public List<Long> learnersWithDigests() {
        ConnectedLearners all = connectedLearners();
        return all == null
                ? List.of()
                : all.all().stream()
                        .filter(LearnerProgress::exchangesDigests)
                        .map(learner -> learner.id)
                        .toList();
    }

    /**
     * Leaves the current role because this member's data differs from a quorum's. The member does not vote until it has
     * installed a snapshot from a leader. It keeps its log until then, so it never has less than it acknowledged.
     */
    public void repairDivergedData() {
        context.staysOut = false;
        leaveWithDivergedData();
    }

    /** Like {@link #repairDivergedData()}, but stays out of the ensemble instead of repairing the data. */
    public void stayOutWithDivergedData() {
        context.staysOut = true;
        leaveWithDivergedData();
    }

    private void leaveWithDivergedData() {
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
        InvariantViolationException.unless(isStandalone(), () -> "only a standalone server can restore a snapshot");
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
     * Polls for a learner that needs a snapshot of the tree. {@link #transferEnded} must follow, unless the learner
     * disconnects.
     */
    public @Nullable Long pollSnapshotRequest() {
        return context.snapshotRequests.poll();
    }

    /** Polls for a quorum connection that this member has closed. */
    public PeerCommand.@Nullable Disconnect pollDisconnect() {
        return context.disconnects.poll();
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

    /** Returns this member's server ID. */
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

    /** Returns whether this member is the leader and should throttle writes until a slow voter has caught up. */
    public boolean awaitsSlowVoter() {
        return role instanceof LeadingState leading && leading.awaitsSlowVoter(now());
    }

    /** Returns the zxid of the next proposal. It is valid only while {@link #isServingLeader()}. */
    public long nextZxid() {
        return context.nextZxid();
    }

    /** Returns the token of the last storage operation that builds a new tree, or 0 if there was none. */
    public long requestedTreeToken() {
        return context.treeToken;
    }

    /**
     * Returns whether the server should drop its tree to free heap for a snapshot that the storage is about to load.
     */
    public boolean isTreeDropped() {
        return context.treeDropped;
    }

    /** Returns whether this member has diverged from a quorum and has not installed a snapshot since. */
    public boolean isDiverged() {
        return context.diverged;
    }

    /** Returns the effective quorum. During a reconfiguration, it covers both configurations. */
    public QuorumVerifier quorum() {
        return context.quorum();
    }

    /** Returns how many learners this member has synchronized with a snapshot. */
    public long snapshotSyncCount() {
        return context.snapshotSyncCount;
    }

    /** Returns how many learners this member has synchronized from the log. */
    public long logSyncCount() {
        return context.logSyncCount;
    }

    /** Returns the number of voters that are connected to this leader. */
    public int followerCount() {
        return role instanceof LeadingState leading ? leading.learners().countVoters() : 0;
    }

    /** Returns the number of voters that this leader serves. */
    public int syncedFollowerCount() {
        return role instanceof LeadingState leading ? leading.learners().countServingVoters() : 0;
    }

    /** Returns the number of non-voting learners that are connected to this leader. */
    public int observerCount() {
        return role instanceof LeadingState leading ? leading.learners().countNonVoters() : 0;
    }

    /** Returns the number of observers that this member serves. */
    public int syncedObserverCount() {
        ConnectedLearners all = connectedLearners();
        return all == null ? 0 : all.countServingObservers();
    }

    /** Returns the number of learners served by this member that joined as followers but do not vote. */
    public int syncedNonVotingFollowerCount() {
        ConnectedLearners all = connectedLearners();
        return all == null ? 0 : all.countServingNonVotingFollowers();
    }

    /** Returns the member from which this learner receives transactions, or -1 if this member is not a learner. */
    public long master() {
        return role instanceof FollowingState following ? following.master() : ZabContext.NOBODY;
    }

    /** Returns the learners that are connected to this leader or observer master, ordered by server ID. */
    public List<LearnerStatus> learners() {
        ConnectedLearners all = connectedLearners();
        return all != null
                ? all.all().stream()
                        .map(learner -> learner.status(context.log.history(), now()))
                        .toList()
                : List.of();
    }

    /** Returns the number of syncs waiting for a quorum to confirm that this member is still the leader. */
    public int pendingSyncCount() {
        return role instanceof LeadingState leading ? leading.pendingSyncCount() : 0;
    }

    /** Returns the active configuration, as far as this member knows. */
    public EnsembleConfig ensembleConfig() {
        return context.active();
    }

    /** Returns whether a new configuration has been proposed and is not yet known to be committed. */
    public boolean isReconfiguring() {
        return context.pending() != null;
    }

    /** Returns whether this leader and its serving followers form a quorum of {@code next}. */
    public boolean isQuorumSynced(QuorumVerifier next) {
        return role instanceof LeadingState leading && leading.learners().isServedQuorum(next);
    }

    /** Returns whether this leader is transferring leadership to another member. */
    public boolean isLeaderMoving() {
        return role instanceof LeadingState leading && leading.move().isRunning();
    }

    /** Returns why this member cannot transfer leadership to the given member now, or null if it can. */
    public @Nullable String moveRefusal(long member) {
        if (isStandalone()) {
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

    /** Returns what this member is waiting for in order to protect data, or null if it is not waiting deliberately. */
    public @Nullable Wait waiting() {
        return context.waits.current(role instanceof LookingState);
    }

    /** Returns how long the storage has had pending work without completing any, or 0 if it is idle. */
    public long storageStalledNanos(long nowNanos) {
        return context.isStorageIdle() ? 0 : nowNanos - context.storageWaitingSince();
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

    /** Returns the last zxid applied to the tree. */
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

    private LeadingState servingLeader() {
        InvariantViolationException.unless(isServingLeader(), () -> "this member is not a serving leader");
        return (LeadingState) role;
    }

    private void onNotification(long from, Notification notification, long now) {
        if (context.guard.isForeign(notification.ensemble())) {
            boolean leads = notification.state() == PeerState.LEADING;
            // A notification that only reports the voters' histories carries no vote, so it doesn't mean that the
            // sender has stopped leading.
            if (notification.state() != PeerState.OBSERVING
                    || notification.vote().leader() != Vote.NOBODY) {
                context.waits.onForeign(from, notification.ensemble(), leads);
            }
            context.election.onForeignNotification(now, from, notification);
            return;
        }
        context.waits.onMember(from, notification.state() == PeerState.LOOKING);
        context.lists.compare(from, notification.config(), context.guard);
        activateReportedConfig(context.lists.areStatic() ? notification.inForce() : notification.config(), now);
        ElectionResult held = role instanceof LookingState ? context.election.result() : null;
        if (held != null && held.leader() == from && notification.state() == PeerState.LOOKING) {
            // This member was waiting out a backoff before following that leader again, but the leader has stepped
            // down.
            changeTo(new LookingState(context, TransitionReason.LEADER_LOST), now);
        }
        context.recordOwnHistory();
        context.election.onNotification(now, from, notification);
        HistoryReport report = notification.report();
        // Log a data loss only if the sender itself reports it. A delayed notification can show less data than its
        // sender has now.
        if (report != null && report.isIncomplete(from)) {
            context.waits.warnIfDataLost(from);
        }
        context.waits.warnIfDataLost(context.self());
        if (notification.state() == PeerState.LOOKING) {
            role.onLookingPeer(now, from, notification.vote());
        }
    }

    /**
     * Activates a configuration reported by another member, but only while this member is looking for a leader.
     * Otherwise it might wait for members that are no longer voters. A member that has a leader gets the configuration
     * from the leader, in order with everything else.
     */
    private void activateReportedConfig(String text, long now) {
        EnsembleConfig reported = role instanceof LookingState ? context.parse(text) : null;
        if (reported != null && context.activate(reported)) {
            changeTo(new LookingState(context, TransitionReason.RECONFIGURED), now);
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
                if (result != null && now >= context.guard.backoffUntil(result.leader())) {
                    if (result.role() == PeerState.LEADING && Election.isWithoutData(result.vote())) {
                        context.waits.warnIfDataMayExist();
                    }
                    changeTo(roleAfterElection(result), now);
                    changed = true;
                }
            }
        }
        context.guard.storeMarks();
        context.waits.onHold(role instanceof LeadingState leading ? leading.hold() : context.election.hold());
    }

    private RoleState roleUnder(long leader, TransitionReason reason) {
        TransitionReason entryReason = reason == TransitionReason.LEADER_MOVED ? reason : TransitionReason.ELECTED;
        PeerState state;
        if (leader == context.self()) {
            state = PeerState.LEADING;
        } else {
            state = context.isObserver() ? PeerState.OBSERVING : PeerState.FOLLOWING;
        }
        Vote vote = context.election.adoptLeader(state, leader, context.log.last(), context.currentEpoch());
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
