package dev.baton.server.statemachine;

import dev.baton.server.auth.CheckedProof;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.statemachine.ServerView.Mode;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.tree.DataTree;
import dev.baton.server.verify.Verify;
import dev.baton.server.zab.PeerCommand;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.RoleChange;
import dev.baton.server.zab.TransitionReason;
import dev.baton.server.zab.ZabMachine;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.session.ConnectRequest;

/**
 * A complete server as a state machine without threads, clocks and I/O. It has one method for each event, and collects
 * all work outside in {@link #out()}. Not thread-safe: one thread owns it.
 *
 * <p>The driver runs a turn in these steps:
 *
 * <ol>
 *   <li>It calls {@link #beginTurn}.
 *   <li>It calls the method of each event. The events of one connection keep their order.
 *   <li>It calls {@link #deadline} if that is due. Events that arrived earlier must come first. Otherwise a session
 *       could expire after a pause of the driver, although its client sent a message in time.
 *   <li>It calls {@link #backgroundSlice}.
 *   <li>It carries out the outbox.
 * </ol>
 *
 * <p>The {@link ZabMachine} never calls the server. An event that reaches the core or a client ends with {@link #takeResults()}, which takes the results of
 * the core. So no event runs inside another one.
 *
 * <p>The server refuses a bad message or request before it changes any state. So an exception from one of these methods
 * is a defect, and the driver must not use the server any more.
 */
public final class Server implements PeerListener {
    private static final long NEVER = Long.MAX_VALUE;

    /** The shortest time without a leader after which this member serves reads. */
    private static final long READ_ONLY_AFTER_NANOS = 2_000_000_000L;

    /** New connections wait at most this long for the next leader after a move. */
    private static final long MOVE_NANOS_MAX = 1_000_000_000L;

    private final ServerContext context;
    private final ZabMachine zab;
    private final Trends trends;
    private final MemberMonitor monitor;
    private final ClientService service;
    private final TreeSender treeSender;
    private final ServerView view;
    private boolean started;
    private boolean halted;

    /** The configuration that the znode {@code /zookeeper/config} shows, or will show after its transaction. */
    private EnsembleConfig shown;

    /** The token of the storage operation that has built the present tree, or 0. */
    private long builtTreeToken;

    /** The time at which this member begins to serve reads if there is still no leader. */
    private long readOnlyAtNanos = NEVER;

    /** @param state the state that the storage recovered. From now on, the server owns its tree. */
    public Server(ServerConfig config, RecoveredState state) {
        context = new ServerContext(config, state);
        zab = context.zab;
        trends = new Trends(context);
        monitor = new MemberMonitor(context, trends);
        service = new ClientService(context, state, monitor);
        treeSender =
                new TreeSender(context.out, context.tree, config.snapshots().oldStateBytesMax());
        view = new ServerView(context, service, monitor, trends);
        shown = context.zabConfig.ensembleConfig();
    }

    /** Returns the work that the driver must carry out after each turn. Each call returns the same object. */
    public ServerOutbox out() {
        return context.out;
    }

    /** Returns the queries for operators. Each call returns the same object. */
    public ServerView view() {
        return view;
    }

    // ---- time ----

    /**
     * Sets the time for the following events. The first turn starts the server.
     *
     * @param nowNanos a monotonic clock
     * @param wallMillis milliseconds since 1970, for times in stats; may go back
     */
    public void beginTurn(long nowNanos, long wallMillis) {
        if (started) {
            service.stages.endTurn();
        }
        context.nowNanos = started ? Math.max(context.nowNanos, nowNanos) : nowNanos;
        context.wallMillis = wallMillis;
        zab.setTime(context.nowNanos);
        if (!started) {
            started = true;
            start();
        }
    }

    private void start() {
        context.startNanos = context.nowNanos;
        service.sessionManager.start();
        service.snapshots.start();
        monitor.start();
        if (!zab.isStandalone()) {
            service.configZnode.use(shown, false);
        }
        zab.start();
        takeResults();
    }

    /** Returns the time at which the server needs {@link #deadline}, or {@link Long#MAX_VALUE}. Each event can change it. */
    public long nextDeadlineNanos() {
        if (halted) {
            return NEVER;
        }
        long ofMember = Math.min(
                Math.min(zab.nextDeadlineNanos(), context.movingUntilNanos),
                Math.min(readOnlyAtNanos, monitor.nextDeadlineNanos()));
        return Math.min(service.nextDeadlineNanos(), Math.max(context.nowNanos, ofMember));
    }

    /** Does the work whose time has come. An early call does no harm. */
    public void deadline() {
        boolean moved = zab.isLeaderMoving();
        zab.deadline();
        takeResults();
        if (moved) {
            // A leader that has given up the move accepts writes again.
            takeResultsAndResume();
        }
        if (context.nowNanos >= context.movingUntilNanos) {
            giveUpMove();
        }
        if (context.nowNanos >= readOnlyAtNanos) {
            beginReadOnly();
        }
        monitor.check();
        service.deadline();
        takeResults();
    }

