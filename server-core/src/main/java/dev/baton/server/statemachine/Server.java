package dev.baton.server.statemachine;

import dev.baton.server.auth.CheckedProof;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.health.Limit;
import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.monitoring.ServerMonitor;
import dev.baton.server.monitoring.Trends;
import dev.baton.server.stats.ServerMode;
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
import dev.baton.server.zab.wire.SideMessage;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.session.ConnectRequest;
import org.jspecify.annotations.Nullable;

/**
 * A complete server as a state machine without threads, clocks or I/O. It has one method for each event, and collects
 * the resulting work in {@link #out()}. This class is not thread-safe.
 *
 * <p>The caller, known as the driver, does the following in each turn of the event loop:
 *
 * <ol>
 *   <li>It calls {@link #beginTurn}.
 *   <li>It calls the method for each event, keeping the events of each connection in order.
 *   <li>It calls {@link #deadline} if that is due. Events that have already arrived must come first, or a session could
 *       expire after the driver was paused even though its client sent a message in time.
 *   <li>It calls {@link #backgroundSlice}.
 *   <li>It processes the outbox.
 * </ol>
 *
 * <p>The {@link ZabMachine} never calls the server. Instead, every event that involves ZAB or a client finishes with
 * {@link #takeResults()}, which drains the ZAB results, so event handling is never reentrant.
 *
 * <p>The server rejects a bad message or request before changing any state. An exception from one of these methods
 * therefore indicates a bug, and the driver must not use the server afterwards.
 */
public final class Server implements PeerListener {
    private static final long NEVER = Long.MAX_VALUE;

    /** The minimum time without a leader before this member enters read-only mode. */
    private static final long READ_ONLY_AFTER_NANOS = 2_000_000_000L;

    /** How long new connections wait for the next leader during a leadership transfer. */
    private static final long MOVE_NANOS_MAX = 1_000_000_000L;

    /** The size of a znode in a snapshot, excluding its path and data. */
    private static final int SNAPSHOT_BYTES_PER_ZNODE = 76;

    private static final int SNAPSHOT_BYTES_PER_SESSION = 12;

    private final ServerContext context;
    private final ZabMachine zab;
    private final ServerMonitor monitor;
    private final ClientService service;
    private final TreeSender treeSender;
    private final ServerView view;
    private boolean started;
    private boolean halted;

    /**
     * The configuration that the znode {@code /zookeeper/config} contains, or will contain once the reconfiguration
     * transaction is applied.
     */
    private EnsembleConfig publishedConfig;

    /** The token of the storage operation that built the current tree, or 0. */
    private long builtTreeToken;

    /**
     * Whether the server has replaced its tree with an empty one, to free heap while the storage builds the next tree.
     */
    private boolean treeEmptied;

    /** The time at which this member starts serving reads if there is still no leader. */
    private long readOnlyAtNanos = NEVER;

    /** @param state the state that the storage recovered. From now on, the server owns its tree. */
    public Server(ServerConfig config, RecoveredState state) {
        context = new ServerContext(config, state);
        zab = context.zab;
        monitor = context.monitor;
        service = new ClientService(context, state);
        treeSender = new TreeSender(context.out, context.tree, service::oldStateBytesMax);
        view = new ServerView(context, service);
        publishedConfig = context.zabConfig.ensembleConfig();
    }

    /**
     * Returns the outbox, which holds the I/O that the caller must perform after each turn of the event loop. Each call
     * returns the same object.
     */
    public ServerOutbox out() {
        return context.out;
    }

    /** Returns the view that operators use to query this server. Each call returns the same object. */
    public ServerView view() {
        return view;
    }

    // ---- time ----

