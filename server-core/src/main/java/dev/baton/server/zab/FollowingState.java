package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.zab.ReadIndexTracker.PendingSync;
import dev.baton.server.zab.discovery.EpochAgreement;
import dev.baton.server.zab.election.Election;
import dev.baton.server.zab.election.ElectionResult;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.election.Vote;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.log.InvariantViolationException;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import dev.baton.server.zab.sync.SyncBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Follows one leader, as a voter or as an observer. An observer may instead connect to a follower, its observer master,
 * which then plays the leader's part in the protocol.
 *
 * <p>Crash safety depends on the order of writes. The storage thread first writes the entries that this member was
 * missing and then the current epoch, and only then does this member acknowledge NEWLEADER. A member that has the epoch
 * on disk therefore also has its history.
 *
 * <p>Synchronization uses bounded memory, no matter how much the leader sends; see {@link #limitBuffer}.
 */
final class FollowingState implements RoleState {
    /** The stages from connecting to the leader to serving clients. */
    private enum Stage {
        CONNECTING,
        /** Waiting for LEADERINFO. */
        INTRODUCED,
        /** Waiting for DIFF, TRUNC or SNAP. */
        PROMISED,
        /** Waiting for NEWLEADER, and after SNAP also for the snapshot. */
        SYNCING,
        /** NEWLEADER has been acknowledged, or will be as soon as everything is durable. */
        SYNCED,
        SERVING
    }

    /** The maximum number of pending syncs. Beyond it, an observer that sends another sync is disconnected. */
    private static final int SYNCS_MAX = 100_000;

    private final ZabContext context;
    private final TransitionReason entryReason;
    private final long leader;
    private final boolean observer;

    /** The member at the other end of the connection: the leader, or an observer master. */
    private final long master;

    /** The leader's epoch according to the election. */
    private final long electedEpoch;

    /** Whether this member acknowledges nothing, because it has promised a later epoch to another leader. */
    private final boolean nonVoting;

    private final Map<Long, SessionTouch> touched = new LinkedHashMap<>();
    private final ArrayDeque<PendingSync> pendingSyncs = new ArrayDeque<>();

    /** Serves observers while this member is a serving follower. Null unless {@code observerMasterPort} is set. */
    private @Nullable ObserverMaster observerMaster;

    private Stage stage = Stage.CONNECTING;
    private SyncBuffer buffer = SyncBuffer.behind(Zxid.NONE);
    private boolean snapshotAwaited;
    private boolean newLeaderReceived;
    private int leaderVersion;
    private EnsembleId ensemble = EnsembleId.NONE;

    /** The configuration from NEWLEADER, which becomes active on UPTODATE. */
    private @Nullable EnsembleConfig leaderConfiguration;

    /** The leader designated by the most recently activated configuration. */
    private long designated;

    private long epoch;
    private long acknowledged;

    /**
     * The last zxid in the log when this member began serving. Until that zxid is durable, a large write backlog is
     * expected and is no reason to leave the leader.
     */
    private long caughtUpAt;

    /** The number of attempts to connect to the leader so far. */
    private int attempts;

    private long connectSince;
    private long connectUntil;
    private long retryAt = Election.NEVER;
    private long timeoutAt;

    /**
     * The last part of the leader timeout, which begins only when this member notices that the rest has passed. If this
     * member or its whole machine was paused, the leader thus still has time for two pings.
     */
    private long graceNanos;

    /** When synchronization started, and when the next {@link PeerMessage.Progress} is due. */
    private long syncSince;

    private long progressAt = Election.NEVER;

    /**
     * The last time at which this member began serving, answered a ping, or sent a PROGRESS message in place of an
     * answer.
     */
    private long answeredAt;

    /** The token of the storage operation that persists the leader's epoch. */
    private long adoptedToken;

    /**
     * The earliest time at which entries received after NEWLEADER may be appended, which is just after the ACK of
     * NEWLEADER is sent.
     */
    private long appendableAt = Election.NEVER;

    /**
     * Whether the synchronization buffer has overflowed, so that entries were appended to the log early instead of
     * staying in the buffer. This can happen both before and after NEWLEADER.
     */
    private boolean overflowed;

    private boolean readingPaused;

    /** @param entryReason why this member became a learner */
    FollowingState(ZabContext context, ElectionResult result, TransitionReason entryReason) {
        this.context = context;
        this.entryReason = entryReason;
        this.leader = result.leader();
        this.designated = result.leader();
        this.observer = result.role() == PeerState.OBSERVING;
        this.nonVoting = context.takeNonVoting(leader);
        this.master = observer ? context.chooseMaster(leader) : leader;
        this.electedEpoch = result.vote().peerEpoch();
    }

    long master() {
        return master;
    }

    /** Returns whether this learner is serving, and both ends of its connection support side messages. */
    boolean takesSideMessages() {
        return stage == Stage.SERVING && followsBaton();
    }

    boolean followsBaton() {
        return leaderVersion > PeerVersion.APACHE;
    }

    @Nullable
    ObserverMaster observerMaster() {
        return observerMaster;
    }

    @Override
    public void enter(long nowNanos) {
        context.role(role(), ZabPhase.DISCOVERY, leader, 0, entryReason);
        connectSince = nowNanos;
        connectUntil = nowNanos + silenceTimeoutNanos();
        // Give up on an unresponsive observer master early, since another follower can take its place.
        timeoutAt = master == leader ? connectUntil : nowNanos + context.config.tickNanos();
        connect();
    }

    private void connect() {
        attempts++;
        retryAt = Election.NEVER;
        context.ready.add(new PeerCommand.Connect(master, master == leader ? 0 : context.config.observerMasterPort()));
    }

    @Override
    public void exit(TransitionReason reason) {
        if (stage == Stage.CONNECTING) {
            // Cancel the connection attempt, whose outcome no longer matters.
            context.close(master, reason);
        } else if (isSyncing()) {
            reportAbandoned(reason);
            // Rebuild the tree if it was dropped to make room for a snapshot, since that snapshot won't be installed
            // now.
            context.restoreTree();
        }
    }

    private boolean isSyncing() {
        return stage == Stage.SYNCING || stage == Stage.SYNCED;
    }

    private void reportAbandoned(TransitionReason reason) {
        String cause = switch (reason) {
            case LEADER_SILENT ->
                "nothing was received for " + TimeUnit.NANOSECONDS.toMillis(silenceTimeoutNanos()) + " ms";
            case LEADER_LOST -> "the connection was closed; see also the log of member " + master;
            case STORAGE_BEHIND -> "this member's disk made no progress for syncLimit";
            default -> reason.toString();
        };
        context.ready.reportProblem(
                Severity.WARN,
                "synchronization with member " + master + " abandoned after "
                        + TimeUnit.NANOSECONDS.toMillis(context.nowNanos() - syncSince) + " ms, "
                        + (snapshotAwaited ? "during a snapshot" : "at " + Zxid.format(buffer.last())) + ": " + cause);
    }

    @Override
    public void onPeerUp(long nowNanos, long peer) {
        if (peer != master) {
            if (observerMaster == null) {
                context.disconnect(peer, TransitionReason.NOT_LEADING);
            }
            return;
        }
        stage = Stage.INTRODUCED;
        timeoutAt = nowNanos + silenceTimeoutNanos();
        context.send(
                master,
                new PeerMessage.LearnerInfo(
                        observer || nonVoting,
                        Zxid.start(context.acceptedEpoch()),
                        context.self(),
                        PeerMessage.LearnerInfo.PROTOCOL_VERSION,
                        context.lists.areDynamic() ? context.active().version() : 0,
                        context.config.peerVersion(),
                        context.guard.idForLeader(),
                        context.snapshotNeeded ? PeerMessage.LearnerInfo.SNAPSHOT : 0));
    }

    @Override
    public void onPeerDown(long nowNanos, long peer) {
        if (peer != master) {
            if (observerMaster != null) {
                observerMaster.observers().remove(peer, null);
            }
        } else if (master == leader && mayAcceptLater(nowNanos)) {
            stage = Stage.CONNECTING;
            retryAt = nowNanos + ZabConfig.CONNECT_RETRY_NANOS;
            timeoutAt = connectUntil;
        } else {
            if (stage == Stage.CONNECTING) {
                context.backoff.passOver(leader);
            }
            // Back off before trying this leader again. The others may well continue to follow it.
            if (stage != Stage.SERVING) {
                context.backoff.backOffFrom(leader);
            }
            context.leave(TransitionReason.LEADER_LOST);
        }
    }

    /**
     * Returns whether it is worth retrying the connection to the elected leader. Apache ZooKeeper opens its quorum port
     * only after the election, and a proxy in front of it accepts early connections and then closes them. If this
     * member gave up, that leader would wait for it until {@code initLimit} expired, and would take part in no other
     * election meanwhile.
     */
    private boolean mayAcceptLater(long nowNanos) {
        boolean opensLate =
                nowNanos < connectUntil && context.election.isApache(leader) && context.election.isReachable(leader);
        return switch (stage) {
            case CONNECTING -> opensLate || attempts < ZabConfig.CONNECT_ATTEMPTS;
            case INTRODUCED -> opensLate;
            case PROMISED, SYNCING, SYNCED, SERVING -> false;
        };
    }

    /**
     * Leaves an elected member that has since voted for a better candidate or begun another election. It keeps early
     * learners waiting while it looks, and may need this member's vote. Also leaves one that this member cannot connect
     * to, once another voter has given up.
     */
    @Override
    public void onLookingPeer(long nowNanos, long peer, Vote vote) {
        boolean accepted = stage != Stage.CONNECTING && stage != Stage.INTRODUCED;
        // A winner that is still sending votes is not slow, so it gets no extra patience. It sees no quorum.
        boolean overdue = nowNanos - connectSince >= context.config.syncLimitNanos();
        boolean winnerGaveUp = peer == leader && !accepted && (overdue || vote.supersedes(context.election.vote()));
        if (winnerGaveUp || (stage == Stage.CONNECTING && context.backoff.isDeserted(connectSince, peer, vote))) {
            // A late change of mind means that somebody has timed out. That leader must not win again.
            if (nowNanos - connectSince >= context.config.leaderTimeoutNanos()) {
                context.backoff.passOver(leader);
            }
            context.leave(TransitionReason.LEADER_LOST);
        }
    }

    @Override
    public void onEpochOvertaken() {
        if (stage == Stage.SERVING) {
            context.leave(TransitionReason.EPOCH_OVERTAKEN);
        }
    }

    private long silenceTimeoutNanos() {
        return switch (stage) {
            case CONNECTING, SYNCED -> context.backoff.stepLimitNanos();
            case INTRODUCED -> context.backoff.handshakeLimitNanos(context.election.isApache(master));
            case PROMISED, SYNCING -> context.backoff.handshakeLimitNanos(!followsBaton());
            case SERVING ->
                usesLeaderTimeout() ? context.backoff.leaderTimeoutNanos() : context.config.syncLimitNanos();
        };
    }

    /** An Apache ZooKeeper leader pings too rarely for the short timeout, and an observer cannot elect another leader. */
    private boolean usesLeaderTimeout() {
        return stage == Stage.SERVING && followsBaton() && !observer;
    }

    @Override
    public boolean onMessage(long nowNanos, long from, PeerMessage message) {
        if (context.isLeaving()) {
            return false;
        }
        boolean forServer =
                from == master ? onMasterMessage(nowNanos, message) : onObserverMessage(nowNanos, from, message);
        if (observerMaster != null) {
            // Update the observers now, so that they get a new configuration even if it makes this member leave its
            // role.
            observerMaster.advance(nowNanos);
        }
        return forServer;
    }

    private boolean onObserverMessage(long nowNanos, long from, PeerMessage message) {
        ObserverMaster serving = observerMaster;
        if (serving == null || !serving.onMessage(nowNanos, from, message)) {
            return false;
        }
        LearnerProgress sender = serving.observers().find(from);
        if (sender != null && message instanceof PeerMessage.Request request && request.isSync()) {
            if (pendingSyncs.size() + sender.syncsOwed.size() < SYNCS_MAX) {
                // A SYNC reply does not identify its request, so keep the observers' syncs and the local clients' syncs
                // in one queue, in order.
                pendingSyncs.add(new PendingSync(context, sender, request));
                context.send(master, request);
            } else {
                serving.drop(from, TransitionReason.TOO_MANY_WRITES);
            }
        }
        return LeadingState.isForServer(message);
    }

    /** Resets the timeout after data has arrived from the leader. */
    void onHeard(long nowNanos) {
        if (timeoutAt != Election.NEVER) {
            long timeoutNanos = silenceTimeoutNanos();
            graceNanos = usesLeaderTimeout() ? timeoutNanos / 3 : 0;
            timeoutAt = nowNanos + timeoutNanos - graceNanos;
        }
    }

    private boolean onMasterMessage(long nowNanos, PeerMessage message) {
        if (stage == Stage.INTRODUCED && message instanceof PeerMessage.LearnerInfo) {
            // The supposed leader is introducing itself as a learner: delayed votes have made the two members elect
            // each other. Start a new election.
            context.leave(TransitionReason.LEADER_LOST);
            return false;
        }
        boolean allowed = switch (stage) {
            case CONNECTING -> false;
            case INTRODUCED -> message instanceof PeerMessage.LeaderInfo info && onLeaderInfo(info);
            case PROMISED -> onSyncStart(message);
            case SYNCING, SYNCED -> onSyncMessage(message);
            case SERVING -> onServingMessage(message);
        };
        if (!allowed) {
            context.trace("leader " + master + " sent unexpected " + message + " in stage " + stage
                    + "; the local log ends at " + Zxid.format(context.log.last()));
            context.leave(TransitionReason.PROTOCOL_VIOLATION);
        }
        // Only now, because the timeout depends on the stage that the message has led to.
        onHeard(nowNanos);
        limitBuffer(nowNanos);
        return allowed && (message instanceof PeerMessage.Revalidated || message instanceof PeerMessage.Side);
    }

    private boolean onLeaderInfo(PeerMessage.LeaderInfo info) {
        if (info.epoch() > EpochAgreement.EPOCH_MAX + 1) {
            return false;
        }
        leaderVersion = context.config.versionWith(info.peerVersion());
        ensemble = info.ensemble();
        epoch = info.epoch();
        if (master != leader && epoch != electedEpoch) {
            // The observer master may be following a different leader. Another election will tell which is current.
            context.leave(TransitionReason.EPOCH_OVERTAKEN);
            return true;
        }
        if (context.guard.mustNotFollow(ensemble)) {
            return leaveAndKeepData("ensemble " + ensemble);
        }
        if (context.lists.isUninvited(leader, info.activeConfig())) {
            context.waits.onUninvited(leader);
            context.backoff.backOffFrom(leader);
            context.leave(TransitionReason.NOT_LISTED);
            return true;
        }
        if (epoch < context.currentEpoch()) {
            // A quorum follows this leader, so a history that is ahead of the leader's cannot come from this ensemble.
            return leaveAndKeepData("an ensemble in epoch " + epoch);
        }
        // A member that has promised a later epoch must not acknowledge anything to this leader. It may still follow as
        // a non-voter, so that it is not locked out for as long as this leader lasts. A learner declares in its first
        // message whether it votes, so it has to reconnect in order to switch.
        if (epoch < context.acceptedEpoch() != nonVoting) {
            if (nonVoting) {
                context.leave(TransitionReason.EPOCH_OVERTAKEN);
            } else {
                context.leaveToRejoinWithoutVote(leader);
            }
            return true;
        }
        // The leader's history may end with an uncommitted configuration. A member that has that history must also
        // count the configuration before it, which a snapshot would not show.
        context.lists.onLeaderInfo(info.activeConfig());
        if (epoch > context.acceptedEpoch()) {
            // Send ACKEPOCH only once the promise is durable, so that a crash cannot undo it. By then all earlier
            // entries are durable too, so the reply describes a history that is on disk (ZOOKEEPER-335, 1081). A member
            // that has lost transactions may have to withhold its promise, because a leader that doesn't track data
            // loss would take it as proof that no acknowledged write is missing.
            boolean counts = context.election.mayPromise(followsBaton());
            int current = counts ? (int) context.currentEpoch() : PeerMessage.AckEpoch.NOT_A_PROMISE;
            long promise = context.setEpochs(epoch, context.currentEpoch());
            context.sendAfter(promise, master, new PeerMessage.AckEpoch(current, reportedZxid()));
        } else {
            // This member accepted the same epoch before, possibly from a different leader, so the reply must not count
            // as a promise. Promising each epoch only once is what prevents two leaders from sharing it.
            context.send(master, new PeerMessage.AckEpoch(PeerMessage.AckEpoch.NOT_A_PROMISE, reportedZxid()));
        }
        stage = Stage.PROMISED;
        context.backoff.stopPassingOver();
        context.role(role(), ZabPhase.SYNCHRONIZATION, leader, epoch, TransitionReason.PROGRESS);
        return true;
    }

    /**
     * Returns the zxid to report in ACKEPOCH. A diverged member needs a snapshot, and the only way to get one from an
     * Apache ZooKeeper leader is to report an empty history.
     */
    private long reportedZxid() {
        return context.diverged && !followsBaton() ? Zxid.NONE : context.log.last();
    }

    /**
     * Disconnects from a leader that would overwrite transactions that only this member has. No error is reported if
     * the peer is an observer master, since it may just be lagging behind the leader.
     */
    private boolean leaveAndKeepData(String leaderDescription) {
        if (master == leader) {
            context.waits.onRefused(leader, leaderDescription);
        }
        context.backoff.backOffFrom(leader);
        context.leave(TransitionReason.DATA_KEPT);
        return true;
    }

    private boolean onSyncStart(PeerMessage message) {
        boolean replaces = !(message instanceof PeerMessage.Diff);
        // TRUNC or SNAP would discard what this member wrote in standalone mode. If the histories have forked, even a
        // DIFF is unsafe, because the same zxid can mean different transactions.
        if (context.guard.hasForkedHistory(ensemble) || replaces && context.guard.hasUnsharedHistory(ensemble)) {
            return leaveAndKeepData("an ensemble");
        }
        stage = Stage.SYNCING;
        syncSince = context.nowNanos();
        if (followsBaton()) {
            progressAt = syncSince + progressIntervalNanos();
        }
        if (context.diverged && !(message instanceof PeerMessage.Snap)) {
            // Applying entries on top of diverged data would not repair it.
            context.backoff.backOffFrom(leader);
            context.leave(TransitionReason.DATA_DIFFERS);
            return true;
        }
        if (message instanceof PeerMessage.Diff) {
            buffer = SyncBuffer.behind(context.log.last());
            return true;
        }
        if (message instanceof PeerMessage.Trunc trunc) {
            return onTrunc(trunc.zxid());
        }
        if (message instanceof PeerMessage.Snap snap) {
            // A legitimate leader has every committed transaction, so this one must have lost data.
            if (snap.zxid() < context.knownCommitted()) {
                return leaveAndKeepData("an ensemble");
            }
            if (Zxid.epoch(snap.zxid()) > epoch) {
                return false;
            }
            buffer = SyncBuffer.afterSnapshot(snap.zxid());
            snapshotAwaited = true;
            return true;
        }
        return false;
    }

    /**
     * Truncates the log to {@code zxid}, provided that the log has an entry there; otherwise the result would differ
     * from the history that the leader expects. Truncation is also impossible if this member's snapshot is later than
     * {@code zxid}. Such a snapshot came from a short-lived leader (ZOOKEEPER-4837), and only another snapshot can
     * replace it.
     */
    private boolean onTrunc(long zxid) {
        if (zxid < context.knownCommitted()) {
            return leaveAndKeepData("an ensemble");
        }
        if (zxid < context.log.history().floor()) {
            // If this member has already asked for a snapshot and still got TRUNC, asking again won't help.
            if (context.snapshotNeeded) {
                return leaveAndKeepData("an ensemble");
            }
            context.snapshotNeeded = true;
            context.leave(TransitionReason.SYNC_FAILED);
            return true;
        }
        if (!context.log.history().contains(zxid)) {
            // The log has no entry at this zxid, so ask for a snapshot. A plain retry would get the same TRUNC.
            context.snapshotNeeded = true;
            return false;
        }
        if (zxid < context.log.last()) {
            context.truncate(zxid);
        }
        buffer = SyncBuffer.behind(zxid);
        return true;
    }

    private boolean onSyncMessage(PeerMessage message) {
        return switch (message.kind()) {
            case PROPOSAL -> buffer(((PeerMessage.Proposal) message).entry());
            case INFORM -> {
                LogEntry entry = ((PeerMessage.Inform) message).entry();
                yield buffer(entry) && buffer.onCommit(entry.zxid());
            }
            case INFORM_AND_ACTIVATE -> {
                PeerMessage.InformAndActivate inform = (PeerMessage.InformAndActivate) message;
                designated = inform.designatedLeader();
                yield buffer(inform.entry()) && buffer.onCommit(inform.entry().zxid());
            }
            case COMMIT -> buffer.onCommit(((PeerMessage.Commit) message).zxid());
            case COMMIT_AND_ACTIVATE -> {
                designated = ((PeerMessage.CommitAndActivate) message).designatedLeader();
                yield buffer.onCommit(((PeerMessage.CommitAndActivate) message).zxid());
            }
            case NEW_LEADER -> onNewLeader((PeerMessage.NewLeader) message);
            case UP_TO_DATE -> stage == Stage.SYNCED && onUpToDate();
            case PING -> true; // don't reply: an Apache ZooKeeper leader would take it for the ACK of NEWLEADER
            case REVALIDATED -> stage == Stage.SYNCED;
            default -> false;
        };
    }

    private boolean buffer(LogEntry entry) {
        return Zxid.epoch(entry.zxid()) <= epoch && buffer.onProposal(entry);
    }

    /**
     * Bounds the memory used by synchronization. When too many committed entries are buffered, they are appended to the
     * log and then applied to the tree, and this member stops reading while its disk catches up. This leaves the same
     * state as a crash in the middle of {@link #adoptHistory}: a prefix of the leader's history, without its epoch. An
     * interrupted transfer therefore resumes from there.
     */
    private void limitBuffer(long nowNanos) {
        if (context.isLeaving() || !isSyncing() && !readingPaused) {
            return;
        }
        long bytesMax = context.config.window().syncBytesMax();
        if (canAppend() && buffer.committedBytes() > bytesMax) {
            // The ensemble identity must reach the disk before that ensemble's entries do.
            context.guard.follow(ensemble);
            buffer.takeCommitted().forEach(context::append);
            overflowed = true;
        }
        if (overflowed && isSyncing()) {
            // The in-memory log keeps each entry until it is applied, so apply the entries now to free the memory.
            context.log.releaseUncommitted();
        }
        boolean full = isSyncing() && buffer.committedBytes() + context.log.backlogBytes() > 2 * bytesMax;
        if (full != readingPaused) {
            readingPaused = full;
            context.ready.add(new PeerCommand.PauseReading(master, full));
            onHeard(nowNanos);
        }
    }

    /**
     * Returns whether buffered entries may be appended now. They must wait for an expected snapshot, and for a pending
     * ACK of NEWLEADER, which promises that the whole log is durable.
     */
    private boolean canAppend() {
        return stage == Stage.SYNCING ? !snapshotAwaited : stage == Stage.SYNCED && context.nowNanos() >= appendableAt;
    }

    private boolean onNewLeader(PeerMessage.NewLeader message) {
        if (newLeaderReceived || message.epoch() != epoch) {
            return false;
        }
        newLeaderReceived = true;
        leaderConfiguration = context.lists.fromLeader(message.config(), epoch, followsBaton());
        // NEWLEADER can arrive while the storage is still checking the snapshot. In that case, onSnapshotReceived
        // adopts the history.
        if (!snapshotAwaited) {
            adoptHistory();
        }
        return true;
    }

    /**
     * Adopts the leader's history and epoch, in three steps:
     *
     * <ol>
     *   <li>The entries are submitted to the storage thread first, so that a crash cannot leave the epoch without them
     *       (ZOOKEEPER-4643, 4646, 4785).
     *   <li>The epoch follows.
     *   <li>The acknowledgment is held back until both are durable (ZOOKEEPER-3911).
     * </ol>
     *
     * <p>Entries without a COMMIT stay in the buffer, because they are not part of the epoch's initial history
     * (ZOOKEEPER-4394).
     */
    private void adoptHistory() {
        context.guard.follow(ensemble);
        buffer.takeCommitted().forEach(context::append);
        context.lists.onLeadersEpoch(leaderConfiguration);
        long adopted = context.setEpochs(context.acceptedEpoch(), epoch);
        context.sendAfter(adopted, master, new PeerMessage.Ack(Zxid.start(epoch)));
        adoptedToken = adopted;
        acknowledged = context.log.last();
        stage = Stage.SYNCED;
    }

    /**
     * Starts serving. A quorum has the adopted history, so it is committed. Later entries wait for their own COMMIT.
     */
    private boolean onUpToDate() {
        stage = Stage.SERVING;
        progressAt = Election.NEVER;
        answeredAt = context.nowNanos();
        long history = acknowledged;
        context.lists.onCommitted(leaderConfiguration);
        buffer.takeRest().forEach(context::append);
        caughtUpAt = context.log.last();
        if (master != leader) {
            context.trace("this observer follows leader " + leader + " through member " + master);
        }
        context.established(leader, epoch);
        context.role(role(), ZabPhase.BROADCAST, leader, epoch, TransitionReason.PROGRESS);
        context.log.commit(Math.max(history, Math.min(buffer.committed(), context.log.last())));
        activateCommitted();
        if (!observer && context.config.observerMasterPort() != 0) {
            observerMaster = new ObserverMaster(context, epoch, ensemble);
        }
        if (overflowed) {
            // Acknowledge now if entries were logged early. Those that followed NEWLEADER may already be durable, and
            // no later fsync would trigger their ACK.
            onPersisted(context.nowNanos());
        }
        return true;
    }

    /**
     * Activates the pending configuration if it is committed, and leaves the current role if that changes the leader or
     * this member's role.
     */
    private void activateCommitted() {
        if (!context.lists.areDynamic()) {
            return;
        }
        EnsembleConfig pending = context.pending();
        if (pending != null && context.log.committed() >= pending.version()) {
            context.lists.onCommitted(pending);
            if (observerMaster != null) {
                observerMaster.onActivated(pending.version(), designated);
            }
        }
        boolean leads = context.active().isVoter(designated);
        boolean observes = context.isObserver();
        if (!leads) {
            // The leader is no longer a voter and has named no successor, so an election is needed.
            context.leave(TransitionReason.RECONFIGURED);
        } else if (designated != leader || observes != observer) {
            context.stepDownFor(designated, TransitionReason.RECONFIGURED);
        }
    }

    private boolean onServingMessage(PeerMessage message) {
        return switch (message.kind()) {
            case PROPOSAL -> onEntry(((PeerMessage.Proposal) message).entry());
            case COMMIT -> onCommit(((PeerMessage.Commit) message).zxid());
            case COMMIT_AND_ACTIVATE -> {
                designated = ((PeerMessage.CommitAndActivate) message).designatedLeader();
                yield onCommit(((PeerMessage.CommitAndActivate) message).zxid()) && followDesignatedLeader();
            }
            case INFORM -> onInform(((PeerMessage.Inform) message).entry());
            case INFORM_AND_ACTIVATE -> {
                designated = ((PeerMessage.InformAndActivate) message).designatedLeader();
                yield onInform(((PeerMessage.InformAndActivate) message).entry());
            }
            case PING -> replyToPing((PeerMessage.Ping) message);
            case SYNC -> onSyncReply();
            case LEADER_INFO -> {
                context.guard.confirm(((PeerMessage.LeaderInfo) message).ensemble());
                if (observerMaster != null) {
                    observerMaster.onConfirmed(context.guard.id());
                }
                yield true;
            }
            case REVALIDATED, NEW_LEADER, UP_TO_DATE -> true;
            case SIDE -> takesSideMessages();
            default -> false;
        };
    }

    /**
     * Appends a proposal if it is the next one in sequence. Anything else is rejected, because it would leave a gap
     * that this member could pass on as a later leader (ZOOKEEPER-4925).
     */
    private boolean onEntry(LogEntry entry) {
        if (!Zxid.follows(entry.zxid(), context.log.last()) || Zxid.epoch(entry.zxid()) != epoch) {
            return false;
        }
        context.append(entry);
        // Leave rather than run out of memory behind a slow disk. The initial backlog from synchronization doesn't
        // count, or a member that has just caught up could be forced out again immediately.
        if (context.log.persisted() >= caughtUpAt && context.log.isBacklogFull()) {
            context.leave(TransitionReason.STORAGE_BEHIND);
        }
        return true;
    }

    private boolean onCommit(long zxid) {
        if (zxid > context.log.last() || !context.log.history().contains(zxid)) {
            return false;
        }
        context.log.commit(zxid);
        EnsembleConfig pending = context.pending();
        if (pending != null && zxid >= pending.version()) {
            activateCommitted();
        }
        return true;
    }

    /**
     * Leaves the current leader if it has named a successor for a leadership transfer, as opposed to a reconfiguration.
     */
    private boolean followDesignatedLeader() {
        boolean named = designated != leader && followsBaton();
        if (named && context.active().isVoter(designated)) {
            context.stepDownFor(designated, TransitionReason.LEADER_MOVED);
        }
        return true;
    }

    private boolean onInform(LogEntry entry) {
        // An observer sends no ACKs, so without PROGRESS it would appear silent while the leader's next ping is queued
        // behind many entries.
        if (context.nowNanos() - answeredAt > progressIntervalNanos() && followsBaton()) {
            answeredAt = context.nowNanos();
            context.send(master, new PeerMessage.Progress());
        }
        return onEntry(entry) && onCommit(entry.zxid());
    }

    /** Returns the interval between PROGRESS messages: one tick, or half of syncLimit if that is shorter. */
    private long progressIntervalNanos() {
        return Math.min(context.config.tickNanos(), context.config.syncLimitNanos() / 2);
    }

    private boolean replyToPing(PeerMessage.Ping ping) {
        context.send(master, new PeerMessage.Pong(ping.zxid(), List.copyOf(touched.values())));
        touched.clear();
        answeredAt = context.nowNanos();
        return true;
    }

    private boolean onSyncReply() {
        PendingSync sync = pendingSyncs.poll();
        if (sync == null) {
            return false;
        }
        // All of the leader's commits precede the SYNC reply in the stream, so the sync is complete once the entries
        // committed so far are applied.
        sync.answerAt(context.log.committed());
        return true;
    }

    /**
     * Acknowledges proposals once they are durable, and never earlier. For a Baton leader, one ACK covers all earlier
     * proposals.
     */
    @Override
    public void onPersisted(long nowNanos) {
        if (stage == Stage.SYNCED && appendableAt == Election.NEVER && context.isDurable(adoptedToken)) {
            // Set a time strictly later than now, so that the ACK of NEWLEADER is sent before any further entries are
            // appended.
            appendableAt = nowNanos + 1;
        }
        limitBuffer(nowNanos);
        if (stage != Stage.SERVING || observer || nonVoting) {
            return;
        }
        long durable = context.log.persisted();
        if (durable <= acknowledged) {
            return;
        }
        if (followsBaton()) {
            context.send(master, new PeerMessage.Ack(durable));
        } else {
            entriesBetween(acknowledged, durable).forEach(zxid -> context.send(master, new PeerMessage.Ack(zxid)));
        }
        acknowledged = durable;
    }

    private List<Long> entriesBetween(long fromExclusive, long toInclusive) {
        List<Long> zxids = new ArrayList<>();
        LogEntry entry = context.log.entryAfter(Math.max(fromExclusive, context.log.windowFloor()));
        while (entry != null && entry.zxid() <= toInclusive) {
            zxids.add(entry.zxid());
            entry = context.log.entryAfter(entry.zxid());
        }
        // Entries are missing only if they exceeded the window's limits, and those are committed. If all are missing,
        // still acknowledge the last one, because the leader is waiting for an ACK.
        return zxids.isEmpty() ? List.of(toInclusive) : zxids;
    }

    /** Asks the leader to confirm the sync of a local client. */
    void sync(PeerMessage.Request request) {
        if (stage == Stage.SERVING) {
            pendingSyncs.add(new PendingSync(context, null, request));
            context.send(master, request);
        }
    }

    /** Returns whether the server may send a message to the leader or observer master now. */
    boolean canForward(PeerMessage message) {
        return message instanceof PeerMessage.Side ? takesSideMessages() : stage == Stage.SERVING;
    }

    /** Records active sessions, to be reported in the next reply to a ping. */
    void touch(List<SessionTouch> sessions) {
        sessions.forEach(touch -> touched.put(touch.sessionId(), touch));
    }

    /**
     * Extends the timeout while a snapshot is arriving, since a large one can take longer than any fixed limit. The
     * timeout is disabled after the last chunk, because this member expects nothing from the leader while it loads the
     * snapshot.
     */
    void onSnapshotProgress(long nowNanos, long peer, boolean complete) {
        if (snapshotAwaited && peer == master) {
            timeoutAt = complete ? Election.NEVER : nowNanos + silenceTimeoutNanos();
            // Drop the old tree to make room: the storage validates the snapshot by loading it, and the heap may not
            // fit two trees. This is safe only if all writes have completed, because the old tree is rebuilt from disk
            // if validation fails.
            context.treeDropped = complete && context.isStorageIdle() && context.log.last() != Zxid.NONE;
        }
    }

    /**
     * Installs the snapshot. The old state on disk is untouched until now, so a failed transfer has no effect
     * (ZOOKEEPER-2872, 3642).
     */
    void onSnapshotReceived(long nowNanos, long peer, long zxid) {
        if (!snapshotAwaited || peer != master) {
            return;
        }
        timeoutAt = nowNanos + silenceTimeoutNanos();
        snapshotAwaited = false;
        context.installSnapshot(zxid);
        if (newLeaderReceived) {
            adoptHistory();
        }
        limitBuffer(nowNanos);
    }

    @Override
    public void onDeadline(long nowNanos) {
        if (readingPaused) {
            // Reset the timeout: the leader seems silent only because this member has stopped reading. The disk has its
            // own timeout.
            onHeard(nowNanos);
            limitBuffer(nowNanos);
        }
        if (nowNanos >= progressAt) {
            // Send PROGRESS so that the leader keeps waiting. It cannot see how much data is still in flight, or how
            // long this member needs to load it.
            progressAt = nowNanos + progressIntervalNanos();
            context.send(master, new PeerMessage.Progress());
        }
        if (nowNanos >= timeoutAt && graceNanos > 0) {
            timeoutAt = nowNanos + graceNanos;
            graceNanos = 0;
        } else if (nowNanos >= timeoutAt) {
            if (stage == Stage.CONNECTING || stage == Stage.INTRODUCED) {
                context.backoff.passOver(leader);
            }
            context.election.markSilent(master);
            context.leave(TransitionReason.LEADER_SILENT);
        } else if (nowNanos >= retryAt) {
            connect();
        } else if (observerMaster != null) {
            observerMaster.onDeadline(nowNanos);
        }
    }

    @Override
    public long deadlineNanos() {
        long next = Math.min(timeoutAt, progressAt);
        if (readingPaused && buffer.committedBytes() > context.config.window().syncBytesMax()) {
            // Wake up when appending is allowed again. Only appending drains the buffer, and while reading is paused no
            // message will arrive to trigger it.
            next = Math.min(next, appendableAt);
        }
        return Math.min(next, observerMaster == null ? retryAt : observerMaster.deadlineNanos());
    }

    @Override
    public long neededAfter() {
        // An Apache ZooKeeper leader expects an ACK of each proposal, including those applied before UPTODATE.
        boolean acksEach = stage.compareTo(Stage.SYNCED) >= 0 && !followsBaton() && !observer && !nonVoting;
        return Math.min(
                acksEach ? acknowledged : Long.MAX_VALUE,
                observerMaster == null
                        ? Long.MAX_VALUE
                        : observerMaster.observers().neededAfter());
    }

    private PeerState role() {
        return observer ? PeerState.OBSERVING : PeerState.FOLLOWING;
    }

    @Override
    public void verify() {
        InvariantViolationException.unless(
                !isSyncing()
                        || readingPaused
                        || buffer.committedBytes()
                                <= 2 * context.config.window().syncBytesMax(),
                () -> "reading from the leader should have been paused, but " + buffer.committedBytes()
                        + " bytes of committed entries are buffered: " + this);
        InvariantViolationException.unless(
                stage != Stage.SERVING
                        || context.currentEpoch() == epoch && context.log.applied() <= context.log.committed(),
                () -> "serving in the wrong epoch, or with uncommitted entries applied: " + this + " " + context.log);
    }

    @Override
    public String toString() {
        return role() + " " + leader + " " + stage + " epoch=" + epoch;
    }
}
