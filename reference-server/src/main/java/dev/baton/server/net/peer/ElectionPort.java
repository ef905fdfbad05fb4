package dev.baton.server.net.peer;

import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.ensemble.EnsembleMember.Address;
import dev.baton.server.net.FrameBuffer;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.wire.ElectionCodec;
import dev.baton.server.zab.wire.ElectionHello;
import dev.baton.server.zab.wire.QuorumFrames;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the election port. Each pair of members shares one connection, opened by the member with the higher server
 * ID. The other member connects only to request a connection, and then closes its own. While there is no connection to
 * a peer, this member retries with backoff.
 *
 * <p>A connection begins with the initiator's hello message and login. Then both sides send votes in frames.
 *
 * @protocol quorum-wire.md#2-election-connections
 */
final class ElectionPort extends PeerPort {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionPort.class);
    private static final int RETRY_MILLIS_MIN = 50;
    private static final int RETRY_MILLIS_MAX = 1_000;
    private static final int PORT_MAX = 65_535;

    /** How many requests to connect back a peer may ignore before this member's own port is suspected. */
    private static final int REQUESTS_MAX = 8;

    /**
     * How many times a peer may replace a live connection within {@link #REPLACED_WINDOW_MILLIS} before two servers are
     * assumed to share its ID.
     */
    private static final int REPLACED_MAX = 3;

    /**
     * The window in which replaced connections are counted. Two servers with the same ID replace each other's
     * connection about once per second, which is more often than network failures do.
     */
    private static final int REPLACED_WINDOW_MILLIS = 15_000;

    static final int SETTLED_MILLIS = 300;

    /**
     * How long a peer that has opened a new connection is given to close its old one. After that, the old connection
     * counts as still in use, which suggests a duplicate server ID.
     */
    static final int REPLACED_MILLIS = 500;

    /** How long to keep a TLS connection open whose only purpose was to ask the peer to connect back. */
    private static final int HANG_UP_MILLIS = 2_000;

    /** The timeout for the first packet of an optional login, after which the peer is assumed not to log in. */
    private static final int LOGIN_MILLIS = 1_000;

    /**
     * The number of unanswered votes after which a connection may be considered dead. Two unanswered votes are normal,
     * because two members can send theirs at the same time.
     */
    private static final int UNANSWERED_MAX = 3;

    /** The maximum number of unlisted members that can connect. */
    private static final int UNLISTED_MAX = 16;

    private final SortedMap<Long, Peer> peers = new TreeMap<>();

    /** The hello messages received on connections whose peer has yet to complete its SASL login. */
    private final Map<PeerConnection, ElectionHello> hellos = new HashMap<>();

    ElectionPort(PeerNetwork network) {
        super(network, PeerConnectionType.ELECTION);
        listedPeers().forEach(serverId -> peers.put(serverId, new Peer(serverId)));
    }

    /** Returns the other listed members with which this member exchanges votes. */
    private List<Long> listedPeers() {
        return network.settings().members().keySet().stream()
                .filter(this::isListed)
                .toList();
    }

    private boolean isListed(long serverId) {
        return network.settings().isPeer(serverId) && network.settings().shareElections(serverId);
    }

    /** Starts connecting to the other members. */
    void start() {
        peers.values().forEach(Peer::connect);
    }

    /**
     * Applies a changed list of members. An existing connection to a removed member is left open.
     *
     * @param before the settings before the change
     * @param proposed the members' addresses in a proposed configuration
     */
    void configure(PeerSettings before, SortedMap<Long, EnsembleMember> proposed) {
        PeerSettings settings = network.settings();
        for (long serverId : listedPeers()) {
            Peer peer = peers.computeIfAbsent(serverId, Peer::new);
            boolean moved = before.isPeer(serverId) && hasMoved(before.member(serverId), settings.member(serverId));
            if (moved && peer.connection != null) {
                peer.connection.close();
            }
            EnsembleMember entry = proposed.get(serverId);
            peer.otherAddresses = entry == null ? List.of() : entry.addresses();
            peer.connectNow();
        }
        for (Peer peer : List.copyOf(peers.values())) {
            if (!settings.isPeer(peer.serverId) && peer.connection == null) {
                peer.forget();
            }
        }
    }

    private static boolean hasMoved(EnsembleMember before, EnsembleMember after) {
        return !before.addresses().equals(after.addresses()) || before.voter() != after.voter();
    }

    /** Returns the remote address of the election connection to a member, or null if there is none. */
    @Nullable
    InetAddress connectedAddress(long serverId) {
        Peer peer = peers.get(serverId);
        return peer == null || peer.connection == null ? null : peer.connection.peerAddress();
    }

    String advertisedList(long serverId) {
        Peer peer = peers.get(serverId);
        return peer == null ? "" : peer.advertisedList;
    }

    /** Connects to members that were added to the list. The addresses of known members do not change. */
    void addMembers() {
        for (long serverId : listedPeers()) {
            if (!peers.containsKey(serverId)) {
                peers.computeIfAbsent(serverId, Peer::new).connect();
            }
        }
    }

    /**
     * Sends a vote if there is a connection. Otherwise it connects, unless a retry is already scheduled, and the state
     * machine resends its vote once the peer is connected.
     */
    void send(long serverId, Notification vote) {
        Peer peer = peers.get(serverId);
        if (peer == null) {
            return;
        }
        if (peer.connection != null) {
            peer.send(peer.connection, vote);
        } else if (peer.retry == null) {
            peer.connect();
        }
    }

    /**
     * Reconnects to a silent leader that has several addresses. If only one network has failed, that is how it learns of
     * its successor: the election may end before enough votes go unanswered.
     */
    void tryOtherNetworks(long serverId) {
        Peer peer = peers.get(serverId);
        if (peer != null
                && peer.connection != null
                && isListed(serverId)
                && network.settings().member(serverId).addresses().size() > 1) {
            peer.connection.close();
        }
    }

    /**
     * Returns the peer that is using a connection. Returns null if the peer has not identified itself, if the
     * connection has been replaced, or if it only asks the other side to connect back.
     */
    private @Nullable Peer userOf(PeerConnection connection) {
        Peer peer = peers.get(connection.peer());
        return peer != null && peer.connection == connection ? peer : null;
    }

    // Connections that this member opens

    private byte[] hello() {
        PeerSettings settings = network.settings();
        List<String> own = settings.member(settings.self()).addresses().stream()
                .map(Address::electionText)
                .toList();
        ElectionHello.Form form = own.size() == 1 ? ElectionHello.Form.ONE_ADDRESS : ElectionHello.Form.ADDRESS_LIST;
        WireWriter out = new WireWriter();
        new ElectionHello(form, settings.self(), own).writeTo(out);
        return out.toByteArray();
    }

    @Override
    void onConnected(PeerConnection connection) {
        Peer peer = peers.get(connection.peer());
        if (peer == null) {
            connection.close();
        } else if (peer.serverId < network.settings().self()) {
            peer.use(connection);
            connection.channel().config().setAutoRead(true);
        } else {
            hangUp(connection);
            if (++peer.requestCount == REQUESTS_MAX) {
                Address own = network.settings()
                        .member(network.settings().self())
                        .addresses()
                        .get(0);
                peer.reportFailure("it does not connect back to " + own.electionText());
            }
            peer.retryLater();
        }
    }

    /**
     * Closes a connection whose only purpose was to ask the peer to connect back. With TLS, the close is delayed: in
     * TLS 1.3 the peer verifies this member's certificate last, and a rejection would otherwise go unnoticed.
     */
    private void hangUp(PeerConnection connection) {
        if (PeerTls.isUsedBy(connection.channel())) {
            network.schedule(HANG_UP_MILLIS, connection::close);
        } else {
            connection.channel().writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }

    @Override
    void onConnectFailed(long serverId, String reason) {
        Peer peer = peers.get(serverId);
        if (peer != null) {
            peer.reportFailure(reason);
            peer.retryLater();
        }
    }

    @Override
    void onTlsFailure(PeerConnection connection, String reason) {
        Peer peer = peers.get(connection.peer());
        if (peer != null) {
            peer.reportFailure(reason);
        }
    }

    // Connections that this member accepts

    @Override
    void onAccepted(PeerConnection connection) {
        limitHandshake(connection);
    }

    private void limitHandshake(PeerConnection connection) {
        connection.onHandshakeTimeout(
                network.settings().handshakeMillis(),
                () -> connection.refuse(
                        PeerRefusalReason.HANDSHAKE_TIMEOUT, hellos.containsKey(connection) ? "no login" : "no hello"));
    }

    /** Reads the hello message and the login. Returns whether the connection now belongs to a peer. */
    private boolean readHandshake(PeerConnection connection, FrameBuffer frames) {
        ElectionHello hello = hellos.get(connection);
        if (hello == null) {
            int length = ElectionHello.messageBytes(
                    frames.array(), frames.position(), frames.position() + frames.readable());
            if (length == QuorumFrames.INCOMPLETE) {
                return false;
            }
            hello = ElectionHello.read(connection.take(length));
            hellos.put(connection, hello);
            if (isLoginOptional()) {
                connection.onHandshakeTimeout(LOGIN_MILLIS, () -> continueWithoutLogin(connection));
            }
        }
        return connection.takeLogin("member " + hello.sid()) && admit(connection);
    }

    private boolean isLoginOptional() {
        PeerSecurity.Sasl sasl = network.settings().security().sasl();
        return sasl != null && !sasl.required();
    }

    private void continueWithoutLogin(PeerConnection connection) {
        if (connection.hasBegunLogin()) {
            limitHandshake(connection);
        } else {
            admit(connection);
        }
    }

    /** Handles a complete handshake. Returns whether the connection stays open and belongs to a peer. */
    private boolean admit(PeerConnection connection) {
        ElectionHello hello = hellos.remove(connection);
        if (hello != null && hello.sid() == network.settings().self()) {
            // No member dials its own entry, so this server is at the address of another one. Usually its myid file is
            // wrong, and the caller is either the rightful owner of the ID or this server itself.
            String caller = String.valueOf(connection.channel().remoteAddress());
            connection.close();
            network.report(listener -> listener.duplicated(hello.sid(), caller));
            return false;
        }
        if (hello == null || !connection.checkPeer(hello.sid(), isListed(hello.sid()) || addUnlisted(hello))) {
            return false;
        }
        Peer peer = peers.computeIfAbsent(hello.sid(), Peer::new);
        if (peer.serverId > network.settings().self()) {
            connection.assignTo(peer.serverId);
            peer.use(connection);
            return true;
        }
        LOG.debug(
                "closing an election connection from a member with a lower ID, connecting to it instead peer={}",
                peer.serverId);
        peer.requestedFrom = connection.peerAddress();
        connection.close();
        // A peer with a lower ID requests a connection only if it has none, so any existing connection to it is dead.
        peer.drop(connection);
        peer.recordAdvertised(addressesIn(hello));
        peer.connectNow();
        return false;
    }

    /** Adds an unlisted member under the address that it sent, and returns whether it is allowed to connect. */
    private boolean addUnlisted(ElectionHello hello) {
        PeerSettings settings = network.settings();
        long unlisted =
                peers.keySet().stream().filter(id -> !settings.isPeer(id)).count();
        if (!settings.admitsUnlisted(hello.sid()) || (!peers.containsKey(hello.sid()) && unlisted >= UNLISTED_MAX)) {
            return false;
        }
        peers.computeIfAbsent(hello.sid(), Peer::new).otherAddresses = addressesIn(hello);
        return true;
    }

    /** Returns the usable addresses in a hello message, which carry only the election port. */
    private static List<Address> addressesIn(ElectionHello hello) {
        return hello.addresses().stream()
                .limit(EnsembleMember.ADDRESSES_MAX)
                .flatMap(text -> Stream.ofNullable(parse(text)))
                .toList();
    }

    private static @Nullable Address parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon < 1 || !text.substring(colon + 1).matches("\\d{1,5}")) {
            return null;
        }
        String host = text.substring(0, colon);
        boolean bracketed = host.startsWith("[") && host.endsWith("]");
        int port = Integer.parseInt(text.substring(colon + 1));
        if (port > PORT_MAX) {
            return null;
        }
        return new Address(bracketed ? host.substring(1, host.length() - 1) : host, 0, port);
    }

    // All connections

    @Override
    boolean read(PeerConnection connection, FrameBuffer frames) {
        if (connection.isAnonymous()) {
            return readHandshake(connection, frames);
        }
        if (frames.readable() < Integer.BYTES) {
            return false;
        }
        int length = frames.peekInt();
        if (length < 1 || length > ElectionCodec.FRAME_BYTES_MAX) {
            throw new MalformedRecordException("invalid notification frame of " + length + " bytes");
        }
        if (frames.readable() < Integer.BYTES + length) {
            return false;
        }
        frames.skip(Integer.BYTES);
        WireReader frame = connection.take(length);
        Peer peer = userOf(connection);
        if (peer != null) {
            peer.receive(frame);
        }
        return true;
    }

    @Override
    void onWritabilityChanged(PeerConnection connection) {
        Peer peer = userOf(connection);
        if (peer != null && peer.unsent != null && connection.isWritable()) {
            peer.send(connection, peer.unsent);
        }
    }

    @Override
    void onClosed(PeerConnection connection) {
        ElectionHello hello = hellos.get(connection);
        if (hello != null
                && isLoginOptional()
                && hello.sid() <= network.settings().self()) {
            // A peer with a lower ID closes right after its hello message. Treat that as a request to connect to it.
            admit(connection);
        }
        hellos.remove(connection);
        Peer peer = userOf(connection);
        if (peer == null) {
            return;
        }
        peer.connection = null;
        reportDown(peer.serverId);
        // The peer closes a young connection to replace it, if a request to connect arrives late. Asking again at once
        // would make it replace the next one too, and so on.
        if (network.settings().isPeer(peer.serverId) && peer.hasVoted && peer.isSettled) {
            peer.connect();
        } else {
            peer.retryLater();
        }
    }

    /** A member with which this member exchanges votes. */
    private final class Peer {
        final long serverId;

        @Nullable
        PeerConnection connection;

        /**
         * Alternative addresses of the peer, from its hello message or from a proposed configuration. If this member
         * has missed a change of addresses, the peer may be reachable only at one of these.
         */
        List<Address> otherAddresses = List.of();

        private boolean otherIsNext;

        /** The member list with the peer's own entry, from its last vote. */
        String advertisedList = "";

        /**
         * The IP address from which the peer last asked this member to connect back. Only the next attempt dials it,
         * because the address may later belong to another member.
         */
        @Nullable
        InetAddress requestedFrom;

        @Nullable
        Future<?> retry;

        private int retryMillis = RETRY_MILLIS_MIN;

        /** Why the last connection attempt failed, or empty. */
        private String failure = "";

        /** How many requests to connect back have reached the peer since the last connection or failure. */
        int requestCount;

        /**
         * Whether the peer has sent a vote on the current connection. If a peer only accepts and closes connections,
         * the retry interval grows.
         */
        boolean hasVoted;

        /**
         * Whether the current connection has been open for {@link #SETTLED_MILLIS}. Replacing a younger connection is
         * common while members start, and so is no sign of a duplicate server ID.
         */
        private boolean isSettled;

        /** When the first vote arrived on the current connection. */
        private long firstVoteNanos;

        /**
         * The time until which a new connection from the peer may be a response to this member's connection request.
         */
        private long requestedUntilNanos = Long.MIN_VALUE;

        /** How many times the peer has replaced an open connection in the last {@link #REPLACED_WINDOW_MILLIS}. */
        private int replacedCount;

        /** The newest vote, held back while the peer reads too slowly. */
        @Nullable
        Notification unsent;

        /** The number of votes that this member has sent in the current round since the peer last voted. */
        private int unansweredCount;

        private long unansweredRound;

        /** When this member sent the first of the unanswered votes. */
        private long unansweredSinceNanos;

        Peer(long serverId) {
            this.serverId = serverId;
        }

        /** Connects now instead of at the next scheduled retry. */
        void connectNow() {
            cancelRetry();
            connect();
        }

        void connect() {
            List<Address> addresses = connection != null || isDialing(serverId) ? List.of() : nextAddresses();
            if (!addresses.isEmpty()) {
                requestedUntilNanos = network.nanoTime() + TimeUnit.MILLISECONDS.toNanos(REPLACED_WINDOW_MILLIS);
                InetAddress seenAt = requestedFrom;
                requestedFrom = null;
                dial(serverId, addresses, seenAt, network.settings().connectMillis(), hello());
            }
        }

        /**
         * Returns the addresses for the next attempt. Attempts alternate between the configured addresses and the
         * peer's other known ones.
         */
        private List<Address> nextAddresses() {
            PeerSettings settings = network.settings();
            if (!settings.isPeer(serverId)) {
                return otherAddresses;
            }
            boolean takesOther = otherIsNext && !otherAddresses.isEmpty();
            if (!otherAddresses.isEmpty()) {
                otherIsNext = !takesOther;
            }
            return takesOther ? otherAddresses : settings.member(serverId).addresses();
        }

        /**
         * Stores the addresses that the peer advertises if they differ from its server entry, so that the next attempt
         * tries them. The entry in this member's list may be out of date.
         */
        void recordAdvertised(List<Address> advertised) {
            PeerSettings settings = network.settings();
            if (advertised.isEmpty()
                    || !settings.unlistedAllowed()
                    || !settings.isPeer(serverId)
                    || advertised.stream().anyMatch(Address::isWildcard)) {
                return;
            }
            List<String> listed = settings.member(serverId).addresses().stream()
                    .map(Address::electionText)
                    .toList();
            otherIsNext = !advertised.stream().map(Address::electionText).allMatch(listed::contains);
            otherAddresses = otherIsNext ? advertised : List.of();
        }

        /** Reports a failure only if its reason has changed, so that retries do not flood the log. */
        void reportFailure(String reason) {
            requestCount = 0;
            if (!reason.equals(failure)) {
                failure = reason;
                reportUnreachable(serverId, reason);
            }
        }

        void retryLater() {
            if (connection != null || retry != null || peers.get(serverId) != this) {
                return;
            }
            if (!network.settings().isPeer(serverId)) {
                // Do not redial an unlisted member. It reconnects by itself if it still needs a connection.
                forget();
                return;
            }
            retry = network.schedule(retryMillis, () -> {
                retry = null;
                connect();
            });
            retryMillis = Math.min(RETRY_MILLIS_MAX, retryMillis * 2);
        }

        private void cancelRetry() {
            if (retry != null) {
                retry.cancel(false);
                retry = null;
            }
        }

        void forget() {
            cancelRetry();
            cancelDial(serverId);
            peers.remove(serverId);
        }

        /** Starts using a newly opened connection in place of any earlier one. */
        void use(PeerConnection opened) {
            if (network.settings().tcpKeepAlive()) {
                opened.channel().config().setKeepAlive(true);
            }
            drop(opened);
            cancelRetry();
            // Cancel any pending attempt: its login would make the peer replace the connection that it has just opened.
            cancelDial(serverId);
            connection = opened;
            requestedFrom = null;
            failure = "";
            requestCount = 0;
            hasVoted = false;
            unsent = null;
            unansweredCount = 0;
            isSettled = false;
            network.schedule(SETTLED_MILLIS, () -> isSettled = connection == opened);
            reportUp(serverId);
        }

        /** Stops using the connection, because the peer has opened another one. */
        void drop(PeerConnection replacement) {
            PeerConnection old = connection;
            if (old == null) {
                return;
            }
            connection = null;
            if (isSettled) {
                // Wait before counting the old connection as evidence of a duplicate server ID. The peer may have
                // closed it already, and a proxy can deliver the close after the new connection. A peer with a higher
                // ID may itself be delaying its close in this method, so wait twice as long for it.
                int waitMillis = serverId > network.settings().self() ? 2 * REPLACED_MILLIS : REPLACED_MILLIS;
                boolean unexplained = !isExplainedByDelay(replacement);
                InetSocketAddress address = replacement.channel().remoteAddress();
                network.schedule(waitMillis, () -> closeReplaced(old, address, unexplained));
            } else {
                old.close();
            }
            reportDown(serverId);
        }

        /**
         * Returns whether the new connection can be explained by a delay rather than by a duplicate server ID.
         * Connection requests pile up while a member starts or stalls, and each late one replaces the connection.
         */
        private boolean isExplainedByDelay(PeerConnection replacement) {
            if (serverId > network.settings().self()) {
                return replacement.openedNanos < requestedUntilNanos;
            }
            // A peer with a lower ID keeps asking this member to connect until it sees the connection, and only its
            // first vote shows that it has seen it. Requests that arrive until shortly after that vote are therefore
            // expected.
            return !hasVoted
                    || replacement.openedNanos - firstVoteNanos < TimeUnit.MILLISECONDS.toNanos(SETTLED_MILLIS);
        }

        /**
         * Closes a replaced connection. If the peer had left it open, this counts as evidence of a duplicate server ID:
         * a network failure leaves one such connection behind, whereas two servers with the same ID do so repeatedly.
         */
        private void closeReplaced(PeerConnection old, InetSocketAddress replacement, boolean unexplained) {
            if (unexplained && old.channel().isActive()) {
                countReplacement(replacement);
            }
            old.close();
        }

        private void countReplacement(InetSocketAddress replacement) {
            replacedCount++;
            network.schedule(REPLACED_WINDOW_MILLIS, () -> replacedCount--);
            if (replacedCount >= REPLACED_MAX) {
                network.report(listener -> listener.duplicated(serverId, String.valueOf(replacement)));
            }
        }

        /**
         * Sends a vote. If the peer reads too slowly, only the newest vote is kept for it.
         *
         * <p>If the peer has not replied to earlier votes, this method closes the connection instead, and the members
         * open another one. A firewall can silently drop an idle connection without either side noticing.
         */
        void send(PeerConnection current, Notification vote) {
            if (vote.state() == PeerState.LOOKING && countUnanswered(vote.vote().round())) {
                LOG.info("election connection replaced peer={} cause=no reply", serverId);
                current.close();
            } else if (current.isWritable()) {
                unsent = null;
                ElectionCodec.encode(vote, current.out());
                current.flush();
            } else {
                unsent = vote;
            }
        }

        /**
         * Counts a sent vote, and returns whether the peer's reply is overdue. A live peer always responds: if it has a
         * leader, it replies immediately, and otherwise it resends its own vote as often as this member does. On a new
         * connection the first reply can take longer, because the peer may be waiting for a SASL login.
         */
        private boolean countUnanswered(long round) {
            long nowNanos = network.nanoTime();
            if (unansweredCount == 0 || unansweredRound != round) {
                unansweredCount = 0;
                unansweredRound = round;
                unansweredSinceNanos = nowNanos;
            }
            unansweredCount++;
            PeerSettings settings = network.settings();
            int limitMillis = hasVoted ? settings.replyMillis() : settings.handshakeMillis();
            return unansweredCount >= UNANSWERED_MAX
                    && nowNanos - unansweredSinceNanos >= TimeUnit.MILLISECONDS.toNanos(limitMillis);
        }

        /** Reads one vote. A malformed one is skipped, because the next one may be valid (ZOOKEEPER-3769). */
        void receive(WireReader frame) {
            unansweredCount = 0;
            Notification vote;
            try {
                vote = ElectionCodec.decode(frame);
            } catch (MalformedRecordException e) {
                LOG.debug("notification cannot be decoded peer={} cause={}", serverId, e.getMessage());
                return;
            }
            if (!hasVoted) {
                firstVoteNanos = network.nanoTime();
            }
            hasVoted = true;
            retryMillis = RETRY_MILLIS_MIN;
            if (!vote.isReportOnly()) {
                advertisedList = vote.listWithSender();
            }
            network.heard(serverId, vote);
            network.report(server -> server.received(serverId, new PeerMessage.Election(vote)));
        }
    }
}