    /**
     * Sets the time for subsequent events. The first call also starts the server.
     *
     * @param nowNanos the time of a monotonic clock
     * @param wallMillis milliseconds since the Unix epoch, for znode timestamps; may go backwards
     */
    public void beginTurn(long nowNanos, long wallMillis) {
        if (started) {
            monitor.stages.endTurn(zab.lastZxid(), zab.persistedZxid());
        }
        long idleNanos = nowNanos - context.nowNanos;
        // An idle server also has no turns, but only a paused one misses its deadline.
        boolean paused = started
                && idleNanos >= Trends.PAUSE_NANOS_MIN
                && nowNanos - Trends.PAUSE_NANOS_MIN / 2 > nextDeadlineNanos();
        context.nowNanos = started ? Math.max(context.nowNanos, nowNanos) : nowNanos;
        context.wallMillis = wallMillis;
        if (paused) {
            monitor.trends.paused(idleNanos);
        }
        zab.setTime(context.nowNanos);
        // While the members' digests disagree, prefer a DIFF of any size: a snapshot would overwrite the learner's
        // data, which may be needed to decide who is right.
        zab.setSnapshotBytes(context.digests.isDisputed() ? Long.MAX_VALUE : snapshotBytes());
        service.reads.beginTurn();
        if (!started) {
            started = true;
            start();
        }
    }

    private long snapshotBytes() {
        DataTree tree = context.tree;
        return tree.dataSizeBytes()
                + (long) tree.nodeCount() * SNAPSHOT_BYTES_PER_ZNODE
                + (long) tree.sessions().size() * SNAPSHOT_BYTES_PER_SESSION;
    }

    private void start() {
        context.startNanos = context.nowNanos;
        service.sessionManager.start();
        service.snapshots.start();
        monitor.start();
        if (!context.isStandalone()) {
            service.configZnode.use(publishedConfig, /* byTransaction= */ false);
        }
        zab.start();
        takeResults();
    }

    /**
     * Returns the time at which {@link #deadline} must next be called, or {@link Long#MAX_VALUE}. Any event can change
     * it.
     */
    public long nextDeadlineNanos() {
        if (halted) {
            return NEVER;
        }
        long memberDeadline = Math.min(
                Math.min(zab.nextDeadlineNanos(), context.movingUntilNanos),
                Math.min(readOnlyAtNanos, context.contact.nextDeadlineNanos()));
        memberDeadline = Math.min(
                memberDeadline, Math.min(context.digests.nextDeadlineNanos(), monitor.members.nextDeadlineNanos()));
        return Math.min(service.nextDeadlineNanos(), Math.max(context.nowNanos, memberDeadline));
    }

    /** Runs the timed work that is due. Calling this early is harmless. */
    public void deadline() {
        boolean writesWaited = context.isLeading() && !zab.isServingLeader() || context.digests.holdsWrites();
        zab.deadline();
        takeResults();
        context.digests.check();
        if (writesWaited) {
            // Resume writes if the leadership transfer or the wait for digests has just timed out.
            takeResultsAndResume();
        }
        if (context.nowNanos >= context.movingUntilNanos) {
            abandonLeaderMove();
        }
        if (context.nowNanos >= readOnlyAtNanos) {
            beginReadOnly();
        }
        checkMembers();
        service.deadline();
        takeResults();
    }

    /** Decides whether this member is cut off, and then reports what has changed about any member. */
    private void checkMembers() {
        context.contact.check();
        monitor.members.check();
    }

    /**
     * Advances the running snapshots by one slice each: the one being written to disk, and the one being sent to a
     * learner.
     *
     * @param diskAccepts whether the storage can accept more snapshot bytes now
     * @return whether more slices remain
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

    // ---- clients; events from a connection that the server has closed are ignored ----

    /** Registers a client's connection. Must be called before any of its frames are passed to the server. */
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

    /**
     * Handles a decoded request.
     *
     * @param bytes the size of its frame
     */
    public void request(ClientChannel channel, int xid, OpRequest request, int bytes) {
        if (channel.connection != null) {
            service.requests.request(channel.connection, xid, request, bytes);
            takeResults();
        }
    }

    /**
     * Handles a frame with an unknown type or an undecodable body. The server proposes nothing, and replies in request
     * order: with a marshalling error if the operation is one that clients may send, and otherwise with
     * "unimplemented", after which it closes the connection.
     *
     * @param type the operation code in the header
     */
    public void malformed(ClientChannel channel, int xid, int type) {
        if (channel.connection != null) {
            service.requests.malformed(channel.connection, xid, type);
            takeResults();
        }
    }

