package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.zab.ReadIndexTracker.PendingSync;
import dev.baton.server.zab.discovery.EpochAgreement;
import dev.baton.server.zab.election.Election;
import dev.baton.server.zab.election.ElectionResult;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.InvariantViolationException;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import dev.baton.server.zab.sync.SyncBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Follows one leader, as a voter or an observer. An observer can do that through a follower, its observer master, which
 * then sends all messages of the leader.
 *
 * <p>The storage thread keeps an order that protects the data in a crash. It first writes the entries that this member
 * lacked, and then the current epoch. Only then does this member acknowledge NEWLEADER. So a member that has the epoch
 * on disk also has its history.
 */
final class FollowingState implements RoleState {
    /** The steps from the first connection to the leader until this member serves. */
    private enum Stage {
        CONNECTING,
        /** Waiting for LEADERINFO. */
        INTRODUCED,
        /** Waiting for DIFF, TRUNC or SNAP. */
        PROMISED,
        /** Waiting for NEWLEADER, and after SNAP also for the snapshot. */
        SYNCING,
        /** This member acknowledges NEWLEADER as soon as everything is durable, or has done so. */
        SYNCED,
        SERVING
    }

    /** The most syncs that wait here before this follower refuses those of observers. */
    private static final int SYNCS_MAX = 100_000;

    private final ZabContext context;
    private final TransitionReason entered;
    private final long leader;
    private final boolean observer;

    /** The member at the other end of the connection: the leader, or an observer master. */
    private final long master;

    /** The epoch of the leader, as the election has reported it. */
    private final long electedEpoch;

    /** Whether this member acknowledges nothing, because it has promised a later epoch to another leader. */
    private final boolean withoutVote;

    private final Map<Long, SessionTouch> touched = new LinkedHashMap<>();
    private final ArrayDeque<PendingSync> pendingSyncs = new ArrayDeque<>();

    /** Serves observers while this member serves as a follower. Null without {@code observerMasterPort}. */
    private @Nullable ObserverMaster observerMaster;

    private Stage stage = Stage.CONNECTING;
    private SyncBuffer buffer = SyncBuffer.behind(Zxid.NONE);
    private boolean snapshotAwaited;
    private boolean newLeaderHeard;
    private int leaderFeatures;
    private EnsembleId ensemble = EnsembleId.NONE;

    /** The configuration from NEWLEADER. It is in force from UPTODATE on. */
    private @Nullable EnsembleConfig leaderConfiguration;

    /** The leader that the last activated configuration names. */
    private long designated;

    private long epoch;
    private long acknowledged;

    /**
     * The end of the log when this member began to serve. A large backlog is normal until the disk has reached this
     * zxid.
     */
    private long caughtUpAt;

    /** Attempts to reach a closed port. An open port ends them. */
    private int attempts;

    private long connectUntil;
    private long retryAt = Election.NEVER;
    private long giveUpAt;

    /** @param entered why this member follows the leader */
    FollowingState(ZabContext context, ElectionResult result, TransitionReason entered) {
        this.context = context;
        this.entered = entered;
        this.leader = result.leader();
        this.designated = result.leader();
        this.observer = result.role() == PeerState.OBSERVING;
        this.withoutVote = context.takeWithoutVote(leader);
        this.master = observer ? context.chooseMaster(leader) : leader;
        this.electedEpoch = result.vote().peerEpoch();
    }

    long master() {
        return master;
    }

    boolean exchangesTrends() {
        return stage == Stage.SERVING && PeerFeatures.has(leaderFeatures, PeerFeatures.TRENDS);
    }

    @Nullable
    ObserverMaster observerMaster() {
        return observerMaster;
    }

