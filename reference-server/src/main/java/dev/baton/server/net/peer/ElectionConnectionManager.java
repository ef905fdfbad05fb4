package dev.baton.server.net.peer;

import dev.baton.server.net.Endpoint;
import dev.baton.server.net.FrameBuffer.SharedArray;
import dev.baton.server.net.NameLookup;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.statemachine.PeerListener;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.wire.ElectionHello;
import dev.baton.wire.io.WireWriter;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.socket.SocketChannel;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the election connections. There is one connection for each pair of members, and the member with the larger
 * number opens it. The other member can only connect to ask for a connection, and then it closes its own one. While
 * there is no connection to a peer, this member tries again at growing intervals.
 *
 * @protocol quorum-wire.md#2-election-connections
 */
final class ElectionConnectionManager {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionConnectionManager.class);
    private static final int RETRY_MILLIS_MIN = 50;
    private static final int RETRY_MILLIS_MAX = 1_000;
    private static final int ANONYMOUS_MAX = 64;
    private static final int PORT_MAX = 65_535;

    /** If a member replaces a settled connection this often in a minute, two servers seem to have its number. */
    private static final int REPLACED_MAX = 3;

    private static final int REPLACED_SECONDS = 60;
    static final int SETTLED_MILLIS = 300;

    /** Time for the event loop to notice that the peer has closed a connection that it replaces. */
    static final int REPLACED_MILLIS = 500;

    /** Time for a peer to close a connection that it does not need. */
    private static final int HANG_UP_MILLIS = 2_000;

    /** Largest number of unlisted members that can connect. */
    private static final int STRANGERS_MAX = 16;

    private final ServerEventLoop eventLoop;
    private PeerSettings settings;
    private final Dialer dialer;
    private final PeerSasl sasl;
    private final PeerRefusalCounter refusals;
    private final Consumer<Consumer<PeerListener>> node;
    private final BiConsumer<Long, Notification> listener;
    private final SharedArray sharedArray = new SharedArray();
    private final SortedMap<Long, PeerDialState> peers = new TreeMap<>();
    private final PeerAcceptor acceptor;
    private int anonymous;
    private boolean closed;

    /** The state of the connection to one peer. */
    private final class PeerDialState {
        final long peer;

        /**
         * A second address of the peer, from its own hello message or from a proposed configuration. After a member has
         * missed a change of addresses, it may be reachable only there.
         */
        PeerSettings.@Nullable Address otherAddress;

        private boolean otherIsNext;

        @Nullable
        ElectionConnection connection;

        boolean dialing;

        /** The connection on which this member logs in at the peer. */
        @Nullable
        SocketChannel loggingIn;

        /**
         * Whether the peer has sent a vote on the current connection. If a peer only accepts and closes connections,
         * the intervals between attempts grow.
         */
        boolean isUseful;

        @Nullable
        Future<?> retry;

        int retryMillis = RETRY_MILLIS_MIN;

        /**
         * Whether the current connection has existed for {@link #SETTLED_MILLIS}. While members start, they can replace
         * new connections without a reason.
         */
        private boolean isSettled;

        /** How often the peer has replaced an open connection in the last {@link #REPLACED_SECONDS}. */
        private int replacedCount;

        /** Why the last attempt failed, or empty. */
        private String failure = "";

        PeerDialState(long peer) {
            this.peer = peer;
        }

        /** Connects now instead of at the next planned attempt. */
        void dialNow() {
            cancelRetry();
            dial();
        }

        void cancelRetry() {
            if (retry != null) {
                retry.cancel(false);
                retry = null;
            }
        }

        void dial() {
            if (closed || connection != null || dialing) {
                return;
            }
            PeerSettings.Address address = nextAddress();
            if (address == null) {
                return;
            }
            dialing = true;
            dialer.dial(
                    address.host(),
                    address.electionPort(),
                    settings.connectMillis(),
                    result -> dialed(address.host(), result));
        }

        /**
         * Returns the address for the next attempt. If there are two addresses, the attempts alternate between them.
         */
        private PeerSettings.@Nullable Address nextAddress() {
            PeerSettings.Address listed = settings.isPeer(peer) ? settings.addressOf(peer) : null;
            PeerSettings.Address other = otherAddress;
            if (listed == null || other == null) {
                return listed == null ? other : listed;
            }
            boolean takesOther = otherIsNext;
            otherIsNext = !takesOther;
            return takesOther ? other : listed;
        }

        private void dialed(String host, Dialer.Dialed result) {
            SocketChannel channel = result.channel();
            if (channel == null || isUnwanted()) {
                failed(channel, result.failure());
                return;
            }
            WireWriter hello = new WireWriter();
            hello().writeTo(hello);
            channel.writeAndFlush(Unpooled.wrappedBuffer(hello.toByteArray()), channel.voidPromise());
            loggingIn = channel;
            sasl.logIn(channel, host, settings.connectMillis(), failure -> loggedIn(channel, failure));
        }

        private boolean isUnwanted() {
            return closed || connection != null || peers.get(peer) != this;
        }

        private void failed(@Nullable SocketChannel channel, String reason) {
            dialing = false;
            if (!reason.isEmpty()) {
                reportFailure(reason);
            }
            if (channel != null) {
                channel.close();
            }
            retryLater();
        }

        private void loggedIn(SocketChannel channel, String failure) {
            loggingIn = null;
            if (!failure.isEmpty() || isUnwanted()) {
                failed(channel, isUnwanted() ? "" : failure);
                return;
            }
            dialing = false;
            if (settings.self() < peer) {
                hangUp(channel);
                retryLater();
                return;
            }
            ElectionConnection made = ElectionConnection.to(ElectionConnectionManager.this, channel, peer);
            channel.pipeline().addLast(made);
            established(made, peer);
            channel.config().setAutoRead(true);
        }

        /**
         * Ends a connection that only asked the peer to connect. With TLS 1.3, the peer checks the certificate of this
         * member last, so this member waits for the result.
         */
        private void hangUp(SocketChannel channel) {
            if (!PeerTls.isUsedBy(channel)) {
                channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
                return;
            }
            channel.pipeline().addLast(ElectionConnection.to(ElectionConnectionManager.this, channel, peer));
            eventLoop.executor().schedule(() -> channel.close(), HANG_UP_MILLIS, TimeUnit.MILLISECONDS);
        }

        /**
         * Records that the peer has replaced an open connection. A member does so once after a failure of the network.
         * Two servers with the same number do it again and again.
         */
        private void replaced(InetSocketAddress address) {
            replacedCount++;
            eventLoop.executor().schedule(() -> replacedCount--, REPLACED_SECONDS, TimeUnit.SECONDS);
            if (replacedCount == REPLACED_MAX) {
                node.accept(listener -> listener.duplicated(peer, String.valueOf(address)));
            }
        }

        /** Reports a reason once, not for each attempt. */
        private void reportFailure(String reason) {
            if (!closed && !reason.equals(failure)) {
                failure = reason;
                node.accept(listener -> listener.unreachable(peer, reason));
            }
        }

        private void retryLater() {
            if (closed || connection != null || retry != null || peers.get(peer) != this) {
                return;
            }
            if (!settings.isPeer(peer)) {
                // The unlisted member connects again if it still needs a connection.
                peers.remove(peer);
                return;
            }
            int delay = retryMillis;
            retryMillis = Math.min(RETRY_MILLIS_MAX, retryMillis * 2);
            retry = eventLoop
                    .executor()
                    .schedule(
                            () -> {
                                retry = null;
                                dial();
                            },
                            delay,
                            TimeUnit.MILLISECONDS);
        }
    }

    ElectionConnectionManager(
            ServerEventLoop eventLoop,
            PeerSettings settings,
            Dialer dialer,
            @Nullable PeerTls tls,
            PeerSasl sasl,
            PeerRefusalCounter refusals,
            BiConsumer<Long, Notification> listener,
            Consumer<Consumer<PeerListener>> node) {
        this.eventLoop = eventLoop;
        this.settings = settings;
        this.dialer = dialer;
        this.sasl = sasl;
        this.refusals = refusals;
        this.listener = listener;
        this.node = node;
        this.acceptor = new PeerAcceptor(eventLoop, "election", tls, this::accept);
        for (long sid : settings.members().keySet()) {
            if (settings.isPeer(sid) && settings.shareElections(sid)) {
                peers.put(sid, new PeerDialState(sid));
            }
        }
    }

    /** Binds the election port. The thread that starts the server calls this method. */
    CompletableFuture<InetSocketAddress> bind(Endpoint where) {
        return acceptor.bind(where);
    }

    /** Reverses {@link #bind}. */
    CompletableFuture<Void> unbind() {
        return acceptor.unbind();
    }

    /** Moves the election port to another address. */
    void move(Endpoint where, NameLookup names) {
        acceptor.move(where, names);
    }

    InetSocketAddress address() {
        return acceptor.address();
    }

    /** Begins to accept connections. */
    void accept() {
        acceptor.start();
    }

    /** Begins to connect to the other members. */
    void start() {
        peers.values().forEach(PeerDialState::dial);
    }

    private ElectionHello hello() {
        String host = settings.addressOf(settings.self()).host();
        String address = (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":"
                + settings.addressOf(settings.self()).electionPort();
        return new ElectionHello(ElectionHello.Form.ONE_ADDRESS, settings.self(), List.of(address));
    }

    private void accept(SocketChannel channel) {
        if (closed || anonymous >= ANONYMOUS_MAX) {
            refusals.add(PeerRefusalReason.TOO_MANY, channel.remoteAddress(), anonymous + " say nothing");
            channel.close();
            return;
        }
        ElectionConnection connection = ElectionConnection.from(this, channel);
        anonymous++;
        channel.pipeline().addLast(connection);
    }

    /**
     * Applies a changed list of members. A removed member keeps its connection until it closes it.
     *
     * @param proposed addresses of members in a proposed configuration
     */
    void configure(PeerSettings next, SortedMap<Long, PeerSettings.Address> proposed) {
        PeerSettings before = settings;
        settings = next;
        for (long sid : next.members().keySet()) {
            if (!next.isPeer(sid) || !next.shareElections(sid)) {
                continue;
            }
            PeerDialState peer = peers.computeIfAbsent(sid, PeerDialState::new);
            boolean moved = before.isPeer(sid) && !before.addressOf(sid).equals(next.addressOf(sid));
            if (moved && peer.connection != null) {
                peer.connection.close();
            }
            peer.otherAddress = proposed.get(sid);
            peer.dialNow();
        }
        for (PeerDialState peer : List.copyOf(peers.values())) {
            if (!next.isPeer(peer.peer) && peer.connection == null) {
                peer.cancelRetry();
                peers.remove(peer.peer);
            }
        }
    }

    /** Adds members that can vote too. The addresses of the known members do not change. */
    void addMembers(PeerSettings next) {
        settings = next;
        for (long sid : next.members().keySet()) {
            if (next.isPeer(sid) && next.shareElections(sid) && !peers.containsKey(sid)) {
                PeerDialState added = new PeerDialState(sid);
                peers.put(sid, added);
                added.dial();
            }
        }
    }

    /** Returns whether an unlisted member may stay connected, and stores its address. */
    boolean admits(ElectionHello hello) {
        if (!settings.admitsUnlisted(hello.sid())) {
            return false;
        }
        long unlisted =
                peers.keySet().stream().filter(sid -> !settings.isPeer(sid)).count();
        if (!peers.containsKey(hello.sid()) && unlisted >= STRANGERS_MAX) {
            return false;
        }
        peers.computeIfAbsent(hello.sid(), PeerDialState::new).otherAddress = addressIn(hello);
        return true;
    }

    /** Stores the address that a peer sends if it differs from the listed one. The list can be too old or too new. */
    private void hear(PeerDialState peer, ElectionHello hello) {
        PeerSettings.Address said = addressIn(hello);
        if (said == null
                || !settings.unlistedAllowed()
                || !settings.isPeer(peer.peer)
                || said.host().equals("0.0.0.0")) {
            return;
        }
        PeerSettings.Address listed = settings.addressOf(peer.peer);
        boolean elsewhere = !said.host().equals(listed.host()) || said.electionPort() != listed.electionPort();
        peer.otherAddress = elsewhere ? said : null;
        peer.otherIsNext = elsewhere;
    }

    private static PeerSettings.@Nullable Address addressIn(ElectionHello hello) {
        if (hello.addresses().isEmpty()) {
            return null;
        }
        String text = hello.addresses().get(0);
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
        return new PeerSettings.Address(bracketed ? host.substring(1, host.length() - 1) : host, 0, port, true);
    }

    /**
     * Handles the hello message of an accepted connection.
     *
     * @return whether the connection stays open
     */
    boolean called(ElectionConnection connection, ElectionHello hello) {
        long caller = hello.sid();
        if (caller > settings.self()) {
            anonymous--;
            return true;
        }
        LOG.debug("called by a member that has to be called peer={}", caller);
        connection.close();
        PeerDialState peer = peers.get(caller);
        if (peer != null) {
            // The peer asks for a connection because it has none. So an existing connection to it is dead.
            drop(peer, connection.channel().remoteAddress());
            hear(peer, hello);
            peer.dialNow();
        }
        return false;
    }

    /** Registers an open connection in place of an earlier one. */
    void established(ElectionConnection connection, long peer) {
        PeerDialState contact = peers.get(peer);
        if (contact == null || closed) {
            connection.close();
            return;
        }
        drop(contact, connection.channel().remoteAddress());
        contact.cancelRetry();
        contact.isUseful = false;
        contact.isSettled = false;
        eventLoop
                .executor()
                .schedule(
                        () -> contact.isSettled = contact.connection == connection,
                        SETTLED_MILLIS,
                        TimeUnit.MILLISECONDS);
        contact.failure = "";
        contact.connection = connection;
        if (contact.loggingIn != null) {
            // After the login, the peer would replace the connection that it has just opened.
            contact.loggingIn.close();
        }
        node.accept(listener -> listener.peerUp(peer, PeerConnectionType.ELECTION));
    }

    /** Stops using the connection to a peer, because the peer has opened another one from this address. */
    private void drop(PeerDialState peer, InetSocketAddress newcomer) {
        ElectionConnection old = peer.connection;
        if (old == null) {
            return;
        }
        peer.connection = null;
        if (peer.isSettled) {
            // The peer may have closed it already. A proxy can report that later than the new connection.
            eventLoop
                    .executor()
                    .schedule(() -> closeReplaced(peer, old, newcomer), REPLACED_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            old.close();
        }
        node.accept(listener -> listener.peerDown(peer.peer, PeerConnectionType.ELECTION));
    }

    private static void closeReplaced(PeerDialState peer, ElectionConnection old, InetSocketAddress newcomer) {
        if (old.channel().isActive()) {
            peer.replaced(newcomer);
            old.close();
        }
    }

    void received(ElectionConnection connection, long peer, Notification notification) {
        PeerDialState contact = peers.get(peer);
        if (contact != null && contact.connection == connection) {
            contact.isUseful = true;
            contact.retryMillis = RETRY_MILLIS_MIN;
            listener.accept(peer, notification);
            node.accept(listener -> listener.received(peer, new PeerMessage.Election(notification)));
        }
    }

    /** Records why a connection ends, if the peer has refused it. */
    void refused(long peer, String reason) {
        PeerDialState contact = peers.get(peer);
        if (contact != null) {
            contact.reportFailure(reason);
        }
    }

    /** Handles the end of a connection, whichever side closed it. */
    void gone(ElectionConnection connection, long peer) {
        if (connection.isAnonymous()) {
            anonymous--;
            return;
        }
        PeerDialState contact = peers.get(peer);
        if (contact != null && contact.connection == connection) {
            contact.connection = null;
            if (!closed) {
                node.accept(listener -> listener.peerDown(peer, PeerConnectionType.ELECTION));
                if (settings.isPeer(peer) && contact.isUseful) {
                    contact.dial();
                } else if (settings.isPeer(peer)) {
                    contact.retryLater();
                } else {
                    peers.remove(peer);
                }
            }
        }
    }

    /**
     * Sends a vote if there is a connection. Otherwise this method connects, unless an attempt is planned, and the state
     * machine sends its vote again when the peer is connected.
     */
    void send(long peer, Notification notification) {
        PeerDialState contact = peers.get(peer);
        if (contact == null) {
            return;
        }
        if (contact.connection != null) {
            contact.connection.send(notification);
        } else if (contact.retry == null) {
            contact.dial();
        }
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

    void close() {
        closed = true;
        acceptor.close();
        peers.values().forEach(peer -> {
            peer.cancelRetry();
            if (peer.connection != null) {
                peer.connection.close();
            }
        });
    }
}
