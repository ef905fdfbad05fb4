package dev.baton.simulation.explorer;

import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.election.Notification;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** One end of a connection between two members, with the packets that are on their way to it. */
final class Endpoint {
    /** What a connection carries. */
    sealed interface Packet {}

    record Message(PeerMessage message) implements Packet {}

    /** The body of a snapshot, represented by the hash of the history that it contains. */
    record Snapshot(long zxid, long chain) implements Packet {}

    record Closed() implements Packet {}

    final Member owner;
    final PeerConnectionType type;
    final Firewall.Route route;
    final Endpoint other;
    final ArrayDeque<Packet> input = new ArrayDeque<>();

    /** Whether the owner's process has ended without closing this connection. */
    boolean abandoned;

    /** Whether the owner's state machine has been told that the connection is congested. */
    boolean congested;

    @Nullable
    Notification lastVote;

    /** Creates both ends of a connection that the owner opens. */
    Endpoint(Member owner, Member peer, PeerConnectionType type) {
        this.owner = owner;
        this.type = type;
        this.route = new Firewall.Route(owner.id, peer.id, type);
        this.other = new Endpoint(peer, this);
    }

    private Endpoint(Member owner, Endpoint other) {
        this.owner = owner;
        this.type = other.type;
        this.route = other.route;
        this.other = other;
    }

    int peer() {
        return other.owner.id;
    }

    void send(Packet packet) {
        if (!other.abandoned) {
            other.input.add(packet);
        } else if (other.owner.isUp()) {
            // A restarted host answers a packet for an unknown connection with a reset.
            input.add(new Closed());
        }
    }
}