    /**
     * Writes a slice of a snapshot for the disk, and one for a learner.
     *
     * @param diskAccepts whether the storage takes more bytes of a snapshot now
     * @return whether there is more
     */
    public boolean backgroundSlice(boolean diskAccepts) {
        if (halted || awaitsTree()) {
            return false;
        }
        if (context.isServing()) {
            service.snapshots.beginIfDue();
        }
        boolean more = service.snapshots.slice(diskAccepts);
        treeSender.begin();
        TreeSender.End end = treeSender.slice();
        if (end != null) {
            zab.transferEnded(end.learner(), end.zxid(), end.complete());
            takeResults();
        }
        return more || treeSender.isReady();
    }

    // ---- clients; the server ignores the events of a connection that it has ended ----

    /** Registers a client's connection, before the driver reads from it. */
    public void opened(ClientChannel channel) {
        service.opened(channel);
    }

    /** Handles the first frame of a connection. */
    public void connect(ClientChannel channel, ConnectRequest request) {
        if (channel.connection != null) {
            service.connect(channel.connection, request);
            takeResults();
        }
    }

    /** Handles a decoded request. */
    public void request(ClientChannel channel, int xid, OpRequest request) {
        if (channel.connection != null) {
            service.requests.request(channel.connection, xid, request);
            takeResults();
        }
    }

    /**
     * Handles a frame whose type is unknown or whose body cannot be decoded. The server proposes nothing, and replies
     * when the request has its turn. For an operation that a client may send, the reply is a marshalling error.
     * Otherwise it is "unimplemented", and the connection ends.
     *
     * @param type the operation number in the header
     */
    public void malformed(ClientChannel channel, int xid, int type) {
        if (channel.connection != null) {
            service.requests.malformed(channel.connection, xid, type);
            takeResults();
        }
    }

    /**
     * Handles a SASL token or an auth packet that the driver has checked. A driver without SASL mechanisms and providers
     * calls {@link #request} instead. The reply to a SASL token then only confirms it.
     */
    public void checked(ClientChannel channel, int xid, CheckedProof proof) {
        if (channel.connection != null) {
            service.requests.checked(channel.connection, xid, proof);
            takeResults();
        }
    }

    /** Continues after {@link ClientChannel#outboundBytes()} has fallen. The driver may call this method at any time. */
    public void drained(ClientChannel channel) {
        if (channel.connection != null) {
            service.requests.drained(channel.connection);
            takeResults();
        }
    }

    /** Removes a connection that has closed. The driver calls this method once, also if the server asked for the end. */
    public void closed(ClientChannel channel) {
        if (channel.connection != null) {
            context.connections.lost(channel.connection);
            takeResults();
        }
    }

    // ---- storage ----

    /** Continues after every storage operation up to the one with this token has become durable. */
    public void persisted(long token) {
        Verify.that(
                !awaitsTree() || token < zab.orderedTreeToken(),
                "a new tree comes before its token",
                token,
                zab.orderedTreeToken());
        zab.persisted(token);
        takeResults();
        measureAck(zab.self(), zab.persistedZxid());
        takeResultsAndResume();
    }

    /** Takes the tree that the operation with this token has built. The driver calls this before {@link #persisted}. */
    public void treeRebuilt(long token, DataTree tree) {
        Verify.that(
                token > builtTreeToken && token <= zab.orderedTreeToken(),
                "the core has ordered a tree",
                token,
                builtTreeToken);
        builtTreeToken = token;
        context.tree.become(tree);
        service.configZnode.refresh();
        verifyTree();
        takeResults();
    }

    /** Records that the storage has published or abandoned the snapshot that began at {@code zxid}. */
    public void snapshotDone(long zxid, boolean ok) {
        service.snapshots.done(zxid, ok);
    }

    /** Records that the storage may have deleted log entries up to this zxid. A snapshot replaces them. */
    public void purged(long zxid) {
        zab.purged(zxid);
    }

    /** Halts the server after a write or sync has failed, because it cannot know what is durable. This is the last event. */
    public void storageFailed(String reason) {
        halted = true;
        for (ClientConnection connection : context.connections.all()) {
            context.connections.end(connection, false, CloseReason.HALTED);
        }
        zab.storageFailed();
        takeResults();
        context.out.halt("storage failed: " + reason);
    }

    // ---- other members ----

    @Override
    public void peerUp(long peer, PeerConnectionType type) {
        if (type == PeerConnectionType.ELECTION) {
            monitor.connected(peer, true);
        }
        zab.peerUp(peer, type);
        takeResultsAndResume();
    }

