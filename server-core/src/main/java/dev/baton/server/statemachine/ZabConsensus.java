package dev.baton.server.statemachine;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.prepare.EnsembleView;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.StorageOp;
import dev.baton.server.tree.DataTree;
import dev.baton.server.verify.Verify;
import dev.baton.server.zab.DurableSendQueue;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.SessionTouch;
import dev.baton.server.zab.TransitionReason;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.ZabInput;
import dev.baton.server.zab.ZabMachine;
import dev.baton.server.zab.ZabOutbox;
import dev.baton.server.zab.ZabOutput;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import dev.baton.server.zab.sync.SyncPlan;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link ZabMachine} for a server. This class turns the outputs of that machine into storage operations,
 * commands for peers, and calls of the {@link ClientService}. It passes the server's events to the machine as inputs.
 *
 * <p>It executes the outputs one by one in their order. An output can cause further ones, since an applied transaction
 * may lead to a proposal. Those wait until the earlier outputs are executed. Service begins after all outputs of the
 * step that allowed it, when the tree contains every committed transaction. Service ends at once.
 */
final class ZabConsensus implements Consensus, EnsembleView {
    /** A sync that waits in the {@link ZabMachine}, which confirms syncs in the order of their requests. */
    private record PendingSync(PeerMessage.Request request, ClientConnection connection, QueuedRequest sync) {}

    /** A running storage operation that builds a new tree. */
    private record Rebuild(long token, long zxid) {}

    private static final ZabOutput.RoleChanged LOOKING = new ZabOutput.RoleChanged(
            PeerState.LOOKING, ZabPhase.ELECTION, ZabOutput.RoleChanged.NO_LEADER, 0, TransitionReason.START);
    private static final long NEVER = Long.MAX_VALUE;

    /** The shortest time without a leader after which this member serves reads. */
    private static final long READ_ONLY_AFTER_NANOS = 2_000_000_000L;

    /** New connections wait at most this long for the next leader after a move. */
    private static final long MOVE_NANOS_MAX = 1_000_000_000L;

    private static final ZabInput.Deadline DEADLINE = new ZabInput.Deadline();

    private final ZabConfig config;
    private final boolean offersReadOnly;
    private final boolean reconfigures;
    private final TurnContext turn;
    private final DataTree tree;
    private final ZabMachine zab;
    private final DurableSendQueue queue;
    private final TreeSender snapshots;
    private final EntryValidator entries;
    private final ZabOutbox outbox = new ZabOutbox();
    private final List<ZabOutput> outputs = outbox.outputs();
    private final MemberCounters counters = new MemberCounters();
    private final MemberMonitor monitor;
    private final ArrayDeque<PendingSync> pendingSyncs = new ArrayDeque<>();
    private final ArrayDeque<Rebuild> rebuildsDue = new ArrayDeque<>();
    private final ArrayDeque<ServerInput.TreeRebuilt> rebuilt = new ArrayDeque<>();
    private ZabOutput.RoleChanged role = LOOKING;
    private @Nullable ClientService service;
    private boolean started;
    private boolean executing;
    private boolean serving;
    private boolean allowedToServe;
    private boolean readOnly;

    /** The time until which new connections wait for the next leader, or {@link #NEVER}. */
    private long movingUntilNanos = NEVER;

    /** The time at which this member begins to serve reads if there is still no leader. */
    private long readOnlyAtNanos = NEVER;

    ZabConsensus(
            ZabConfig config,
            ServerConfig.Features features,
            long oldStateBytesMax,
            TurnContext turn,
            RecoveredState state) {
        this.config = config;
        this.offersReadOnly = features.readOnlyMode();
        this.reconfigures = features.reconfig();
        this.entries = new EntryValidator(reconfigures);
        this.turn = turn;
        this.tree = state.tree();
        this.zab = new ZabMachine(
                reconfigures ? config.changedByTransactions(ConfigZnode.lastLogged(state)) : config.changedByFiles(),
                state.zab());
        this.monitor = new MemberMonitor(config, offersReadOnly, turn, zab, LOOKING);
        this.queue = new DurableSendQueue(send -> turn.out().peer(new PeerCommand.Send(send.to(), send.message())));
        this.snapshots = new TreeSender(turn, tree, oldStateBytesMax);
    }

