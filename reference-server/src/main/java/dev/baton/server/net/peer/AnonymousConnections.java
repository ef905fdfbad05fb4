package dev.baton.server.net.peer;

import dev.baton.server.net.DescriptorBudget;
import dev.baton.server.net.HandshakeProgress;
import io.netty.channel.Channel;
import io.netty.channel.socket.SocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Limits the accepted connections that have not identified themselves as members yet. Anyone who can reach a port can
 * open them, even if it requires TLS, so at a limit the host that has the most loses one. Confined to the event loop.
 */
final class AnonymousConnections {
    /** The limit for each of the election, quorum and observer ports. */
    private static final int PER_PORT_MAX = 64;

    /**
     * How many connections from a member's host do not count against it. Otherwise a stranger with 64 addresses would
     * look no busier than a member, and could evict the member in the middle of its handshake.
     */
    private static final int MEMBER_ALLOWANCE = 4;

    private final PeerNetwork network;

    /** The connections and their hosts, oldest first. */
    private final Map<PeerConnection, InetAddress> connections = new LinkedHashMap<>();

    /** The addresses at which each listed member was last dialed and from which it last connected. NAT makes them differ. */
    private final Map<Sighting, InetAddress> memberHosts = new HashMap<>();

    private record Sighting(long member, boolean dialed) {}

    AnonymousConnections(PeerNetwork network) {
        this.network = network;
    }

    /** Records an address from which a member may connect, or null if that is unknown. */
    void expect(long member, boolean dialed, @Nullable InetAddress host) {
        memberHosts.compute(new Sighting(member, dialed), (key, before) -> host);
        memberHosts.keySet().removeIf(key -> !network.settings().isPeer(key.member()));
    }

    /** Returns whether the other end of a connection has the address of a member. */
    boolean hasHostOfMember(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote
                && memberHosts.containsValue(remote.getAddress());
    }

    void add(PeerConnection connection, InetAddress host) {
        connections.put(connection, host);
    }

    /** Removes a connection that has identified itself, or is closing. */
    void remove(PeerConnection connection) {
        connections.remove(connection);
    }

    /**
     * Makes room for a new connection if a limit requires it, and logs the host that loses a connection.
     *
     * @return false if the new connection must be closed instead
     */
    boolean makeRoomFor(SocketChannel channel, String socketName) {
        List<PeerConnection> samePort = connections.keySet().stream()
                .filter(other -> other.socketName.equals(socketName))
                .toList();
        if (samePort.size() >= PER_PORT_MAX) {
            return evictOneOf(samePort, channel, "too many unfinished handshakes");
        }
        // All ports share the descriptors.
        return network.eventLoop.descriptors().admits(DescriptorBudget.RESERVED_FROM_MEMBERS)
                || evictOneOf(List.copyOf(connections.keySet()), channel, "out of file descriptors");
    }

    private boolean evictOneOf(List<PeerConnection> candidates, SocketChannel newcomer, String limit) {
        InetAddress newHost = newcomer.remoteAddress().getAddress();
        Map<InetAddress, Integer> counts = new HashMap<>();
        memberHosts.values().forEach(host -> counts.put(host, -MEMBER_ALLOWANCE));
        candidates.forEach(connection -> counts.merge(connections.get(connection), 1, Integer::sum));
        int ofNewHost = counts.merge(newHost, 1, Integer::sum);
        int most = Collections.max(counts.values());
        // Within its allowance, a member's host loses nothing, even if descriptors are so short that it is the busiest.
        List<PeerConnection> ofBusiest = candidates.stream()
                .filter(connection -> most > 0 && Objects.equals(counts.get(connections.get(connection)), most))
                .toList();
        PeerConnection evicted = HandshakeProgress.leastAdvanced(ofBusiest, PeerConnection::progress);
        if (evicted == null && ofNewHost < most && !ofBusiest.isEmpty()) {
            // Even active handshakes yield to a less busy host, since anyone can keep sending ClientHellos.
            evicted = ofBusiest.get(0);
        }
        if (evicted == null) {
            network.refused(PeerRefusalReason.TOO_MANY, newcomer.remoteAddress(), limit);
            return false;
        }
        evicted.refuse(PeerRefusalReason.TOO_MANY, limit + ", so the busiest host makes room");
        return true;
    }
}
