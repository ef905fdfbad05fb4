package dev.baton.simulation.socket;

import dev.baton.server.auth.RemoteClient;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.net.Connection;
import dev.baton.simulation.net.Host;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.net.Receiver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The sockets of one incarnation of a process. The last byte of an IP address identifies the host. */
public final class SimSockets {
    private static final byte[] SUBNET = {10, 0, 0, 0};

    private final SocketOwner owner;
    private final Network network;
    private final SimEventLoop loop;
    private final SeededRandom random;
    private final Map<Integer, SimListener> listeners = new TreeMap<>();

    /** @param random decides how the bytes of a packet are split */
    public SimSockets(SocketOwner owner, Network network, SimEventLoop loop, SeededRandom random) {
        this.owner = owner;
        this.network = network;
        this.loop = loop;
        this.random = random;
    }

    /** Returns the event loop with these sockets, in the form that the server needs. */
    public ServerEventLoop eventLoop(Consumer<Throwable> onError) {
        return new ServerEventLoop(onError, loop, () -> new SimListener(this), () -> new SimSocket(this, null));
    }

    /** Returns the IP address for a name such as {@code host3}. */
    public static InetAddress resolve(String name) throws UnknownHostException {
        if (name.matches("[\\d.]+")) {
            // An IP address needs no lookup.
            return InetAddress.getByName(name);
        }
        if (!name.matches("host\\d{1,2}")) {
            throw new UnknownHostException(name);
        }
        return ip(Integer.parseInt(name.substring("host".length())), name);
    }

    private static InetAddress ip(int host, String name) throws UnknownHostException {
        byte[] bytes = SUBNET.clone();
        bytes[bytes.length - 1] = (byte) host;
        return InetAddress.getByAddress(name, bytes);
    }

    /** Returns the address of the host from which a client has connected. */
    public static int hostOf(RemoteClient client) {
        return client.port() - SimSocket.EPHEMERAL_PORT;
    }

    /** Accepts a connection from the network. */
    public Receiver accept(Connection connection) {
        SimListener listener = listeners.get(connection.port());
        SimSocket socket = new SimSocket(this, connection);
        if (listener == null) {
            connection.close(owner);
        } else {
            owner.handle(() -> listener.accept(socket));
        }
        return socket;
    }

    void listen(int port, SimListener listener) {
        listeners.put(port, listener);
    }

    void closeListener(int port) {
        listeners.remove(port);
    }

    /** Opens a connection. The consumer receives null after a failure. */
    void dial(InetSocketAddress to, Receiver receiver, Consumer<@Nullable Connection> outcome) {
        Host host = owner.hostAt(to.getAddress().getAddress()[SUBNET.length - 1] & 0xFF);
        if (host == null) {
            loop.execute(() -> outcome.accept(null));
            return;
        }
        try {
            network.dial(owner, receiver, host, to.getPort(), made -> {
                if (!loop.isEnded()) {
                    owner.handle(() -> outcome.accept(made));
                } else if (made != null) {
                    made.close(owner);
                }
            });
        } catch (ViolationError e) {
            // Report the violation directly. If it propagated, Netty would treat it as a failed connection attempt.
            loop.onInternalError(e);
        }
    }

    InetSocketAddress addressOf(int host, int port) {
        try {
            return new InetSocketAddress(ip(host, "host" + host), port);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }

    SocketOwner owner() {
        return owner;
    }

    SeededRandom random() {
        return random;
    }
}