    /** Sets the client service, before the first input. */
    void attach(ClientService clients) {
        service = clients;
    }

    /** Starts the {@link ZabMachine} with the first step of the server. */
    void startOnce() {
        if (!started) {
            started = true;
            service().configured(config.ensembleConfig(), false);
            counters.role(role, turn.nowNanos());
            monitor.start();
            step(new ZabInput.Start());
        }
    }

    long nextDeadlineNanos() {
        return started
                ? Math.min(
                        Math.min(zab.nextDeadlineNanos(), movingUntilNanos),
                        Math.min(readOnlyAtNanos, monitor.nextDeadlineNanos()))
                : Long.MIN_VALUE;
    }

    void deadline() {
        step(DEADLINE);
        if (turn.nowNanos() >= movingUntilNanos) {
            giveUpMove();
        }
        if (turn.nowNanos() >= readOnlyAtNanos) {
            beginReadOnly();
        }
        monitor.check();
    }

    void peerUp(long peer, PeerConnectionType connectionType) {
        if (connectionType == PeerConnectionType.ELECTION) {
            monitor.connected(peer, true);
        }
        step(new ZabInput.PeerUp(peer, connectionType));
    }

    void peerDown(long peer, PeerConnectionType connectionType) {
        if (connectionType == PeerConnectionType.QUORUM) {
            dropStreams(peer);
            monitor.connectionEnded(peer);
        } else {
            monitor.connected(peer, false);
        }
        step(new ZabInput.PeerDown(peer, connectionType));
    }

    void unreachable(long peer, String reason) {
        monitor.unreachable(peer, reason);
    }

    void congestion(long peer, boolean congested) {
        snapshots.congestion(peer, congested);
        step(new ZabInput.Congestion(peer, congested));
    }

    void fromPeer(long peer, PeerMessage message) {
        if (message.kind() == PeerMessage.Kind.PING && serving && !isLeading()) {
            List<SessionTouch> touches = service().takeTouches();
            if (!touches.isEmpty()) {
                step(new ZabInput.SessionsTouched(touches));
            }
        }
        monitor.heard(peer);
        String defect = entries.defectOf(message);
        if (defect == null) {
            counters.received(message, turn.wallMillis());
        }
        if (message instanceof PeerMessage.Ack ack) {
            acknowledged(peer, ack.zxid());
        }
        step(new ZabInput.FromPeer(peer, message, defect));
    }

    void snapshotReceived(long peer, long zxid) {
        step(new ZabInput.SnapshotReceived(peer, zxid));
    }

    void snapshotProgress(long peer, boolean complete) {
        step(new ZabInput.SnapshotProgress(peer, complete));
    }

    void logStreamed(long peer, long zxid, boolean ok) {
        step(new ZabInput.SyncDone(peer, zxid, ok));
    }

    void logPurged(long zxid) {
        step(new ZabInput.LogPurged(zxid));
    }

    void moveLeader(long to) {
        step(new ZabInput.MoveLeader(to));
    }

    void storageFailed(String reason) {
        step(new ZabInput.StorageFailed(reason));
    }

    void treeRebuilt(ServerInput.TreeRebuilt input) {
        rebuilt.add(input);
    }

    /**
     * Reports that a storage operation is durable. Some messages wait for that in the queue. This method releases them
     * first, before the {@link ZabMachine} handles the input.
     */
    void persisted(long token) {
        takeRebuilt(token);
        queue.persisted(token);
        step(new ZabInput.Persisted(token));
        acknowledged(config.self(), zab.persistedZxid());
        service().stages().durable(zab.persistedZxid());
    }

    private void acknowledged(long member, long zxid) {
        if (isLeading() && QuorumVerifier.of(zab.ensembleConfig()).weight(member) > 0) {
            counters.acknowledged(member, zxid, turn.nowNanos());
        }
    }

    /** Sends a message to another server. Drops it if that is not possible. */
    void relay(long peer, PeerMessage message) {
        step(new ZabInput.Relay(peer, message));
    }

