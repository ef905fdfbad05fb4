package dev.baton.simulation.net;

import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The simulated network: connections, delays and cuts. The network counts cuts, so overlapping cuts end one by
 * one. {@link #healAll} ends all of them, and later calls of {@link #mend} for them have no effect.
 */
public final class Network {
    /** The port of members for their clients. */
    public static final int CLIENT_PORT = 2181;

    /** The port of members for learners. */
    public static final int QUORUM_PORT = 2888;

    /** The port of followers for observers, in runs that use it. */
    public static final int OBSERVER_PORT = 2191;

    /** The port of members for votes. */
    public static final int ELECTION_PORT = 3888;

    private static final int ADDRESSES = 256;
    private static final long DELAY_MIN = 50_000;

    /** The time after which TCP sends a lost packet again. */
    private static final long RETRANSMISSION_NANOS = 200 * SimContext.MILLI;

    private final SimContext context;
    private final SeededRandom random;
    private final int[] cuts = new int[ADDRESSES * ADDRESSES];
    private final long[] slowLinks = new long[ADDRESSES * ADDRESSES];
    private final List<Connection> connections = new ArrayList<>();
    private final Set<Connection> waiting = new LinkedHashSet<>();
    private final long calmDelayMax;
    private long delayMax;
    private double lossOfVotes;
    private final DialChecker attempts;
    private int healings;

    /** @param delayMaxNanos longest delay without faults; most packets take a small part of it */
    public Network(SimContext context, long delayMaxNanos) {
        this.context = context;
        this.random = context.chance("network");
        this.attempts = new DialChecker(context);
        calmDelayMax = delayMaxNanos;
        delayMax = delayMaxNanos;
    }

    /**
     * Opens a connection. The dialling process receives the connection, or null for a failure, when it is not paused.
     */
    public void dial(Host from, Receiver receiver, Host to, int port, Consumer<@Nullable Connection> outcome) {
        attempts.add(from, to, port);
        boolean lost = isCut(from, to) || isCut(to, from);
        context.events().after(delay(from, to) + (lost ? calmDelayMax * 10 : 0), () -> {
            boolean reachable = to.isUp() && !isCut(from, to) && !isCut(to, from);
            from.whenAwake(() -> {
                Connection connection = reachable && to.isUp() ? new Connection(this, from, receiver, to, port) : null;
                if (connection != null) {
                    connections.add(connection);
                }
                outcome.accept(connection);
            });
        });
    }

    /** Blocks everything that one host sends to another. */
    public void cut(Host from, Host to) {
        cuts[pair(from, to)]++;
    }

    /**
     * Ends one cut. It does nothing if {@link #healAll} was called since {@link #healings()} returned {@code healing}.
     */
    public void mend(Host from, Host to, int healing) {
        if (healing != healings || --cuts[pair(from, to)] > 0) {
            return;
        }
        drainWaiting();
    }

    /** Ends all cuts, losses and additional delays. */
    public void healAll() {
        healings++;
        java.util.Arrays.fill(cuts, 0);
        java.util.Arrays.fill(slowLinks, 0);
        weather(0, calmDelayMax);
        drainWaiting();
    }

    public int healings() {
        return healings;
    }

    public boolean isCut(Host from, Host to) {
        return cuts[pair(from, to)] > 0;
    }

    /**
     * Sets the fraction of packets with votes that are lost, from 0 to 1, and the longest delay of packets. TCP sends a
     * lost packet again.
     */
    public void weather(double loss, long delayMaxNanos) {
        lossOfVotes = loss;
        delayMax = delayMaxNanos;
    }

    public long calmDelayMax() {
        return calmDelayMax;
    }

    /** Sets the longest additional delay for packets from one host to another; 0 for none. */
    public void slowLink(Host from, Host to, long extraNanos) {
        slowLinks[pair(from, to)] = extraNanos;
    }

    /**
     * Breaks one of the open connections of a host. Returns false if there is none.
     *
     * @param silently whether neither side notices it, as if a firewall had forgotten the connection
     */
    public boolean resetOne(Host host, boolean silently) {
        connections.removeIf(connection -> !connection.isOpen());
        List<Connection> own = connections.stream()
                .filter(connection -> connection.dialler() == host || connection.listener() == host)
                .toList();
        if (own.isEmpty()) {
            return false;
        }
        Connection one = random.of(own);
        if (silently) {
            one.vanish();
        } else {
            one.reset();
        }
        return true;
    }

    /** Breaks all open connections between two hosts. */
    public void resetBetween(Host a, Host b) {
        between(a, b).forEach(Connection::reset);
    }

    /** Breaks all open connections between two hosts. Neither side notices it, and new connections work. */
    public void forgetBetween(Host a, Host b) {
        between(a, b).forEach(Connection::vanish);
    }

    /** Returns the open connections between two hosts, the oldest first. */
    public List<Connection> between(Host a, Host b) {
        return connections.stream()
                .filter(Connection::isOpen)
                .filter(connection -> connection.dialler() == a && connection.listener() == b
                        || connection.dialler() == b && connection.listener() == a)
                .toList();
    }

    /** Breaks all open connections of a host. */
    public void resetAll(Host host) {
        connections.removeIf(connection -> !connection.isOpen());
        for (Connection connection : List.copyOf(connections)) {
            if (connection.dialler() == host || connection.listener() == host) {
                connection.reset();
            }
        }
    }

    /** Ends all connections of a dead process. If its machine lost its power, the peers receive no notice. */
    public void dropAll(Host host, boolean silently) {
        for (Connection connection : connections) {
            if (connection.dialler() == host || connection.listener() == host) {
                if (silently) {
                    connection.vanish(host);
                } else {
                    connection.close(host);
                }
            }
        }
        connections.removeIf(connection -> !connection.isOpen());
    }

    private void drainWaiting() {
        List<Connection> held = new ArrayList<>(waiting);
        waiting.clear();
        for (Connection connection : held) {
            context.events().after(DELAY_MIN + random.nanos(calmDelayMax), connection::drain);
        }
    }

    void waitsForHealing(Connection connection) {
        waiting.add(connection);
    }

    long now() {
        return context.now();
    }

    void at(long time, Runnable action) {
        context.events().at(time, action);
    }

    SeededRandom random() {
        return random;
    }

    /** Returns the additional delay of a packet that is lost, perhaps several times. Only votes are lost. */
    long retransmissions(int port) {
        long delay = 0;
        while (port == ELECTION_PORT && lossOfVotes > 0 && random.nextDouble() < lossOfVotes) {
            delay += RETRANSMISSION_NANOS;
        }
        return delay;
    }

    /** Records that a listener has sent something to the host that connected to it. */
    void answered(Host listener, Host dialler) {
        attempts.answered(dialler, listener);
    }

    /** Returns a random delay, which is mostly short and sometimes long. */
    long delay(Host from, Host to) {
        double tail = random.nextDouble();
        return DELAY_MIN + (long) (delayMax * tail * tail * tail) + random.nanos(slowLinks[pair(from, to)]);
    }

    static int pair(Host from, Host to) {
        return from.address() * ADDRESSES + to.address();
    }
}
