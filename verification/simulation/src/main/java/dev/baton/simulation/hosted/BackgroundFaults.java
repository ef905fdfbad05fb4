package dev.baton.simulation.hosted;

import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.fault.Fault;
import dev.baton.simulation.fault.FaultInjector;
import dev.baton.simulation.fault.FaultKind;
import dev.baton.simulation.net.Host;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.process.SimServer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Injects faults into a test that does not expect them. No fault lasts long enough to expire even the shortest session.
 * A connection never breaks while a request is outstanding, since only the test could handle an unknown outcome.
 */
final class BackgroundFaults {
    private static final long GAP_NANOS_MIN = 20 * SimContext.MILLI;
    private static final int BRIEF_MILLIS = 250;
    private static final int LONG_MILLIS = 2_000;
    private static final int SLOWER_MAX = 25;

    /** Sessions with at least this timeout survive a leader election. */
    private static final long PATIENT_NANOS = 4 * SimContext.SECOND;

    /**
     * The time after which leaders are no longer killed. Each new leader resets all session timeouts, and some tests
     * wait for a session to expire.
     */
    private static final long ELECTIONS_NANOS = 10 * SimContext.SECOND;

    private final SimContext context;
    private final List<SimServer> servers;
    private final List<SimClient> clients = new ArrayList<>();
    private final FaultInjector injector;
    private final SeededRandom random;

    /** The mean time between two faults. Some seeds have more faults than others. */
    private final long gapNanos;

    private @Nullable SimServer unreachable;

    BackgroundFaults(SimContext context, Network network, List<SimServer> servers, long diskLatencyNanos) {
        this.context = context;
        this.servers = servers;
        this.random = context.chance("weather");
        this.gapNanos = GAP_NANOS_MIN << random.nextInt(6);
        this.injector = new FaultInjector(
                context, network, servers, List.of(), diskLatencyNanos, LONG_MILLIS * SimContext.MILLI);
    }

    /** Starts injecting faults at random times. */
    void begin() {
        injector.schedule(List.of());
        next(0);
    }

    /** Adds a client, whose connection may break from now on. */
    void add(SimClient client) {
        clients.add(client);
    }

    private void next(long afterMillis) {
        long gap = afterMillis * SimContext.MILLI + random.exponential(gapNanos);
        context.events().after(gap, () -> next(strike()));
    }

    /** @return the duration of the fault in milliseconds */
    private long strike() {
        return switch (random.nextInt(8)) {
            case 0 -> ofAll(FaultKind.SLOW_NETWORK, LONG_MILLIS);
            case 1 -> ofAll(FaultKind.SLOW_LINK, LONG_MILLIS);
            case 2 -> ofAll(FaultKind.SLOW_DISK, LONG_MILLIS);
            case 3 -> ofAll(FaultKind.DISK_STALL, BRIEF_MILLIS);
            case 4 -> ofAll(FaultKind.PAUSE, BRIEF_MILLIS);
            case 5 -> ofAll(FaultKind.ISOLATE, BRIEF_MILLIS);
            case 6 -> crash();
            default -> reset();
        };
    }

    private long ofAll(FaultKind kind, int millisMax) {
        int target = random.oneIn(3) ? Fault.LEADER : 1 + random.nextInt(servers.size());
        return strike(kind, target, millisMax);
    }

    private long strike(FaultKind kind, int target, int millisMax) {
        long millis = random.between(1, millisMax);
        int other = 1 + random.nextInt(servers.size());
        injector.strike(new Fault(
                context.now() / SimContext.MILLI, kind, target, other, millis, random.between(2, SLOWER_MAX)));
        return millis;
    }

    /**
     * Crashes a member, but only while all members are serving and no request is in flight. It also breaks all client
     * connections, so that no later request ends up with an unknown outcome.
     */
    private long crash() {
        SimServer server = random.of(servers);
        boolean mayBeMissed = servers.stream().allMatch(SimServer::isServing)
                && clients.stream().allMatch(client -> client.isClosed() || client.isIdle());
        if (!mayBeMissed || server.isLeader() && (context.now() > ELECTIONS_NANOS || !allOutliveElections())) {
            return 0;
        }
        unreachable = server.isLeader() ? server : null;
        long millis = strike(FaultKind.CRASH, server.address(), LONG_MILLIS);
        clients.forEach(SimClient::disconnect);
        return millis;
    }

    private boolean allOutliveElections() {
        return clients.stream().allMatch(client -> client.isClosed() || client.timeoutNanos() >= PATIENT_NANOS);
    }

    private long reset() {
        List<SimClient> idle = clients.stream().filter(SimClient::isIdle).toList();
        if (!idle.isEmpty()) {
            SimClient client = random.of(idle);
            context.print("!", "reset of client " + client.address());
            client.disconnect();
        }
        return 0;
    }

    /**
     * Returns the server that a client actually reaches when it dials the given one. While a crashed leader has no
     * successor, that is the crashed member, since the followers would only close the connection.
     */
    Host reached(Host wanted) {
        SimServer down = unreachable;
        if (down != null && !hasLeader()) {
            return down;
        }
        unreachable = null;
        return wanted;
    }

    private boolean hasLeader() {
        return servers.stream().anyMatch(SimServer::isLeader)
                && servers.stream().filter(SimServer::isServing).count() > servers.size() / 2;
    }
}