    /** Writes a slice of the tree for a learner. Returns whether more can be written now. */
    boolean backgroundSlice() {
        if (!rebuildsDue.isEmpty()) {
            return false;
        }
        snapshots.begin();
        TreeSender.End end = snapshots.slice();
        if (end != null) {
            step(new ZabInput.SyncDone(end.learner(), end.zxid(), end.complete()));
        }
        return snapshots.isReady();
    }

    /** Throws if the {@link ZabMachine} and the tree contradict each other. */
    void verify() {
        zab.verify();
        Verify.that(
                !rebuildsDue.isEmpty() || tree.lastZxid() == zab.appliedZxid(),
                "the tree has what the core has handed over",
                tree.lastZxid(),
                zab.appliedZxid());
    }

    @Override
    public long self() {
        return config.self();
    }

    @Override
    public boolean isServing() {
        return serving;
    }

    @Override
    public boolean isMoving() {
        return movingUntilNanos != NEVER;
    }

    @Override
    public boolean isReadOnly() {
        return readOnly;
    }

    @Override
    public boolean isLeading() {
        return serving && role.role() == PeerState.LEADING;
    }

    @Override
    public boolean takesProposals() {
        return serving && zab.isServingLeader();
    }

    @Override
    public long nextZxid() {
        return zab.nextZxid();
    }

    @Override
    public long lastZxid() {
        return zab.lastZxid();
    }

    @Override
    public void propose(long zxid, byte[] entry) {
        counters.proposed(zxid, turn.nowNanos());
        step(new ZabInput.Propose(new LogEntry(zxid, entry)));
    }

    @Override
    public void forward(PeerMessage message) {
        relay(role.leader(), message);
    }

    @Override
    public void disconnectOverloading(long learner) {
        disconnect(new ZabOutput.Disconnect(learner, TransitionReason.TOO_MANY_WRITES));
        step(new ZabInput.PeerDown(learner, PeerConnectionType.QUORUM));
    }

    @Override
    public void applied(long zxid) {
        // The machine counted the transaction when it committed it.
    }

    @Override
    public boolean confirm(ClientConnection connection, QueuedRequest sync) {
        PeerMessage.Request request = Proposer.messageOf(
                connection.sessionId(), sync.xid, Verify.notNull(sync.request, "a sync"), sync.who.ids());
        pendingSyncs.add(new PendingSync(request, connection, sync));
        step(new ZabInput.Sync(request));
        return false;
    }

    @Override
    public EnsembleView ensemble() {
        return this;
    }

    @Override
    public EnsembleConfig ensembleConfig() {
        return zab.ensembleConfig();
    }

    @Override
    public boolean isReconfiguring() {
        return zab.isReconfiguring();
    }

    @Override
    public boolean isQuorumSynced(QuorumVerifier next) {
        return zab.isQuorumSynced(next);
    }

    @Override
    public ServerView.EnsembleStats stats() {
        ServerView.Mode modeWithoutLeader = readOnly ? ServerView.Mode.READ_ONLY : ServerView.Mode.NOT_SERVING;
        ServerView.Mode mode = serving ? modeOf(role.role()) : modeWithoutLeader;
        return new ServerView.EnsembleStats(
                mode,
                role.phase(),
                role.leader(),
                zab.currentEpoch(),
                zab.followerCount(),
                zab.syncedFollowerCount(),
                zab.observerCount(),
                zab.committedZxid(),
                mode != ServerView.Mode.LEADER || zab.isQuorumSynced(QuorumVerifier.of(zab.ensembleConfig())),
                zab.neededVoters());
    }

    @Override
    public ServerView.MemberStats memberStats() {
        return counters.view(zab, turn.nowNanos());
    }

    @Override
    public List<ServerView.MemberStatus> members() {
        return monitor.view();
    }

    @Override
    public @Nullable String moveRefusal(long member) {
        return zab.moveRefusal(member, turn.nowNanos());
    }

    @Override
    public long bestFollower() {
        return zab.bestFollower(turn.nowNanos());
    }

    @Override
    public void resetDurations() {
        counters.resetDurations();
    }

    private static ServerView.Mode modeOf(PeerState state) {
        return switch (state) {
            case LEADING -> ServerView.Mode.LEADER;
            case FOLLOWING -> ServerView.Mode.FOLLOWER;
            case OBSERVING -> ServerView.Mode.OBSERVER;
            case LOOKING -> ServerView.Mode.NOT_SERVING;
        };
    }