    /**
     * Handles a SASL token or an auth packet that the network layer has checked. If no SASL mechanism or authentication
     * provider is configured, {@link #request} is called instead, and a SASL token is merely acknowledged.
     */
    public void checked(ClientChannel channel, int xid, CheckedProof proof) {
        if (channel.connection != null) {
            service.requests.checked(channel.connection, xid, proof);
            takeResults();
        }
    }

    /** Resumes a connection after {@link ClientChannel#outboundBytes()} has dropped. Extra calls are harmless. */
    public void drained(ClientChannel channel) {
        if (channel.connection != null) {
            service.requests.drained(channel.connection);
            takeResults();
        }
    }

    /**
     * Renews the session of a connection from which the server has paused reading, so that the pause does not make the
     * session expire.
     */
    public void heldBack(ClientChannel channel) {
        if (channel.connection != null) {
            service.sessionManager.touch(channel.connection.sessionId());
        }
    }

    /**
     * Removes a closed connection. Must be called exactly once for each connection, even if the server requested the
     * close.
     */
    public void closed(ClientChannel channel) {
        service.memory.release(channel);
        if (channel.connection != null) {
            context.connections.lost(channel.connection);
            takeResults();
        }
    }

    // ---- storage ----

    /** Called when every storage operation up to and including the one with this token is durable. */
    public void persisted(long token) {
        Verify.that(
                builtTreeToken == zab.requestedTreeToken() || token < zab.requestedTreeToken(),
                "a rebuilt tree must arrive before its completion token",
                token,
                zab.requestedTreeToken());
        zab.persisted(token);
        takeResults();
        monitor.acknowledged(context.self(), zab.persistedZxid());
        takeResultsAndResume();
    }

    /**
     * Accepts the tree rebuilt by the storage operation with this token. Must be called before {@link #persisted}
     * reports that token.
     */
    public void treeRebuilt(long token, DataTree tree) {
        Verify.that(
                token > builtTreeToken && token <= zab.requestedTreeToken(),
                "ZAB must have requested the rebuilt tree",
                token,
                builtTreeToken);
        builtTreeToken = token;
        context.tree.become(tree);
        treeEmptied = false;
        zab.treeRebuilt(ConfigZnode.lastLogged(context.tree, context.copiedUpTo));
        service.configZnode.refresh();
        verifyTree();
        takeResults();
    }

    /** Records that the storage has published or abandoned the snapshot that began at {@code zxid}. */
    public void snapshotDone(long zxid, boolean ok) {
        service.snapshots.done(zxid, ok);
    }

    /** Records that the storage may have purged the log entries up to this zxid, which a snapshot now covers. */
    public void purged(long zxid) {
        zab.purged(zxid);
    }

    /** Records that the disk holding a directory is low on space, or has recovered. */
    public void diskSpace(String directory, boolean low) {
        monitor.disks.space(directory, low);
    }

    /** Records that a sync of the transaction log was slow, or is still pending. */
    public void diskSlow() {
        monitor.disks.slowSync();
    }

    /**
     * Halts the server after a failed write or fsync, because it can no longer know what is durable. No events may
     * follow.
     */
    public void storageFailed(String reason) {
        halted = true;
        for (ClientConnection connection : context.connections.all()) {
            context.connections.closeNow(connection, CloseReason.HALTED);
        }
        zab.storageFailed();
        takeResults();
        context.out.halt("storage failed: " + reason);
    }

    // ---- other members ----

    @Override
    public void peerUp(long peer, PeerConnectionType type) {
        if (type == PeerConnectionType.ELECTION) {
            monitor.members.onElectionConnectionOpened(peer);
        }
        zab.peerUp(peer, type);
        takeResultsAndResume();
    }

    @Override
    public void peerDown(long peer, PeerConnectionType type) {
        if (type == PeerConnectionType.ELECTION) {
            monitor.members.onElectionConnectionClosed(peer);
        } else {
            forget(peer);
            monitor.members.connectionEnded(peer);
        }
        zab.peerDown(peer, type);
        takeResultsAndResume();
        checkMembers();
    }

