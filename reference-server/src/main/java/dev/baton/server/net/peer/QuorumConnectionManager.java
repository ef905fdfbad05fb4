package dev.baton.server.net.peer;

import dev.baton.server.net.Endpoint;
import dev.baton.server.net.FrameBuffer.SharedArray;
import dev.baton.server.net.NameLookup;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.statemachine.PeerListener;
import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.storage.Storage;
import dev.baton.server.zab.PeerCommand;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.wire.QuorumFrames;
import io.netty.channel.socket.SocketChannel;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the quorum connections: those of learners to this member, and the one from this member to its leader. The
 * port always listens, because a learner can finish the election before this member does. While this member follows a
 * leader, it refuses learners.
 *
 * @protocol quorum-wire.md#4-quorum-stream-quorumpacket
 */
final class QuorumConnectionManager {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumConnectionManager.class);
    private static final int ANONYMOUS_MAX = 64;
    private static final long INTAKE_BYTES_PENDING_MAX = 16L << 20;

    private final ServerEventLoop eventLoop;
    private PeerSettings settings;
    private final Dialer dialer;
    private final PeerSasl sasl;
    private final PeerRefusalCounter refusals;
    private final Storage storage;
    private final LongSupplier intakeBytesPending;
    private final Executor worker;
    private final Consumer<Consumer<PeerListener>> node;
    private final SharedArray sharedArray = new SharedArray();
    private final ToldAddresses addresses;
    private final SortedMap<Long, QuorumConnection> connections = new TreeMap<>();
    private List<QuorumConnection> flushes = new ArrayList<>();
    private final PeerAcceptor acceptor;
    private @Nullable Attempt attempt;
    private @Nullable QuorumConnection toLeader;
    private int anonymous;
    private boolean triesAnnounced;
    private boolean closed;

    /** An attempt to connect to a leader. */
    private final class Attempt {
        final long leader;

        Attempt(long leader) {
            this.leader = leader;
        }

        void done(String host, Dialer.Dialed result) {
            SocketChannel channel = result.channel();
            if (channel == null || attempt != this || closed) {
                ready(channel, result.failure());
            } else {
                sasl.logIn(channel, host, settings.leaderConnectMillis(), failure -> ready(channel, failure));
            }
        }

        private void ready(@Nullable SocketChannel channel, String failure) {
            boolean current = attempt == this && !closed;
            if (!current || channel == null || !failure.isEmpty()) {
                if (channel != null) {
                    channel.close();
                }
                if (current) {
                    attempt = null;
                    if (!failure.isEmpty()) {
                        node.accept(listener -> listener.unreachable(leader, failure));
                    }
                    node.accept(listener -> listener.peerDown(leader, PeerConnectionType.QUORUM));
                }
                return;
            }
            attempt = null;
            QuorumConnection connection = new QuorumConnection(QuorumConnectionManager.this, channel, false);
            connection.belongTo(leader);
            connections.put(leader, connection);
            toLeader = connection;
            channel.pipeline().addLast(connection);
            node.accept(listener -> listener.peerUp(leader, PeerConnectionType.QUORUM));
            channel.config().setAutoRead(true);
        }
    }

    QuorumConnectionManager(
            ServerEventLoop eventLoop,
            PeerSettings settings,
            Dialer dialer,
            @Nullable PeerTls tls,
            PeerSasl sasl,
            PeerRefusalCounter refusals,
            ToldAddresses addresses,
            Storage storage,
            LongSupplier intakeBytesPending,
            Executor worker,
            Consumer<Consumer<PeerListener>> node) {
        this.eventLoop = eventLoop;
        this.settings = settings;
        this.dialer = dialer;
        this.sasl = sasl;
        this.refusals = refusals;
        this.addresses = addresses;
        this.storage = storage;
        this.intakeBytesPending = intakeBytesPending;
        this.worker = worker;
        this.node = node;
        this.acceptor = new PeerAcceptor(eventLoop, "quorum", tls, this::accept);
    }

    /** Binds the quorum port. The thread that starts the server calls this method. */
    CompletableFuture<InetSocketAddress> bind(Endpoint where) {
        return acceptor.bind(where);
    }

    /** Reverses {@link #bind}. */
    CompletableFuture<Void> unbind() {
        return acceptor.unbind();
    }

    /** Begins to accept learners. */
    void accept() {
        acceptor.start();
    }

    /** Moves the quorum port to another address. */
    void move(Endpoint where, NameLookup names) {
        acceptor.move(where, names);
    }

    private void accept(SocketChannel channel) {
        if (closed || anonymous >= ANONYMOUS_MAX) {
            refusals.add(PeerRefusalReason.TOO_MANY, channel.remoteAddress(), anonymous + " say nothing");
            channel.close();
            return;
        }
        anonymous++;
        channel.pipeline().addLast(new QuorumConnection(this, channel, true));
    }

    private boolean isLearner() {
        return attempt != null || toLeader != null;
    }

    /** Handles the first packet of a learner. Returns whether the learner may stay connected. */
    boolean introduced(QuorumConnection connection, PeerMessage.LearnerInfo info) {
        if (isLearner()) {
            return false;
        }
        anonymous--;
        QuorumConnection old = connections.get(info.sid());
        if (old != null) {
            old.closeQuietly();
            node.accept(listener -> listener.peerDown(info.sid(), PeerConnectionType.QUORUM));
        }
        connection.belongTo(info.sid());
        connections.put(info.sid(), connection);
        node.accept(listener -> listener.peerUp(info.sid(), PeerConnectionType.QUORUM));
        node.accept(listener -> listener.received(info.sid(), info));
        return true;
    }

    void received(QuorumConnection connection, PeerMessage message) {
        switch (message.kind()) {
            case DIFF -> synchronising(connection, "DIFF", ((PeerMessage.Diff) message).zxid());
            case TRUNC -> synchronising(connection, "TRUNC", ((PeerMessage.Trunc) message).zxid());
            case SNAP -> synchronising(connection, "SNAP", ((PeerMessage.Snap) message).zxid());
            default -> {
                // The other packets need no log line.
            }
        }
        node.accept(listener -> listener.received(connection.peer(), message));
    }

    private static void synchronising(QuorumConnection connection, String by, long zxid) {
        LOG.info("synchronising leader={} by={} zxid=0x{}", connection.peer(), by, Long.toHexString(zxid));
    }

    /**
     * Reports congestion in a later task of the event loop, because this method can run while commands are executed. By
     * then the connection may be silent.
     */
    void congested(QuorumConnection connection, boolean much) {
        eventLoop.executor().execute(() -> {
            if (!connection.isSilent() && connections.get(connection.peer()) == connection) {
                node.accept(listener -> listener.congested(connection.peer(), much));
            }
        });
    }

    /**
     * Handles the end of a connection, whichever side closed it. It reports the end in a later task, as
     * {@link #congested} does.
     */
    void gone(QuorumConnection connection) {
        if (connection.isAnonymous()) {
            anonymous--;
            return;
        }
        if (connection.isSilent() || closed) {
            return;
        }
        eventLoop.executor().execute(() -> {
            if (!connection.isSilent() && !closed) {
                forget(connection);
                node.accept(listener -> listener.peerDown(connection.peer(), PeerConnectionType.QUORUM));
            }
        });
    }

    private void forget(QuorumConnection connection) {
        connection.closeQuietly();
        connections.remove(connection.peer(), connection);
        if (toLeader == connection) {
            toLeader = null;
        }
    }

    // Commands of the state machine

    void connect(long leader) {
        disconnect(leader);
        Attempt made = new Attempt(leader);
        attempt = made;
        if (!settings.isPeer(leader)) {
            eventLoop.executor().execute(() -> made.ready(null, "not a listed member"));
            return;
        }
        PeerSettings.Address address = placeOf(leader);
        dialer.dial(
                address.host(),
                address.quorumPort(),
                settings.leaderConnectMillis(),
                result -> made.done(address.host(), result));
    }

    /**
     * Returns the address for the next attempt. If the leader sends another address than the listed one, the attempts
     * alternate between them.
     */
    private PeerSettings.Address placeOf(long leader) {
        PeerSettings.Address announced = addresses.of(leader);
        triesAnnounced = announced != null && !triesAnnounced;
        return announced != null && triesAnnounced ? announced : settings.addressOf(leader);
    }

    void disconnect(long peer) {
        if (attempt != null && attempt.leader == peer) {
            attempt = null;
        }
        QuorumConnection connection = connections.get(peer);
        if (connection != null) {
            // The peer can still use the packets of earlier commands.
            connection.flush();
            forget(connection);
        }
    }

    void execute(PeerCommand command) {
        QuorumConnection connection = connections.get(command.peer());
        if (connection == null) {
            return;
        }
        switch (command.kind()) {
            case SEND -> connection.send(((PeerCommand.Send) command).message());
            case STREAM_LOG -> streamLog(connection, (PeerCommand.StreamLog) command);
            case SNAPSHOT_BEGIN -> connection.send(new PeerMessage.Snap(((PeerCommand.SnapshotBegin) command).zxid()));
            case SNAPSHOT_BYTES -> connection.sendRaw(((PeerCommand.SnapshotBytes) command).bytes());
            case SNAPSHOT_END -> connection.sendRaw(QuorumFrames.signature());
            case CONNECT, DISCONNECT -> throw new IllegalStateException(command.kind() + " concerns no link");
        }
    }

    private void streamLog(QuorumConnection connection, PeerCommand.StreamLog order) {
        LogStreamer.Target target = new LogStreamer.Target() {
            @Override
            public boolean isWritable() {
                return connection.isWritable();
            }

            @Override
            public void sendRaw(byte[] bytes) {
                connection.sendRaw(bytes);
            }

            @Override
            public void done(long zxid, boolean ok) {
                connection.streamed();
                node.accept(listener -> listener.logStreamed(order.peer(), zxid, ok));
            }
        };
        connection.stream(
                new LogStreamer(storage, worker, eventLoop.executor(), target, order.afterZxid(), order.upToZxid()));
    }

    void toFlush(QuorumConnection connection) {
        flushes.add(connection);
    }

    void flush() {
        if (flushes.isEmpty()) {
            return;
        }
        List<QuorumConnection> now = flushes;
        flushes = new ArrayList<>();
        now.forEach(QuorumConnection::flush);
    }

    // Received snapshots

    SnapshotReceiver receiveSnapshot(long zxid) {
        return storage.receiveSnapshot(zxid);
    }

    void snapshotProgress(QuorumConnection connection, boolean complete) {
        node.accept(listener -> listener.snapshotProgress(connection.peer(), complete));
    }

    boolean isIntakeFull() {
        return intakeBytesPending.getAsLong() > INTAKE_BYTES_PENDING_MAX;
    }

    void snapshotReceived(SnapshotReceiver receiver, boolean ok) {
        for (QuorumConnection connection : List.copyOf(connections.values())) {
            if (connection.takeReceived(receiver)) {
                if (ok) {
                    node.accept(listener -> listener.snapshotReceived(connection.peer(), receiver.zxid()));
                } else {
                    connection.refuse(PeerRefusalReason.BAD_SNAPSHOT, "0x" + Long.toHexString(receiver.zxid()));
                }
                return;
            }
        }
    }

    /** Applies a changed list of members. The state machine decides which existing connections end. */
    void configure(PeerSettings next) {
        settings = next;
    }

    PeerSettings settings() {
        return settings;
    }

    PeerSasl sasl() {
        return sasl;
    }

    PeerRefusalCounter refusals() {
        return refusals;
    }

    SharedArray sharedArray() {
        return sharedArray;
    }

    InetSocketAddress address() {
        return acceptor.address();
    }

    void close() {
        closed = true;
        attempt = null;
        acceptor.close();
        List.copyOf(connections.values()).forEach(QuorumConnection::closeQuietly);
    }
}