    private ClientService service() {
        return Verify.notNull(service, "a member without a service");
    }

    private void step(ZabInput input) {
        zab.step(input, turn.nowNanos(), outbox);
        execute();
    }

    private void execute() {
        if (executing) {
            // The loop below is already running, further up the stack. It will execute these outputs in their turn.
            return;
        }
        executing = true;
        try {
            for (int i = 0; i < outputs.size(); i++) {
                execute(outputs.get(i));
            }
        } finally {
            executing = false;
            outbox.clear();
        }
        if (allowedToServe) {
            allowedToServe = false;
            serving = true;
            movingUntilNanos = NEVER;
            service().begin();
            reportService();
        }
    }

    private void reportService() {
        ServerView.Mode mode = stats().mode();
        long leader = role.leader();
        long zxid = tree.lastZxid();
        turn.out().report(events -> events.serving(mode, leader, zxid));
    }

    private void execute(ZabOutput output) {
        switch (output.kind()) {
            case SEND -> {
                ZabOutput.Send send = (ZabOutput.Send) output;
                counters.sent(send.message());
                queue.send(send);
            }
            case PERSIST -> {
                ZabOutput.Persist persist = (ZabOutput.Persist) output;
                LogEntry entry = persist.entry();
                turn.out().submit(new StorageOp.Append(persist.token(), entry.zxid(), entry.bytes()));
                service().stages().appended(entry.zxid());
            }
            case SET_EPOCHS -> {
                ZabOutput.SetEpochs epochs = (ZabOutput.SetEpochs) output;
                turn.out().submit(new StorageOp.SetEpochs(epochs.token(), epochs.accepted(), epochs.current()));
            }
            case SAVE_ENSEMBLE ->
                turn.out().submit(new StorageOp.SaveEnsemble(((ZabOutput.SaveEnsemble) output).ensemble()));
            case TRUNCATE -> truncate((ZabOutput.Truncate) output);
            case INSTALL_SNAPSHOT -> install((ZabOutput.InstallSnapshot) output);
            case START_SYNC -> startSync((ZabOutput.StartSync) output);
            case COMMIT -> service().commit(((ZabOutput.Commit) output).entry());
            case CONNECT -> turn.out().peer(new PeerCommand.Connect(((ZabOutput.Connect) output).to()));
            case DISCONNECT -> disconnect((ZabOutput.Disconnect) output);
            case ROLE_CHANGED -> change((ZabOutput.RoleChanged) output);
            case CONFIGURE -> configure((ZabOutput.Configure) output);
            case RECEIVED -> received((ZabOutput.Received) output);
            case SYNCED -> synced((ZabOutput.Synced) output);
            case LEADER_MOVE_ENDED -> leaderMoveEnded((ZabOutput.LeaderMoveEnded) output);
            case HALT -> {
                ZabOutput.Halt halt = (ZabOutput.Halt) output;
                service().halt(halt.reason() + ": " + halt.detail());
            }
            case TRACE -> {
                ZabOutput.Trace trace = (ZabOutput.Trace) output;
                turn.out().report(events -> events.ensembleProblem(trace.severity(), trace.event()));
            }
        }
    }

    private void received(ZabOutput.Received output) {
        PeerMessage answer = serving ? service().received(output.from(), output.message()) : null;
        if (answer != null) {
            relay(output.from(), answer);
        }
    }

    private void leaderMoveEnded(ZabOutput.LeaderMoveEnded output) {
        turn.out().report(events -> events.leaderMoveEnded(output.to(), output.problem()));
        if (output.problem() != null) {
            // This leader accepts writes again.
            service().resumeBlocked();
        }
    }

    private void configure(ZabOutput.Configure output) {
        if (!reconfigures) {
            turn.out().configure(new EnsembleConfigChange(output.active(), output.pending(), true));
            return;
        }
        long version = output.active().version();
        boolean inLog = !Zxid.isStart(version) && version <= zab.lastZxid();
        service().configured(output.active(), inLog && version > treeZxid());
        turn.out().configure(new EnsembleConfigChange(output.active(), output.pending(), false));
    }

    /** Returns the zxid that the tree will have after all running storage operations. */
    private long treeZxid() {
        return rebuildsDue.isEmpty() ? tree.lastZxid() : rebuildsDue.getLast().zxid();
    }