    @Override
    public void unreachable(long peer, PeerConnectionType type, String reason) {
        monitor.members.unreachable(peer, type, reason);
        checkMembers();
    }

    @Override
    public void duplicated(long peer, String lastAddress) {
        monitor.members.duplicated(peer, lastAddress);
    }

    @Override
    public void received(long peer, PeerMessage message) {
        context.contact.heard(peer);
        monitor.heard(peer, message);
        String violation = service.entries.defectOf(message, context.isServing() && peer == zab.master());
        if (violation != null) {
            zab.refuse(peer, violation);
            takeResultsAndResume();
        } else if (message instanceof PeerMessage.Side side) {
            receivedSide(peer, side);
        } else if (message instanceof PeerMessage.Ping ping) {
            receivedPing(peer, ping);
        } else if (message instanceof PeerMessage.Ack ack && Zxid.isStart(ack.zxid())) {
            receivedNewLeaderAck(peer, ack);
        } else if (message instanceof PeerMessage.Request request && request.isSync()) {
            receivedSync(peer, request);
        } else {
            deliver(peer, message);
        }
    }

    /** Passes a message to ZAB, and then to the client service if ZAB leaves it to the server. */
    private void deliver(long peer, PeerMessage message) {
        if (zab.received(peer, message) && context.isServing()) {
            service.received(peer, message);
        }
        monitor.delivered(peer, message);
        takeResultsAndResume();
    }

    /** Answers the master's ping with the sessions that this learner has heard from, and runs the periodic checks. */
    private void receivedPing(long peer, PeerMessage.Ping ping) {
        if (context.isServing() && !context.isLeading()) {
            zab.touch(service.sessionManager.takeTouches());
        }
        deliver(peer, ping);
        context.digests.check();
        monitor.members.pinged();
    }

    /** The learner starts serving with this acknowledgment, so its digest and its health are checked now. */
    private void receivedNewLeaderAck(long peer, PeerMessage.Ack ack) {
        deliver(peer, ack);
        context.digests.ask();
        checkMembers();
    }

    /** Passes a client's sync to ZAB, unless it must queue behind the learner's other requests. */
    private void receivedSync(long peer, PeerMessage.Request sync) {
        if (context.isLeading()) {
            context.zabConfig.leaderPolicy().onForwardedRequest(() -> service.sessionManager.touch(sync.sessionId()));
        }
        if (service.proposer.mustWait(peer, sync)) {
            service.proposer.request(peer, sync);
            takeResultsAndResume();
        } else {
            deliver(peer, sync);
        }
    }

    private void receivedSide(long peer, PeerMessage.Side side) {
        SideMessage message = null;
        try {
            message = SideMessage.decode(side);
        } catch (MalformedRecordException e) {
            zab.refuse(peer, "its side message cannot be read: " + e.getMessage());
        }
        if (message != null && zab.received(peer, side) && context.isServing()) {
            if (message instanceof SideMessage.Digests digests) {
                context.digests.received(peer, digests);
            } else {
                monitor.received(peer, message);
            }
        }
        takeResultsAndResume();
        if (message instanceof SideMessage.Health) {
            checkMembers();
        }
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
        takeResults();
    }

    @Override
    public void transferProgress(long peer) {
        zab.transferProgress(peer);
    }

    @Override
    public void snapshotReceived(long peer, long zxid) {
        zab.snapshotReceived(peer, zxid);
        takeResults();
    }

    /** Drops the snapshot and the waiting requests of a learner whose connection has closed. */
    private void forget(long learner) {
        treeSender.forget(learner);
        monitor.forget(learner);
        context.digests.forget(learner);
        service.proposer.forget(learner);
        service.sessionManager.forget(learner);
    }

    // ---- operators ----

    /**
     * Records a sample for the {@link Trends}. The event loop calls this method once {@link Trends#millisUntilSample}
     * has elapsed.
     *
     * @param syncMicros the 99th percentile of the recent disk syncs, or {@link SideMessage.Sample#NONE}
     */
    public void sample(long syncMicros, SideMessage.Resources resources) {
        monitor.sample(syncMicros, resources);
        service.measureLimits();
    }

