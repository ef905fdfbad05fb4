package dev.baton.testing;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.data.InternalApi;
import dev.baton.testing.FaultProxy.Direction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Proxies that inject one-way network faults between ensemble members running as processes on this machine. Each pair
 * of members has one {@link FaultProxy} for elections and one for the quorum connection. This class is thread-safe.
 *
 * <p>Members are numbered from 1. In each member's configuration, use its real ports for its own entry, and
 * {@link #quorumPort} and {@link #electionPort} for the other members.
 *
 * <p>An Apache ZooKeeper server asks members with a higher id to connect back to its real port, which would bypass the
 * proxies. To prevent that, configure such a server with an unused port for each member with a higher id.
 *
 * <p>Baton members advertise the host in their own entry to each other. To keep them from bypassing the proxies, set
 * that host to {@code 0.0.0.0}.
 */
@InternalApi
public final class PeerFaultProxies implements AutoCloseable {
    /**
     * The ports on which a member accepts connections from other members.
     *
     * @param quorum the port for learners
     * @param election the port for votes
     */
    public record MemberPorts(int quorum, int election) {}

    /** A connection direction: one member connects to another. */
    private record Way(int from, int to) implements Comparable<Way> {
        @Override
        public int compareTo(Way other) {
            return from != other.from ? Integer.compare(from, other.from) : Integer.compare(to, other.to);
        }
    }

    private record Link(FaultProxy quorum, FaultProxy election) {
        void hold(Direction direction) {
            quorum.hold(direction);
            election.hold(direction);
        }
    }

    private final int size;
    private final Map<Way, Link> links = new TreeMap<>();

    private PeerFaultProxies(List<MemberPorts> members) {
        size = members.size();
        for (int from = 1; from <= size; from++) {
            for (int to = 1; to <= size; to++) {
                if (from != to) {
                    MemberPorts called = members.get(to - 1);
                    Link link = new Link(
                            FaultProxy.to("127.0.0.1:" + called.quorum()),
                            FaultProxy.to("127.0.0.1:" + called.election()));
                    links.put(new Way(from, to), link);
                }
            }
        }
    }

    /** Starts proxies between all members. The members do not have to be running yet. */
    @CheckReturnValue
    public static PeerFaultProxies between(List<MemberPorts> members) {
        return new PeerFaultProxies(List.copyOf(members));
    }

    /** Returns the port to use as the quorum port of {@code to} in the configuration of {@code from}. */
    public int quorumPort(int from, int to) {
        return link(from, to).quorum().port();
    }

    /** Returns the port to use as the election port of {@code to} in the configuration of {@code from}. */
    public int electionPort(int from, int to) {
        return link(from, to).election().port();
    }

    /** Holds back everything that one member sends to another. The opposite direction is not affected. */
    public void hold(int from, int to) {
        link(from, to).hold(Direction.TO_SERVER);
        link(to, from).hold(Direction.TO_CLIENT);
    }

    /** Holds back everything that a member sends to the other members. It still receives their messages. */
    public void holdOutbound(int member) {
        others(member).forEach(other -> hold(member, other));
    }

    /** Holds back everything that the other members send to a member. They still receive its messages. */
    public void holdInbound(int member) {
        others(member).forEach(other -> hold(other, member));
    }

    /** Holds back all messages between a member and the other members, in both directions. */
    public void isolate(int member) {
        holdOutbound(member);
        holdInbound(member);
    }

    /** Holds back the quorum connections that one member opens to another. Their votes still arrive. */
    public void holdQuorumPort(int from, int to) {
        link(from, to).quorum().hold();
    }

    /** Clears all faults and delivers the messages that were held back, in order. */
    public void heal() {
        links.values().forEach(link -> {
            link.quorum().heal();
            link.election().heal();
        });
    }

    private Link link(int from, int to) {
        Link link = links.get(new Way(from, to));
        if (link == null) {
            throw new IllegalArgumentException("invalid link from " + from + " to " + to
                    + ": expected two different member ids between 1 and " + size);
        }
        return link;
    }

    private List<Integer> others(int member) {
        List<Integer> others = new ArrayList<>();
        for (int other = 1; other <= size; other++) {
            if (other != member) {
                others.add(other);
            }
        }
        return others;
    }

    /** Resets all connections and stops the proxies. */
    @Override
    public void close() {
        links.values().forEach(link -> {
            link.quorum().close();
            link.election().close();
        });
    }
}