    private void truncate(ZabOutput.Truncate output) {
        boolean rebuild = treeZxid() > output.zxid();
        if (rebuild) {
            replacingTree(output.token(), output.zxid());
        }
        turn.out().submit(new StorageOp.Truncate(output.token(), output.zxid(), rebuild));
    }

    private void install(ZabOutput.InstallSnapshot output) {
        replacingTree(output.token(), output.zxid());
        turn.out().submit(new StorageOp.InstallSnapshot(output.token(), output.zxid()));
    }

    private void replacingTree(long token, long zxid) {
        service().replacingTree();
        rebuildsDue.add(new Rebuild(token, zxid));
    }

    /** Replaces the tree with those that the storage has built, before any transaction is applied on top of them. */
    private void takeRebuilt(long token) {
        while (!rebuildsDue.isEmpty() && rebuildsDue.element().token() <= token) {
            Rebuild due = rebuildsDue.remove();
            ServerInput.TreeRebuilt made = rebuilt.poll();
            Verify.that(
                    made != null && made.token() == due.token() && made.tree().lastZxid() == due.zxid(),
                    "a tree made anew comes before its token",
                    token,
                    due.zxid());
            service().replaceTree(Verify.notNull(made, "checked above").tree());
        }
    }

    private void startSync(ZabOutput.StartSync output) {
        if (output.plan().source() == SyncPlan.Source.SNAPSHOT) {
            counters.snapshotSync();
            snapshots.want(output.to());
        } else {
            turn.out().peer(new PeerCommand.StreamLog(output.to(), output.plan().from(), output.upTo()));
        }
    }

    private void disconnect(ZabOutput.Disconnect output) {
        dropStreams(output.peer());
        monitor.disconnected(output.peer(), output.reason());
        turn.out().peer(new PeerCommand.Disconnect(output.peer(), output.reason()));
    }

    private void dropStreams(long peer) {
        queue.forget(peer);
        snapshots.forget(peer);
        service().forgetLearner(peer);
    }

    private void change(ZabOutput.RoleChanged next) {
        boolean served = serving;
        role = next;
        counters.role(next, turn.nowNanos());
        monitor.roleChanged(next);
        allowedToServe = next.phase() == ZabPhase.BROADCAST;
        boolean moved = served && next.reason() == TransitionReason.LEADER_MOVED && next.role() != PeerState.LOOKING;
        turn.out()
                .report(events ->
                        events.roleChanged(next.role(), next.phase(), next.leader(), next.epoch(), next.reason()));
        if (served && !allowedToServe || readOnly) {
            serving = false;
            readOnly = false;
            pendingSyncs.clear();
            snapshots.forgetAll();
            service().end();
            movingUntilNanos = moved ? turn.nowNanos() + MOVE_NANOS_MAX : NEVER;
        } else if (next.role() == PeerState.LOOKING) {
            giveUpMove();
        }
        boolean alone = offersReadOnly && next.role() == PeerState.LOOKING;
        readOnlyAtNanos = alone ? turn.nowNanos() + readOnlyAfterNanos() : NEVER;
    }

    /** Ends the connections of the clients that wait for the next leader. */
    private void giveUpMove() {
        if (movingUntilNanos != NEVER) {
            movingUntilNanos = NEVER;
            service().end();
        }
    }

    private long readOnlyAfterNanos() {
        return Math.max(READ_ONLY_AFTER_NANOS, config.tickNanos());
    }

    /**
     * Starts to serve reads after some time without a leader. What a client reads now may be old. A later leader may
     * even undo the last transactions.
     */
    private void beginReadOnly() {
        if (rebuildsDue.isEmpty()) {
            readOnlyAtNanos = NEVER;
            readOnly = true;
            service().beginReadOnly();
            reportService();
        } else {
            readOnlyAtNanos = turn.nowNanos() + config.tickNanos();
        }
    }

    private void synced(ZabOutput.Synced output) {
        PendingSync pending = pendingSyncs.remove();
        Verify.that(pending.request().equals(output.request()), "syncs are confirmed in the order of their requests");
        service().confirmed(pending.connection(), pending.sync());
    }
}