    @Override
    public void enter(long nowNanos) {
        context.role(role(), ZabPhase.DISCOVERY, leader, 0, entered);
        connectUntil = nowNanos + context.config.initLimitNanos();
        // Other followers can replace an observer master that does not answer.
        giveUpAt = master == leader ? connectUntil : nowNanos + context.config.tickNanos();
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
            // Cancels the attempt to connect, since its outcome no longer matters.
            context.close(master, reason);
        }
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
        attempts = ZabConfig.CONNECT_ATTEMPTS;
        giveUpAt = nowNanos + context.config.initLimitNanos();
        context.send(
                master,
                new PeerMessage.LearnerInfo(
                        observer || withoutVote,
                        Zxid.start(context.acceptedEpoch()),
                        context.self(),
                        PeerMessage.LearnerInfo.PROTOCOL_VERSION,
                        context.isReconfiguring() ? context.active().version() : 0,
                        offeredFeatures(),
                        context.guard.idForLeader()));
    }

    private int offeredFeatures() {
        int features = context.config.features();
        return context.snapshotNeeded ? features : features & ~PeerFeatures.SNAPSHOT_ON_DEMAND;
    }

    @Override
    public void onPeerDown(long nowNanos, long peer) {
        if (peer != master) {
            if (observerMaster != null) {
                observerMaster.observers().remove(peer);
            }
        } else if (master == leader && mayAcceptLater(nowNanos)) {
            stage = Stage.CONNECTING;
            retryAt = nowNanos + ZabConfig.CONNECT_RETRY_NANOS;
        } else {
            if (stage != Stage.SERVING) {
                context.guard.refuse(leader);
            }
            context.leave(TransitionReason.LEADER_LOST);
        }
    }

    /**
     * Returns whether the leader may accept this member soon. Apache ZooKeeper opens the port for learners only after
     * the election, and a proxy before it closes early connections. If this member gave up, that leader would wait for
     * it until {@code initLimit}, and would not take part in another election.
     */
    private boolean mayAcceptLater(long nowNanos) {
        boolean awaited = nowNanos < connectUntil && context.election.isAboutToLead(leader);
        return switch (stage) {
            case CONNECTING -> awaited || attempts < ZabConfig.CONNECT_ATTEMPTS;
            case INTRODUCED -> awaited;
            case PROMISED, SYNCING, SYNCED, SERVING -> false;
        };
    }

    /**
     * Leaves an elected member that has given up before it accepted this one. It accepts connections during its next
     * election, too, so this member would wait for it until {@code initLimit}.
     */
    @Override
    public void onLookingPeer(long nowNanos, long peer) {
        boolean accepted = stage != Stage.CONNECTING && stage != Stage.INTRODUCED;
        if (peer == leader && !accepted && context.election.hasLaterRound(leader)) {
            context.leave(TransitionReason.LEADER_LOST);
        }
    }

    private long toleratedSilence() {
        return switch (stage) {
            case SERVING -> context.config.silenceLimitNanos();
            case SYNCED -> context.config.syncLimitNanos(); // the leader sends no pings yet
            case CONNECTING, INTRODUCED, PROMISED, SYNCING -> context.config.initLimitNanos();
        };
    }

    @Override
    public boolean onMessage(long nowNanos, long from, PeerMessage message) {
        if (context.isLeaving()) {
            return false;
        }
        boolean forServer =
                from == master ? onMasterMessage(nowNanos, message) : onObserverMessage(nowNanos, from, message);
        if (observerMaster != null) {
            // This also sends a new configuration before this member leaves because of it.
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
                pendingSyncs.add(new PendingSync(sender, request));
                context.send(master, request);
            } else {
                serving.drop(from, TransitionReason.TOO_MANY_WRITES);
            }
        }
        return LeadingState.isForServer(message);
    }

    private boolean onMasterMessage(long nowNanos, PeerMessage message) {
        if (giveUpAt != Election.NEVER) {
            giveUpAt = nowNanos + toleratedSilence();
        }
        boolean allowed = switch (stage) {
            case CONNECTING -> false;
            case INTRODUCED -> message instanceof PeerMessage.LeaderInfo info && onLeaderInfo(info);
            case PROMISED -> onSyncStart(message);
            case SYNCING, SYNCED -> onSyncMessage(message);
            case SERVING -> onServingMessage(message);
        };
        if (!allowed) {
            context.trace("leader " + master + " sent " + message + " in stage " + stage + " with log end "
                    + Zxid.format(context.log.last()));
            context.leave(TransitionReason.PROTOCOL_VIOLATION);
        }
        return switch (message.kind()) {
            case REVALIDATED, SAMPLE, STATE_CHANGE -> allowed;
            default -> false;
        };
    }

    private boolean onLeaderInfo(PeerMessage.LeaderInfo info) {
        if (info.epoch() > EpochAgreement.EPOCH_MAX + 1) {
            return false;
        }
        leaderFeatures = info.features() & context.config.features();
        ensemble = info.ensemble();
        epoch = info.epoch();
        if (master != leader && epoch != electedEpoch) {
            // The follower may have another leader than the elected one. The next election tells which one it is.
            context.leave(TransitionReason.EPOCH_OVERTAKEN);
            return true;
        }
        if (context.guard.mustNotFollow(ensemble)) {
            return keepData("ensemble " + ensemble);
        }
        if (epoch < context.currentEpoch()) {
            // A quorum follows this leader, so a later history cannot come from this ensemble.
            return keepData("an ensemble in epoch " + epoch);
        }
        if (epoch < context.acceptedEpoch() != withoutVote) {
            if (withoutVote) {
                context.leave(TransitionReason.EPOCH_OVERTAKEN);
            } else {
                context.leaveToRejoinWithoutVote(leader);
            }
            return true;
        }
        if (epoch > context.acceptedEpoch()) {
            // A crash must not undo the promise, so this member sends it once it is durable. The storage thread has
            // then also written all earlier entries, so the reply names a history that exists on disk (ZOOKEEPER-335,
            // 1081). A member that has lost transactions cannot confirm that the leader has them.
            boolean counts = context.election.histories().counts(context.self());
            int current = counts ? (int) context.currentEpoch() : PeerMessage.AckEpoch.NOT_A_PROMISE;
            long promise = context.setEpochs(epoch, context.currentEpoch());
            context.sendAfter(promise, master, new PeerMessage.AckEpoch(current, context.log.last()));
        } else {
            context.send(master, new PeerMessage.AckEpoch(PeerMessage.AckEpoch.NOT_A_PROMISE, context.log.last()));
        }
        stage = Stage.PROMISED;
        context.role(role(), ZabPhase.SYNCHRONIZATION, leader, epoch, TransitionReason.PROGRESS);
        return true;
    }

    /**
     * Leaves a leader that would replace transactions of this member that it does not know. For an observer master this
     * is no error, since it can be behind the leader.
     */
    private boolean keepData(String whose) {
        if (master == leader) {
            context.guard.reportKept(leader, whose);
        }
        context.guard.refuse(leader);
        context.leave(TransitionReason.DATA_KEPT);
        return true;
    }

    private boolean onSyncStart(PeerMessage message) {
        boolean replaces = !(message instanceof PeerMessage.Diff);
        if (context.guard.hasForkedHistory(ensemble) || replaces && context.guard.hasUnsharedHistory(ensemble)) {
            return keepData("an ensemble");
        }
        stage = Stage.SYNCING;
        if (message instanceof PeerMessage.Diff) {
            buffer = SyncBuffer.behind(context.log.last());
            return true;
        }
        if (message instanceof PeerMessage.Trunc trunc) {
            return onTrunc(trunc.zxid());
        }
        if (message instanceof PeerMessage.Snap snap) {
            if (snap.zxid() < context.log.committed()) {
                return keepData("an ensemble");
            }
            if (Zxid.epoch(snap.zxid()) > epoch) {
                return false;
            }
            buffer = SyncBuffer.behindSnapshot(snap.zxid());
            snapshotAwaited = true;
            return true;
        }
        return false;
    }

    /**
     * Truncates the log, if it has an entry at {@code zxid}. Otherwise the result would differ from the history that
     * the leader expects, so this member refuses. It cannot truncate below its own snapshot. Such a snapshot came from
     * a leader that did not last (ZOOKEEPER-4837), and only another snapshot can replace it.
     */
    private boolean onTrunc(long zxid) {
        if (zxid < context.log.committed()) {
            return keepData("an ensemble");
        }
        if (zxid < context.log.history().floor()) {
            if (context.snapshotNeeded) {
                return keepData("an ensemble");
            }
            context.snapshotNeeded = true;
            context.leave(TransitionReason.SYNC_FAILED);
            return true;
        }
        if (!context.log.history().contains(zxid)) {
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
            case PING ->
                true; // no reply yet: leaders of Apache ZooKeeper would take it for the acknowledgement of NEWLEADER
            case REVALIDATED -> stage == Stage.SYNCED;
            default -> false;
        };
    }

    private boolean buffer(LogEntry entry) {
        return Zxid.epoch(entry.zxid()) <= epoch && buffer.onProposal(entry);
    }

    private boolean onNewLeader(PeerMessage.NewLeader message) {
        if (newLeaderHeard || message.epoch() != epoch) {
            return false;
        }
        newLeaderHeard = true;
        leaderConfiguration = context.lists.areByFiles()
                ? context.lists.ofLeader(message.config(), epoch, leaderFeatures, context.active())
                : context.parse(message.config());
        if (!snapshotAwaited) {
            adoptHistory();
        }
        return true;
    }

    /**
     * Takes over the leader's history and epoch, in three steps:
     *
     * <ol>
     *   <li>The entries go to the storage thread before the epoch. So no crash leaves the epoch without them
     *       (ZOOKEEPER-4643, 4646, 4785).
     *   <li>The epoch follows.
     *   <li>The acknowledgement waits until both are durable (ZOOKEEPER-3911).
     * </ol>
     *
     * <p>Entries without a COMMIT stay in the buffer. They are not part of the history with which the epoch begins
     * (ZOOKEEPER-4394).
     */
    private void adoptHistory() {
        context.adoptConfiguration(leaderConfiguration);
        context.guard.follow(ensemble);
        buffer.takeCommitted().forEach(context::append);
        long adopted = context.setEpochs(context.acceptedEpoch(), epoch);
        context.sendAfter(adopted, master, new PeerMessage.Ack(Zxid.start(epoch)));
        acknowledged = context.log.last();
        stage = Stage.SYNCED;
    }

    /**
     * Begins to serve. A quorum has the adopted history, so it is committed. Later entries wait for their own commits.
     */
    private boolean onUpToDate() {
        stage = Stage.SERVING;
        long history = acknowledged;
        buffer.takeRest().forEach(context::append);
        context.guard.onServing();
        caughtUpAt = context.log.last();
        if (master == leader) {
            // A leader of Apache ZooKeeper does not report this itself.
            context.election.histories().report(leader, new HistoryEnd(epoch, 0));
        } else {
            context.trace("this observer follows leader " + leader + " through member " + master);
        }
        context.established(epoch);
        context.role(role(), ZabPhase.BROADCAST, leader, epoch, TransitionReason.PROGRESS);
        context.log.commit(Math.max(history, Math.min(buffer.committed(), context.log.last())));
        if (leaderConfiguration != null) {
            context.activate(leaderConfiguration);
        }
        activateCommitted();
        if (!observer && context.config.observerMasterPort() != 0) {
            observerMaster = new ObserverMaster(context, epoch, ensemble);
        }
        return true;
    }

    /**
     * Activates a committed configuration. Leaves the phase if the configuration changes the leader or the role of this
     * member.
     */
    private void activateCommitted() {
        if (!context.isReconfiguring()) {
            return;
        }
        EnsembleConfig pending = context.pending();
        if (pending != null && context.log.committed() >= pending.version()) {
            context.activate(pending);
            if (observerMaster != null) {
                observerMaster.onActivated(pending.version(), designated);
            }
        }
        boolean leads = context.active().isVoter(designated);
        boolean observes = context.isObserver();
        if (!leads) {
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
                yield onCommit(((PeerMessage.CommitAndActivate) message).zxid()) && followNamed();
            }
            case INFORM -> onInform(((PeerMessage.Inform) message).entry());
            case INFORM_AND_ACTIVATE -> {
                designated = ((PeerMessage.InformAndActivate) message).designatedLeader();
                yield onInform(((PeerMessage.InformAndActivate) message).entry());
            }
            case PING -> pong((PeerMessage.Ping) message);
            case SYNC -> onSyncReply();
            case LEADER_INFO -> {
                context.guard.confirm(((PeerMessage.LeaderInfo) message).ensemble());
                if (observerMaster != null) {
                    observerMaster.onConfirmed(context.guard.id());
                }
                yield true;
            }
            case REVALIDATED, NEW_LEADER, UP_TO_DATE -> true;
            case SAMPLE, STATE_CHANGE -> exchangesTrends();
            default -> false;
        };
    }

    /**
     * Appends the next proposal. Refuses any other, because a later leader would pass on a log with a gap
     * (ZOOKEEPER-4925).
     */
    private boolean onEntry(LogEntry entry) {
        if (!Zxid.follows(entry.zxid(), context.log.last()) || Zxid.epoch(entry.zxid()) != epoch) {
            return false;
        }
        context.append(entry);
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

    /** Leaves this leader if it has named another one, although the configuration is the same. */
    private boolean followNamed() {
        boolean named = designated != leader && PeerFeatures.has(leaderFeatures, PeerFeatures.NAMED_LEADER);
        if (named && context.active().isVoter(designated)) {
            context.stepDownFor(designated, TransitionReason.LEADER_MOVED);
        }
        return true;
    }

    private boolean onInform(LogEntry entry) {
        return onEntry(entry) && onCommit(entry.zxid());
    }

    private boolean pong(PeerMessage.Ping ping) {
        context.send(master, new PeerMessage.Pong(ping.zxid(), List.copyOf(touched.values())));
        touched.clear();
        return true;
    }

    private boolean onSyncReply() {
        PendingSync sync = pendingSyncs.poll();
        if (sync == null) {
            return false;
        }
        // The leader sent everything that it had committed before this reply.
        LearnerProgress sender = sync.learner();
        if (sender == null) {
            context.answerSync(sync.request(), context.log.committed());
        } else {
            sender.syncsOwed.add(context.log.committed());
        }
        return true;
    }

    /**
     * Acknowledges each proposal once it is durable, never earlier. For Baton leaders, one ACK covers all earlier
     * proposals.
     */
    @Override
    public void onPersisted(long nowNanos) {
        if (stage != Stage.SERVING || observer || withoutVote) {
            return;
        }
        long durable = context.log.persisted();
        if (durable <= acknowledged) {
            return;
        }
        if (PeerFeatures.has(leaderFeatures, PeerFeatures.CUMULATIVE)) {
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
        return zxids;
    }

    /** Asks the leader to confirm the sync of a local client. */
    void sync(PeerMessage.Request request) {
        if (stage == Stage.SERVING) {
            pendingSyncs.add(new PendingSync(null, request));
            context.send(master, request);
        }
    }

    /** Sends a message of the server to the leader, if this member serves. */
    void forward(PeerMessage message) {
        if (stage == Stage.SERVING) {
            context.send(master, message);
        }
    }

    /** Records sessions for the next reply to a ping. */
    void touch(List<SessionTouch> sessions) {
        sessions.forEach(touch -> touched.put(touch.sessionId(), touch));
    }

    /**
     * Extends the time limit while a snapshot arrives, since a large one takes longer than any limit. After its last
     * part, the leader waits for this member, so there is no limit.
     */
    void onSnapshotProgress(long nowNanos, long peer, boolean complete) {
        if (snapshotAwaited && peer == master) {
            giveUpAt = complete ? Election.NEVER : nowNanos + context.config.initLimitNanos();
        }
    }

    /**
     * Installs the snapshot. Until now the old state was untouched, so a broken transfer has no effect (ZOOKEEPER-2872,
     * 3642).
     */
    void onSnapshotReceived(long nowNanos, long peer, long zxid) {
        if (!snapshotAwaited || peer != master) {
            return;
        }
        giveUpAt = nowNanos + context.config.initLimitNanos();
        snapshotAwaited = false;
        context.installSnapshot(zxid);
        if (newLeaderHeard) {
            adoptHistory();
        }
    }

    @Override
    public void onDeadline(long nowNanos) {
        if (nowNanos >= giveUpAt) {
            context.leaveSilent(master);
        } else if (nowNanos >= retryAt) {
            connect();
        } else if (observerMaster != null) {
            observerMaster.onDeadline(nowNanos);
        }
    }

    @Override
    public long deadlineNanos() {
        return Math.min(giveUpAt, observerMaster == null ? retryAt : observerMaster.deadlineNanos());
    }

    private PeerState role() {
        return observer ? PeerState.OBSERVING : PeerState.FOLLOWING;
    }

    @Override
    public void verify() {
        InvariantViolationException.unless(
                stage != Stage.SERVING
                        || context.currentEpoch() == epoch && context.log.applied() <= context.log.committed(),
                () -> "serving without a result of the election: " + this + " " + context.log);
    }

    @Override
    public String toString() {
        return role() + " " + leader + " " + stage + " epoch=" + epoch;
    }
}