    @Override
    public void peerDown(long peer, PeerConnectionType type) {
        if (type == PeerConnectionType.ELECTION) {
            monitor.connected(peer, false);
        } else {
            forget(peer);
            monitor.connectionEnded(peer);
        }
        zab.peerDown(peer, type);
        takeResultsAndResume();
    }

    @Override
    public void unreachable(long peer, String reason) {
        monitor.unreachable(peer, reason);
    }

    @Override
    public void duplicated(long peer, String lastAddress) {
        context.out.report(events -> events.duplicateMember(peer, lastAddress));
    }

    @Override
    public void received(long peer, PeerMessage message) {
        monitor.heard(peer);
        String defect = service.entries.defectOf(message, context.isServing() && peer == zab.master());
        if (defect != null) {
            zab.refuse(peer, defect);
            takeResultsAndResume();
            return;
        }
        context.memberCounters.received(message, context.wallMillis);
        if (message instanceof PeerMessage.Ack ack) {
            measureAck(peer, ack.zxid());
        } else if (message instanceof PeerMessage.Ping && context.isServing() && !context.isLeading()) {
            zab.touch(service.sessionManager.takeTouches());
        } else if (message instanceof PeerMessage.Request request && request.isSync()) {
            if (context.isLeading()) {
                // The client extends its lease with the reply, and a report through an observer master can be late.
                service.sessionManager.touch(request.sessionId());
            }
            if (service.proposer.hasWaiting(peer)) {
                service.proposer.request(peer, request);
                takeResultsAndResume();
                return;
            }
        }
        if (zab.received(peer, message) && context.isServing()) {
            if (message instanceof PeerMessage.Sample || message instanceof PeerMessage.StateChange) {
                trends.received(peer, message);
            } else {
                service.received(peer, message);
            }
        }
        if (message instanceof PeerMessage.Ping || message instanceof PeerMessage.Pong) {
            trends.inform(peer);
        }
        takeResultsAndResume();
    }

    @Override
    public void congested(long peer, boolean congested) {
        treeSender.congestion(peer, congested);
        zab.congested(peer, congested);
        takeResultsAndResume();
    }

    @Override
    public void logStreamed(long peer, long zxid, boolean ok) {
        zab.transferEnded(peer, zxid, ok);
        takeResultsAndResume();
    }

    @Override
    public void snapshotProgress(long peer, boolean complete) {
        zab.snapshotProgress(peer, complete);
    }

    @Override
    public void snapshotReceived(long peer, long zxid) {
        zab.snapshotReceived(peer, zxid);
        takeResults();
    }

    /** Measures for operators how long a voter took. The core counts the quorum. */
    private void measureAck(long member, long zxid) {
        if (context.mode == Mode.LEADER
                && QuorumVerifier.of(zab.ensembleConfig()).weight(member) > 0) {
            context.memberCounters.acknowledged(member, zxid, context.nowNanos);
        }
    }

    /** Drops the snapshot and the waiting requests of a learner whose connection has closed. */
    private void forget(long learner) {
        treeSender.forget(learner);
        trends.forget(learner);
        service.proposer.forget(learner);
        service.sessionManager.forget(learner);
    }

    // ---- operators ----

    /**
     * Takes a sample for the {@link Trends}. The driver calls this method after {@link Trends#millisUntilSample}.
     *
     * @param syncMicros the 99th percentile of the recent disk syncs, or {@link PeerMessage.Sample#NONE}
     */
    public void sample(long syncMicros) {
        trends.sample(syncMicros);
    }

    /** Ends a session as if it had expired. Ignores an unknown session. */
    public void expire(long sessionId) {
        service.expirer.expire(sessionId);
        takeResults();
    }

    /** Begins a snapshot as soon as no other one is running, also if nothing has changed since the last one. */
    public void takeSnapshot() {
        service.snapshots.request();
    }

    /**
     * Moves the leadership to another member. {@link ServerEvents#leaderMoveEnded} reports the result.
     *
     * @param to the next leader; {@link ServerView#moveRefusal} says whether it can lead
     */
    public void moveLeader(long to) {
        zab.moveLeader(to);
        takeResults();
    }

    /**
     * Replaces the data of a standalone server by the checked snapshot that waits in the storage. Connections end at
     * once. {@link ServerEvents#serving} follows when the disk has the new state.
     *
     * @param zxid the zxid of the restored state, which is later than all transactions so far
     */
    public void restore(long zxid) {
        zab.restore(zxid);
        takeResults();
    }

    // ---- results of the core ----

    /** Ends an event that can commit entries or end a move of the leader. Writes that waited for room then continue. */
    private void takeResultsAndResume() {
        takeResults();
        service.resumeBlocked();
        takeResults();
    }

