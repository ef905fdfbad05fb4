package dev.baton.simulation.net;

import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The simulated network: connections, delays and cuts. Cuts are counted, so overlapping cuts heal independently.
 * {@link #healAll} heals all of them, and later calls to {@link #mend} for those cuts have no effect.
 *
 * <p>An attempt to connect across a cut fails quickly, as if a router had reported it. One that is {@linkplain #block
 * blocked} hangs.
 */
public final class Network {
    /** The port on which members accept clients. */
    public static final int CLIENT_PORT = 2181;

    /** The port on which members accept learners. */
    public static final int QUORUM_PORT = 2888;

    /** The port on which followers accept observers, in runs with observer masters. */
    public static final int OBSERVER_PORT = 2191;

    /** The port on which members exchange votes. */
    public static final int ELECTION_PORT = 3888;

    private static final int ADDRESSES = 256;
    private static final long DELAY_MIN = 50_000;

    /** The TCP retransmission timeout. */
    private static final long RETRANSMISSION_NANOS = 200 * SimContext.MILLI;

    /** The last wait for an answer to a SYN. Linux starts with a second and doubles it six times. */
    private static final long SYN_TIMEOUT_MAX = 64 * SimContext.SECOND;

    private final SimContext context;
    private final SeededRandom random;
    private final int[] cuts = new int[ADDRESSES * ADDRESSES];
    private final long[] slowLinks = new long[ADDRESSES * ADDRESSES];
    private final Map<Integer, Bandwidth> bandwidths = new HashMap<>();
    private final List<Connection> connections = new ArrayList<>();
    private final Set<Connection> waiting = new LinkedHashSet<>();
    private final Set<Runnable> congestionEnds = new LinkedHashSet<>();
    private final List<Predicate<Traffic>> blocks = new ArrayList<>();
    private final long calmDelayMax;
    private long delayMax;
    private double lossOfVotes;
    private final DialChecker attempts;
    private int healings;

    /** @param delayMaxNanos maximum delay in the absence of faults; most packets take only a fraction of it */
    public Network(SimContext context, long delayMaxNanos) {
        this.context = context;
        this.random = context.chance("network");
        this.attempts = new DialChecker(context);
        calmDelayMax = delayMaxNanos;
        delayMax = delayMaxNanos;
    }

    /**
     * Opens a connection. The dialing process receives it, or null on failure, as soon as that process is not paused.
     */
    public void dial(Host from, Receiver receiver, Host to, int port, Consumer<@Nullable Connection> outcome) {
        attempts.add(from, to, port);
        sendSyn(from, receiver, to, port, outcome, SimContext.SECOND);
    }

    private void sendSyn(
            Host from, Receiver receiver, Host to, int port, Consumer<@Nullable Connection> outcome, long timeout) {
        if (isBlocked(new Traffic(from, to, port, /* reply= */ false, /* connecting= */ true))
                || isBlocked(new Traffic(from, to, port, /* reply= */ true, /* connecting= */ true))) {
            context.events().after(timeout, () -> {
                if (timeout < SYN_TIMEOUT_MAX) {
                    sendSyn(from, receiver, to, port, outcome, timeout * 2);
                } else {
                    from.whenAwake(() -> outcome.accept(null));
                }
            });
            return;
        }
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

    /** Silently drops the matching packets, until {@link #unblock} or {@link #healAll}. TCP then retransmits them. */
    public void block(Predicate<Traffic> rule) {
        blocks.add(rule);
    }

    public void unblock(Predicate<Traffic> rule) {
        blocks.remove(rule);
        drainWaiting();
    }

    public boolean hasBlocks() {
        return !blocks.isEmpty();
    }

    boolean isBlocked(Traffic traffic) {
        return hasBlocks() && blocks.stream().anyMatch(rule -> rule.test(traffic));
    }

    /** Holds back everything that one host sends to another. */
    public void cut(Host from, Host to) {
        cuts[pair(from, to)]++;
    }

    /**
     * Heals one cut from one host to another. The {@code healing} argument is the value that {@link #healings()}
     * returned when the cut was made. If {@link #healAll} has been called since then, this method does nothing.
     */
    public void mend(Host from, Host to, int healing) {
        if (healing != healings || --cuts[pair(from, to)] > 0) {
            return;
        }
        drainWaiting();
    }

    /** Clears all cuts, blocks, packet loss, congestion, delays and bandwidth limits, also for queued bytes. */
    public void healAll() {
        healings++;
        java.util.Arrays.fill(cuts, 0);
        java.util.Arrays.fill(slowLinks, 0);
        blocks.clear();
        bandwidths.clear();
        weather(0, calmDelayMax);
        connections.forEach(Connection::unthrottle);
        congestionEnds.forEach(end -> context.events().after(0, end));
        congestionEnds.clear();
        drainWaiting();
    }

    public int healings() {
        return healings;
    }

    public boolean isCut(Host from, Host to) {
        return cuts[pair(from, to)] > 0;
    }

    /** Sets the loss rate of vote packets, from 0 to 1, and the maximum packet delay. TCP retransmits lost packets. */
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

    /** The bandwidth of a link, as a segment size and the time needed to transmit one segment. */
    public record Bandwidth(int bytes, long nanos) {}

    /**
     * Limits the bandwidth from one host to another on quorum connections, including those to an observer master. Null
     * removes the limit.
     */
    public void limitBandwidth(Host from, Host to, @Nullable Bandwidth limit) {
        bandwidths.compute(pair(from, to), (link, before) -> limit);
    }

    @Nullable
    Bandwidth bandwidth(Host from, Host to, int port) {
        return bandwidths.isEmpty() || !carriesEntries(port) ? null : bandwidths.get(pair(from, to));
    }

    private static boolean carriesEntries(int port) {
        return port == QUORUM_PORT || port == OBSERVER_PORT;
    }

    /**
     * Makes the open quorum connections from one host to another report a full send buffer for a while. The workloads
     * write too little to fill one. What the host sends nevertheless still arrives.
     */
    public void congest(Host from, Host to, long nanos) {
        for (Connection connection : between(from, to)) {
            if (carriesEntries(connection.port())) {
                context.reached(CoveragePoint.FAULT_CONGESTION);
                connection.setCongested(from, true);
                Runnable end = () -> connection.setCongested(from, false);
                congestionEnds.add(end);
                context.events().after(nanos, () -> {
                    if (congestionEnds.remove(end)) {
                        end.run();
                    }
                });
            }
        }
    }

    /**
     * Breaks one of the open connections of a host. Returns false if there is none.
     *
     * @param silently whether neither side notices it, as if a firewall had forgotten the connection
     */
    public boolean resetOne(Host host, boolean silently) {
        connections.removeIf(connection -> !connection.isOpen());
        List<Connection> own = connections.stream()
                .filter(connection -> connection.dialer() == host || connection.listener() == host)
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
                .filter(connection -> connection.dialer() == a && connection.listener() == b
                        || connection.dialer() == b && connection.listener() == a)
                .toList();
    }

    /** Breaks all open connections of a host. */
    public void resetAll(Host host) {
        connections.removeIf(connection -> !connection.isOpen());
        for (Connection connection : List.copyOf(connections)) {
            if (connection.dialer() == host || connection.listener() == host) {
                connection.reset();
            }
        }
    }

    /** Drops all connections of a dead process. If its machine lost power, the peers are not notified. */
    public void dropAll(Host host, boolean silently) {
        for (Connection connection : connections) {
            if (connection.dialer() == host || connection.listener() == host) {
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

    /**
     * Returns the delay that retransmissions add to a packet, which may be lost several times. Only election packets
     * are ever lost.
     */
    long retransmissions(int port) {
        long delay = 0;
        while (port == ELECTION_PORT && lossOfVotes > 0 && random.nextDouble() < lossOfVotes) {
            delay += RETRANSMISSION_NANOS;
        }
        return delay;
    }

    /** Records that a listener has sent something to the host that connected to it. */
    void answered(Host listener, Host dialer) {
        attempts.answered(dialer, listener);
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
