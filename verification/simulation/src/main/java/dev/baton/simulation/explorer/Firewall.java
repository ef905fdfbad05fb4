package dev.baton.simulation.explorer;

import static dev.baton.server.zab.PeerConnectionType.ELECTION;
import static dev.baton.server.zab.PeerConnectionType.QUORUM;

import dev.baton.server.zab.PeerConnectionType;
import dev.baton.simulation.context.SeededRandom;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Silently drops a part of one member's traffic. That member can still win an election, and then fail to lead. */
final class Firewall {
    /** The connections that one member opens to one port of another. */
    record Route(int dialer, int listener, PeerConnectionType port) {}

    private enum Kind {
        QUORUM_PORT,
        ELECTION_PORT,
        NEW_INBOUND,
        NEW_OUTBOUND,
        /** Each combination of peer, port and direction may be blocked. */
        SOME_ROUTES
    }

    private final Set<Route> closedToNew = new LinkedHashSet<>();
    private final Set<Route> closedToAll = new LinkedHashSet<>();

    /** Blocks a random part of a member's traffic. */
    void surround(int member, SeededRandom random) {
        Kind kind = random.of(List.of(Kind.values()));
        Predicate<Route> blocks = switch (kind) {
            case QUORUM_PORT -> route -> route.listener == member && route.port == QUORUM;
            case ELECTION_PORT -> route -> route.listener == member && route.port == ELECTION;
            case NEW_INBOUND -> route -> route.listener == member;
            case NEW_OUTBOUND -> route -> route.dialer == member;
            case SOME_ROUTES -> _ -> random.oneIn(2);
        };
        for (int peer = 1; peer <= Cluster.MACHINES; peer++) {
            for (PeerConnectionType port : PeerConnectionType.values()) {
                for (Route route : List.of(new Route(member, peer, port), new Route(peer, member, port))) {
                    if (peer != member && blocks.test(route)) {
                        closedToNew.add(route);
                        if (cutsOpenConnections(kind, random)) {
                            closedToAll.add(route);
                        }
                    }
                }
            }
        }
    }

    private static boolean cutsOpenConnections(Kind kind, SeededRandom random) {
        return switch (kind) {
            case QUORUM_PORT, ELECTION_PORT -> true;
            case NEW_INBOUND, NEW_OUTBOUND -> false;
            case SOME_ROUTES -> random.oneIn(2);
        };
    }

    boolean admits(Route route) {
        return !closedToNew.contains(route);
    }

    boolean delivers(Route route) {
        return !closedToAll.contains(route);
    }

    @Override
    public String toString() {
        return "new connections on " + closedToNew + ", and all packets on " + closedToAll;
    }
}