    /**
     * Takes the results of the core. They can lead to further ones, since an applied transaction may allow a proposal.
     * Entries come before the role. So clients get the replies to committed writes before their connections end.
     * Service begins with every committed transaction in the tree.
     */
    private void takeResults() {
        while (zab.takeProgress()) {
            for (Long learner = zab.pollSnapshotRequest(); learner != null; learner = zab.pollSnapshotRequest()) {
                treeSender.want(learner);
            }
            for (PeerCommand.Disconnect end = zab.pollDisconnect(); end != null; end = zab.pollDisconnect()) {
                forget(end.peer());
                monitor.disconnected(end.peer(), end.reason());
            }
            if (awaitsTree()) {
                service.snapshots.replacingTree();
            }
            showConfiguration();
            for (LogEntry entry = zab.pollEntry(); entry != null; entry = zab.pollEntry()) {
                service.apply(entry);
            }
            for (PeerMessage.Request sync = zab.pollSync(); sync != null; sync = zab.pollSync()) {
                service.requests.confirmed(sync);
            }
            for (RoleChange change = zab.pollRoleChange(); change != null; change = zab.pollRoleChange()) {
                changeRole(change);
            }
            if (context.role.phase() == ZabPhase.BROADCAST && !context.isServing()) {
                beginService();
            }
        }
        context.connections.sweep();
    }

    /** Returns whether the storage is building a tree that will replace the present one. */
    private boolean awaitsTree() {
        return builtTreeToken != zab.orderedTreeToken();
    }

    /** Passes a newly activated configuration to its znode. Without reconfiguration, the znode shows the member's file. */
    private void showConfiguration() {
        EnsembleConfig active = zab.ensembleConfig();
        if (context.config.features().reconfig() && !active.equals(shown)) {
            shown = active;
            long version = active.version();
            boolean inLog = !Zxid.isStart(version) && version <= zab.lastZxid();
            service.configZnode.use(active, inLog && version > zab.appliedZxid());
        }
    }

    /** Follows a change of the role. If the server has served clients, it closes their connections at once. */
    private void changeRole(RoleChange next) {
        boolean looking = next.role() == PeerState.LOOKING;
        context.role = next;
        context.memberCounters.role(next, context.nowNanos);
        monitor.roleChanged(next);
        trends.roleChanged(next);
        if (context.mode != Mode.NOT_SERVING) {
            boolean moved = context.isServing() && next.reason() == TransitionReason.LEADER_MOVED && !looking;
            context.mode = Mode.NOT_SERVING;
            context.movingUntilNanos = moved ? context.nowNanos + MOVE_NANOS_MAX : NEVER;
            treeSender.forgetAll();
            service.end();
        } else if (looking) {
            giveUpMove();
        }
        readOnlyAtNanos = looking && context.config.features().readOnlyMode()
                ? context.nowNanos + Math.max(READ_ONLY_AFTER_NANOS, context.zabConfig.tickNanos())
                : NEVER;
    }

    private void beginService() {
        context.mode = switch (context.role.role()) {
            case LEADING -> zab.isStandalone() ? Mode.STANDALONE : Mode.LEADER;
            case FOLLOWING -> Mode.FOLLOWER;
            case OBSERVING -> Mode.OBSERVER;
            case LOOKING -> throw new IllegalStateException("a member serves without a leader");
        };
        context.movingUntilNanos = NEVER;
        service.begin();
        // A standalone server is ready in its first turn. The driver reports that when the ports are open.
        boolean restored = builtTreeToken != 0;
        if (!zab.isStandalone() || restored) {
            reportService();
        }
    }

    /** Ends the connections of the clients that wait for the next leader. */
    private void giveUpMove() {
        if (context.isMoving()) {
            context.movingUntilNanos = NEVER;
            service.end();
        }
    }

    /**
     * Starts to serve reads after some time without a leader. What a client reads now may be old. A later leader may
     * even undo the last transactions.
     */
    private void beginReadOnly() {
        if (awaitsTree()) {
            readOnlyAtNanos = context.nowNanos + context.zabConfig.tickNanos();
        } else {
            readOnlyAtNanos = NEVER;
            context.mode = Mode.READ_ONLY;
            service.sessionManager.beginReadOnly();
            reportService();
        }
    }

    private void reportService() {
        Mode mode = context.mode;
        long leader = context.role.leader();
        long zxid = context.tree.lastZxid();
        context.out.report(events -> events.serving(mode, leader, zxid));
    }

    /** Throws if an invariant that must hold between events is broken. For tests and simulations, since it takes time. */
    public void verify() {
        service.snapshots.verify();
        zab.verify();
        verifyTree();
    }

    private void verifyTree() {
        Verify.that(
                awaitsTree() || context.tree.lastZxid() == zab.appliedZxid(),
                "the tree has what the core has handed over",
                context.tree.lastZxid(),
                zab.appliedZxid());
    }
}