    /** Records the use of a limit that the network layer enforces. A maximum of 0 means that there is no limit. */
    public void limitMeasured(Limit limit, long used, long max) {
        context.usage.measured(limit, used, max);
    }

    /** Records that the network layer has closed a connection because of a limit. */
    public void limitRefused(Limit limit) {
        context.usage.refused(limit);
    }

    /**
     * Records when the first TLS certificate is due for renewal and when the first expires, by the wall clock.
     *
     * @param rejected whether TLS files have changed in a way that the server cannot use
     */
    public void certificates(long renewalMillis, long expiryMillis, boolean rejected) {
        monitor.members.certificates(renewalMillis, expiryMillis, rejected);
    }

    /** Sends an admin command or its reply to a peer, if {@link ServerView#relaysAdminCommands} is true for it. */
    public void sendAdminMessage(long peer, SideMessage message) {
        zab.send(peer, message.encode());
    }

    /** Expires a session immediately. Does nothing if the session is unknown. */
    public void expire(long sessionId) {
        service.expirer.expire(sessionId);
        takeResults();
    }

    /** Starts a snapshot as soon as no other is running, even if nothing has changed since the last one. */
    public void takeSnapshot() {
        service.snapshots.request();
    }

    /**
     * Returns the tree for a final snapshot at shutdown. Call this only after the last event has been delivered.
     * Returns null if the server was not serving, because the tree may then contain transactions that were never
     * committed.
     */
    public @Nullable DataTree committedTree() {
        return context.isServing() && !halted && !awaitsTree() ? context.tree : null;
    }

    /**
     * Transfers leadership to another member. {@link ServerEvents#leaderMoveEnded} reports the result.
     *
     * @param to the next leader; {@link ServerView#moveRefusal} says whether it can lead
     */
    public void moveLeader(long to) {
        zab.moveLeader(to);
        takeResults();
    }

    /**
     * Replaces the data of a standalone server with the validated snapshot that the storage has received. Connections
     * are closed immediately, and {@link ServerEvents#serving} follows once the new state is on disk.
     *
     * @param zxid the zxid of the restored state, which is later than all transactions so far
     */
    public void restore(long zxid) {
        zab.restore(zxid);
        takeResults();
    }

    // ---- results of the ZAB state machine ----

    /**
     * Finishes an event that may have committed entries or ended a leadership transfer, by resuming the writes that
     * were blocked.
     */
    private void takeResultsAndResume() {
        takeResults();
        service.resumeBlocked();
        takeResults();
    }

    /**
     * Drains the results of the ZAB state machine, looping because an applied transaction may allow another proposal.
     * Entries are applied before role changes are handled, so that clients get the replies to committed writes before
     * they are disconnected, and serving starts with every committed transaction in the tree.
     */
    private void takeResults() {
        while (zab.takeProgress()) {
            for (Long learner = context.out.pollSnapshotRequest();
                    learner != null;
                    learner = context.out.pollSnapshotRequest()) {
                context.digests.sendingSnapshot(learner);
                treeSender.want(learner);
            }
            for (PeerCommand.Disconnect end = context.out.pollDisconnect();
                    end != null;
                    end = context.out.pollDisconnect()) {
                forget(end.peer());
                monitor.members.disconnected(end.peer(), end.reason());
            }
            if (awaitsTree()) {
                service.snapshots.replacingTree();
                emptyTree();
            }
            publishConfiguration();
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
            context.digests.leaveIfOutvoted();
            if (context.isServing()) {
                // New writes queue behind the ones that are waiting for capacity, so resume the waiting ones after
                // every event that may have freed some.
                service.admitWriters();
            }
        }
        context.connections.sweep();
    }

    /** Returns whether the storage is building a tree that will replace the current one. */
    private boolean awaitsTree() {
        return builtTreeToken != zab.requestedTreeToken();
    }

    /**
     * Drops the current tree to free heap for the one that the storage is building. A standalone server has already
     * loaded its next tree by now.
     */
    private void emptyTree() {
        if (!treeEmptied && !context.isStandalone()) {
            treeEmptied = true;
            context.tree.become(new DataTree());
        }
    }

