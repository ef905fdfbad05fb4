package dev.baton.server.net.peer;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.ensemble.EnsembleMember.Address;
import dev.baton.server.net.FrameBuffer;
import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.storage.Storage;
import dev.baton.server.tree.SnapshotParser;
import dev.baton.server.zab.PeerCommand;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.wire.QuorumCodec;
import dev.baton.server.zab.wire.QuorumFrames;
import dev.baton.wire.io.MalformedRecordException;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the quorum port: the connections from learners to this member, and the one from this member to its leader.
 * The port always listens, because a learner can finish the election before this member does. While this member follows
 * a leader, it refuses learners. If {@code observerMasterPort} is set, it then accepts observers on a second socket.
 *
 * <p>A connection begins with the learner's login. It then carries packets, with a snapshot sent as a raw byte stream
 * between them. Outgoing packets are buffered until {@link #flush()}, so each turn of the event loop causes one write.
 *
 * @protocol quorum-wire.md#4-quorum-stream-quorumpacket
 */
final class QuorumPort extends PeerPort {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumPort.class);
    private static final int FIRST_PACKET_BYTES_MAX = 4096;
    private static final long SNAPSHOT_BYTES_PENDING_MAX = 16L << 20;
    private static final long SNAPSHOT_RETRY_MILLIS = 5;

    private static final String OBSERVER_SOCKET = "observers";

    final PortSockets observerSockets;
    private final Storage storage;
    private final LongSupplier snapshotBytesPending;
    private final Executor workers;

    /** The connections that have been reported to the state machine, by peer. Other connections cause no events. */
    private final SortedMap<Long, PeerConnection> connections = new TreeMap<>();

    private final Queue<PeerConnection> unflushed = new ArrayDeque<>();
    private final Set<PeerConnection> congested = new HashSet<>();
    private final Map<PeerConnection, LogStreamer> streamers = new HashMap<>();
    private @Nullable PeerConnection toLeader;
    private @Nullable IncomingSnapshot snapshot;

    /**
     * The connection to the leader on which a SNAP has already been received, or null. It is used to ignore a second
     * SNAP.
     */
    private @Nullable PeerConnection sentSnapshot;

    /** The member list in each peer's most recent vote. */
    private final Map<Long, String> votedLists = new HashMap<>();

    /** The addresses that peers advertise for themselves, where they differ from this server's file. */
    private final Map<Long, List<Address>> otherAddresses = new HashMap<>();

    private boolean triesOther;

    QuorumPort(PeerNetwork network, Storage storage, LongSupplier snapshotBytesPending, Executor workers) {
        super(network, PeerConnectionType.QUORUM);
        this.observerSockets = newSockets(OBSERVER_SOCKET);
        this.storage = storage;
        this.snapshotBytesPending = snapshotBytesPending;
        this.workers = workers;
    }

    private boolean isKnown(PeerConnection connection) {
        return connections.get(connection.peer()) == connection;
    }

    // The connection to the leader

    /**
     * Connects to a leader. If the leader advertises an address that differs from its server entry, successive attempts
     * alternate between the two.
     *
     * @param observerPort the {@code observerMasterPort} if an observer connects to a follower instead, or 0
     */
    void connect(long leader, int observerPort) {
        cancelDials();
        disconnect(leader);
        PeerSettings settings = network.settings();
        List<Address> addresses;
        if (settings.isPeer(leader)) {
            List<Address> other = otherAddresses.getOrDefault(leader, List.of());
            triesOther = !other.isEmpty() && !triesOther;
            addresses = triesOther ? other : settings.member(leader).addresses();
        } else {
            // A voter has proposed this leader, which belongs to a list that has not reached this member yet.
            addresses = addressesIn(network.advertisedList(leader), leader, network.connectedAddress(leader));
        }
        dial(
                leader,
                withObserverPort(addresses, observerPort),
                network.connectedAddress(leader),
                settings.leaderConnectMillis(),
                null);
    }

    private static List<Address> withObserverPort(List<Address> addresses, int observerPort) {
        return observerPort == 0
                ? addresses
                : addresses.stream()
                        .map(address -> new Address(address.host(), observerPort, address.electionPort()))
                        .toList();
    }

    /**
     * Stores the address that a member advertises for itself. Each vote contains the member list from its sender's
     * file. After a member has moved, its own file may be the only correct one.
     */
    void hear(long peer, String list) {
        if (list.equals(votedLists.put(peer, list))) {
            return;
        }
        List<Address> advertised = addressesIn(list, peer, null);
        List<String> listed = quorumTexts(network.settings().member(peer).addresses());
        if (listed.containsAll(quorumTexts(advertised))) {
            otherAddresses.remove(peer);
            return;
        }
        otherAddresses.put(peer, advertised);
        LOG.warn(
                "member {} advertises the address {}, but this server's configuration file has {}."
                        + " Trying both; correct the file",
                peer,
                String.join("|", quorumTexts(advertised)),
                String.join("|", listed));
    }

    private static List<String> quorumTexts(List<Address> addresses) {
        return addresses.stream()
                .map(address -> address.host() + ":" + address.quorumPort())
                .toList();
    }

    /**
     * Returns the addresses of a peer in a member list. In containers, a member's own entry often has a wildcard host.
     *
     * @param seenAt the address that replaces a wildcard, or null to ignore such an entry
     */
    private static List<Address> addressesIn(String list, long peer, @Nullable InetAddress seenAt) {
        EnsembleConfig config = Notification.parseConfig(list);
        EnsembleMember own = config == null ? null : config.members().get(peer);
        if (own == null || own.addresses().stream().noneMatch(Address::isWildcard)) {
            return own == null ? List.of() : own.addresses();
        }
        Address ports = own.addresses().get(0);
        return seenAt == null
                ? List.of()
                : List.of(new Address(seenAt.getHostAddress(), ports.quorumPort(), ports.electionPort()));
    }

    @Override
    void onConnected(PeerConnection connection) {
        connections.put(connection.peer(), connection);
        toLeader = connection;
        reportUp(connection.peer());
        connection.channel().config().setAutoRead(true);
    }

    @Override
    void onConnectFailed(long leader, String reason) {
        reportUnreachable(leader, reason);
        reportDown(leader);
    }

    /** With TLS 1.3, a member learns only after the handshake that the leader rejects its certificate. */
    @Override
    void onTlsFailure(PeerConnection connection, String reason) {
        if (connection == toLeader) {
            reportUnreachable(connection.peer(), reason);
        }
    }

    // Connections from learners

    @Override
    void onAccepted(PeerConnection connection) {
        connection.onHandshakeTimeout(
                network.settings().handshakeMillis(),
                () -> connection.refuse(PeerRefusalReason.HANDSHAKE_TIMEOUT, "no packet"));
    }

    /** Handles a learner's first packet. The connection replaces any earlier one from the same learner. */
    private void admit(PeerConnection connection, @Nullable PeerMessage first) {
        if (!(first instanceof PeerMessage.LearnerInfo info)) {
            throw new MalformedRecordException("expected a learner's first packet, but received " + first);
        }
        long learner = info.sid();
        PeerSettings settings = network.settings();
        if (!connection.checkPeer(learner, settings.isPeer(learner) || settings.admitsUnlisted(learner))) {
            return;
        }
        boolean accepted = connection.socketName.equals(OBSERVER_SOCKET)
                ? acceptsObserver(info)
                : !isDialing() && toLeader == null;
        if (!accepted) {
            connection.refuse(PeerRefusalReason.NOT_LEADING, "member " + learner);
            return;
        }
        PeerConnection old = connections.get(learner);
        if (old != null) {
            forget(old);
            reportDown(learner);
        }
        if (!settings.isPeer(learner)) {
            network.admittedUnlisted(learner, connection.channel());
        }
        connection.assignTo(learner);
        connections.put(learner, connection);
        reportUp(learner);
        network.report(server -> server.received(learner, info));
    }

    /**
     * Returns whether this member may serve a learner as its observer master. This member must be following a leader,
     * and the learner must be an observer whose ID is neither the leader's nor a voter's.
     */
    private boolean acceptsObserver(PeerMessage.LearnerInfo info) {
        PeerSettings settings = network.settings();
        boolean voter =
                settings.isPeer(info.sid()) && settings.member(info.sid()).voter();
        return info.observer() && !voter && toLeader != null && toLeader.peer() != info.sid();
    }

    // Sending

    /** Executes a command from the state machine. A command for a peer without a connection has no effect. */
    void execute(PeerCommand command) {
        PeerConnection connection = connections.get(command.peer());
        if (connection == null) {
            return;
        }
        switch (command.kind()) {
            case SEND -> send(connection, ((PeerCommand.Send) command).message());
            case PAUSE_READING -> connection.setPaused(((PeerCommand.PauseReading) command).paused());
            case STREAM_LOG -> streamLog(connection, (PeerCommand.StreamLog) command);
            case SNAPSHOT_BEGIN -> send(connection, new PeerMessage.Snap(((PeerCommand.SnapshotBegin) command).zxid()));
            case SNAPSHOT_BYTES -> connection.sendRaw(((PeerCommand.SnapshotBytes) command).bytes());
            case SNAPSHOT_END -> connection.sendRaw(QuorumFrames.signature());
            case CONNECT, DISCONNECT -> throw new IllegalStateException(command.kind() + " sends nothing");
        }
    }

    private void send(PeerConnection connection, PeerMessage message) {
        boolean isFirst = connection.out().isEmpty();
        QuorumCodec.encode(message, connection.out());
        if (connection.out().size() >= PeerConnection.BURST_BYTES) {
            connection.flush();
        } else if (isFirst) {
            unflushed.add(connection);
        }
    }

    /** Flushes the buffered packets. */
    void flush() {
        while (!unflushed.isEmpty()) {
            unflushed.remove().flush();
        }
    }

    /** Streams a range of the log to a learner. The state machine sends it nothing else until that has finished. */
    private void streamLog(PeerConnection connection, PeerCommand.StreamLog command) {
        LogStreamer streamer =
                new LogStreamer(storage, workers, connection, command.afterZxid(), command.upToZxid(), (zxid, ok) -> {
                    streamers.remove(connection);
                    network.report(server -> server.logStreamed(connection.peer(), zxid, ok));
                });
        streamers.put(connection, streamer);
        streamer.next();
    }

    @Override
    void onWritabilityChanged(PeerConnection connection) {
        boolean full = !connection.isWritable();
        LogStreamer streamer = streamers.get(connection);
        if (streamer != null && !full) {
            streamer.next();
        }
        if (isKnown(connection) && (full ? congested.add(connection) : congested.remove(connection))) {
            laterIfKnown(connection, () -> network.report(server -> server.congested(connection.peer(), full)));
        }
        connection.refuseIfStalledFor(network.settings().leaderConnectMillis());
    }

    /**
     * Defers a report to a later event loop task, because the caller may be in the middle of executing the state
     * machine's commands. The report is dropped if the connection has been closed in the meantime.
     */
    private void laterIfKnown(PeerConnection connection, Runnable report) {
        network.eventLoop.executor().execute(() -> {
            if (isKnown(connection)) {
                report.run();
            }
        });
    }

    // Receiving

    @Override
    boolean read(PeerConnection connection, FrameBuffer frames) {
        if (snapshot != null && snapshot.isArrivingOn(connection)) {
            return snapshot.read(frames);
        }
        boolean isFirst = connection.isAnonymous();
        if (isFirst && !connection.takeLogin("learner")) {
            return false;
        }
        int max = isFirst ? FIRST_PACKET_BYTES_MAX : network.settings().packetBytesMax();
        int length =
                QuorumFrames.packetBytes(frames.array(), frames.position(), frames.position() + frames.readable(), max);
        if (length == QuorumFrames.INCOMPLETE) {
            if (connection == toLeader && frames.readable() > 0) {
                // Report progress, since on a slow link a single large entry can take longer than the timeout.
                network.report(server -> server.transferProgress(connection.peer()));
            }
            return false;
        }
        PeerMessage message = QuorumCodec.decode(connection.take(length));
        if (isFirst) {
            admit(connection, message);
        } else if (message == null) {
            LOG.debug("ignoring a packet from a newer version peer={}", connection.peer());
        } else {
            receive(connection, message);
        }
        return true;
    }

    private void receive(PeerConnection connection, PeerMessage message) {
        switch (message.kind()) {
            case DIFF -> logSynchronization(connection, "DIFF", ((PeerMessage.Diff) message).zxid());
            case TRUNC -> logSynchronization(connection, "TRUNC", ((PeerMessage.Trunc) message).zxid());
            case SNAP -> logSynchronization(connection, "SNAP", ((PeerMessage.Snap) message).zxid());
            case PROGRESS -> connection.onProgressReport();
            default -> {
                // Other packets are not logged.
            }
        }
        // Hand the message to the state machine, by way of ServerDriver.input.
        network.report(server -> server.received(connection.peer(), message));
        // Receive only the first snapshot on a connection. The state machine rejects a second SNAP, but may not close
        // the connection until the end of the turn. Receiving a second snapshot would discard the first, which the log
        // thread may be about to install.
        if (message instanceof PeerMessage.Snap snap && connection == toLeader && connection != sentSnapshot) {
            sentSnapshot = connection;
            snapshot = new IncomingSnapshot(connection, storage.receiveSnapshot(snap.zxid()));
        }
    }

    private static void logSynchronization(PeerConnection connection, String by, long zxid) {
        LOG.info("synchronizing leader={} by={} zxid=0x{}", connection.peer(), by, Long.toHexString(zxid));
    }

    /** Tracks a snapshot that is being received from the leader or checked by the storage. */
    private final class IncomingSnapshot {
        final PeerConnection connection;
        final SnapshotReceiver receiver;
        private final SnapshotParser parser =
                new SnapshotParser(SnapshotParser.Visitor.NONE, SnapshotParser.LENGTH_MAX);
        private boolean complete;

        IncomingSnapshot(PeerConnection connection, SnapshotReceiver receiver) {
            this.connection = connection;
            this.receiver = receiver;
        }

        boolean isArrivingOn(PeerConnection other) {
            return other == connection && !complete;
        }

        /**
         * Passes the received snapshot bytes to the storage. Returns whether the snapshot is complete, so that packets
         * may follow.
         */
        boolean read(FrameBuffer frames) {
            int body = parser.parse(frames.array(), frames.position(), frames.readable());
            if (body > 0) {
                receiver.write(frames.array(), frames.position(), body);
                frames.skip(body);
            }
            int signature = parser.isEnded()
                    ? QuorumFrames.signatureBytes(
                            frames.array(), frames.position(), frames.position() + frames.readable())
                    : QuorumFrames.INCOMPLETE;
            complete = signature != QuorumFrames.INCOMPLETE;
            network.report(server -> server.snapshotProgress(connection.peer(), complete));
            if (!complete) {
                waitForDisk();
            } else if (snapshot == this) {
                frames.skip(signature);
                receiver.finish();
            }
            return complete;
        }

        /** Pauses reading until the disk has caught up. */
        private void waitForDisk() {
            boolean full = snapshotBytesPending.getAsLong() > SNAPSHOT_BYTES_PENDING_MAX;
            connection.setWaitsForDisk(full);
            if (full) {
                network.schedule(SNAPSHOT_RETRY_MILLIS, this::waitForDisk);
            }
        }
    }

    /** Handles the result of the storage's check of a snapshot, unless its connection has been closed. */
    void snapshotReceived(SnapshotReceiver receiver, boolean ok) {
        if (snapshot == null || snapshot.receiver != receiver) {
            return;
        }
        PeerConnection connection = snapshot.connection;
        snapshot = null;
        if (ok) {
            network.report(server -> server.snapshotReceived(connection.peer(), receiver.zxid()));
        } else {
            connection.refuse(PeerRefusalReason.BAD_SNAPSHOT, "0x" + Long.toHexString(receiver.zxid()));
        }
    }

    // Closing a connection

    /** Closes the connection to a peer, or cancels the attempt to open it. The state machine receives no event. */
    void disconnect(long peer) {
        cancelDial(peer);
        PeerConnection connection = connections.get(peer);
        if (connection != null) {
            // Flush before closing, so that the peer still receives the packets of earlier commands.
            connection.flush();
            forget(connection);
        }
    }

    @Override
    void onClosed(PeerConnection connection) {
        if (isKnown(connection)) {
            endTransfers(connection);
            laterIfKnown(connection, () -> {
                forget(connection);
                reportDown(connection.peer());
            });
        }
    }

    /** Closes a connection. The state machine receives no further events from it. */
    private void forget(PeerConnection connection) {
        connections.remove(connection.peer());
        congested.remove(connection);
        if (toLeader == connection) {
            toLeader = null;
            sentSnapshot = null;
        }
        endTransfers(connection);
        connection.close();
    }

    private void endTransfers(PeerConnection connection) {
        if (snapshot != null && snapshot.connection == connection) {
            snapshot.receiver.abort();
            snapshot = null;
        }
        LogStreamer streamer = streamers.remove(connection);
        if (streamer != null) {
            streamer.cancel();
        }
    }

    @Override
    void close() {
        List.copyOf(connections.values()).forEach(this::forget);
        observerSockets.close();
        super.close();
    }
}