    /**
     * Publishes a newly activated configuration in {@code /zookeeper/config}. With reconfiguration disabled, that znode
     * shows the member's own file instead.
     */
    private void publishConfiguration() {
        EnsembleConfig active = zab.ensembleConfig();
        if (context.config.features().reconfig() && !active.equals(publishedConfig)) {
            publishedConfig = active;
            long version = active.version();
            boolean inLog = !Zxid.isStart(version) && version <= zab.lastZxid();
            service.configZnode.use(active, inLog && version > zab.appliedZxid());
        }
    }

    /** Handles a role change. If the server was serving clients, it closes their connections immediately. */
    private void changeRole(RoleChange next) {
        boolean looking = next.role() == PeerState.LOOKING;
        context.role = next;
        context.contact.roleChanged();
        monitor.roleChanged(next);
        if (next.phase() != ZabPhase.BROADCAST) {
            context.digests.clear();
        }
        if (context.mode != ServerMode.NOT_SERVING) {
            boolean moved = context.isServing() && next.reason() == TransitionReason.LEADER_MOVED && !looking;
            context.mode = ServerMode.NOT_SERVING;
            context.movingUntilNanos = moved ? context.nowNanos + MOVE_NANOS_MAX : NEVER;
            treeSender.forgetAll();
            service.end();
        } else if (looking) {
            abandonLeaderMove();
        }
        readOnlyAtNanos = looking
                        && context.config.features().readOnlyMode()
                        && !zab.status().isDiverged()
                ? context.nowNanos + Math.max(READ_ONLY_AFTER_NANOS, context.zabConfig.tickNanos())
                : NEVER;
    }

    private void beginService() {
        context.mode = switch (context.role.role()) {
            case LEADING -> context.isStandalone() ? ServerMode.STANDALONE : ServerMode.LEADER;
            case FOLLOWING -> ServerMode.FOLLOWER;
            case OBSERVING -> ServerMode.OBSERVER;
            case LOOKING -> throw new IllegalStateException("a member must not serve without a leader");
        };
        context.movingUntilNanos = NEVER;
        service.begin();
        if (context.mode == ServerMode.LEADER) {
            context.digests.beginLeading();
        }
        if (context.config.features().protectRoot()) {
            // Admitting writers first proposes the root znode's protected ACL, unless the leader must still compare
            // digests with its learners.
            service.admitWriters();
        }
        // Don't report here that a standalone server has started serving, because its ports are not open yet. The code
        // that opens the ports reports it afterwards.
        boolean restored = builtTreeToken != 0;
        if (!context.isStandalone() || restored) {
            reportService();
        }
    }

    /** Closes the connections of the clients that were waiting for a leadership transfer to complete. */
    private void abandonLeaderMove() {
        if (context.isMoving()) {
            context.movingUntilNanos = NEVER;
            service.end();
        }
    }

    /**
     * Enters read-only mode after some time without a leader. Reads may now be stale, and a later leader may even roll
     * back the last transactions.
     */
    private void beginReadOnly() {
        if (awaitsTree()) {
            readOnlyAtNanos = context.nowNanos + context.zabConfig.tickNanos();
        } else {
            readOnlyAtNanos = NEVER;
            context.mode = ServerMode.READ_ONLY;
            service.sessionManager.beginReadOnly();
            reportService();
        }
    }

    private void reportService() {
        ServerMode mode = context.mode;
        long leader = context.role.leader();
        long zxid = context.tree.lastZxid();
        context.out.report(events -> events.serving(mode, leader, zxid));
    }

    /** Checks the invariants that must hold between events. This is slow, and meant for tests and simulations. */
    public void verify() {
        service.snapshots.verify();
        context.tree.childLists().verify();
        zab.verify();
        verifyTree();
    }

    private void verifyTree() {
        Verify.that(
                awaitsTree() || context.tree.lastZxid() == zab.appliedZxid(),
                "the tree must contain every transaction that ZAB has delivered",
                context.tree.lastZxid(),
                zab.appliedZxid());
    }
}
