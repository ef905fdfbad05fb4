package dev.baton.simulation.fault;

import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.net.Host;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.net.Traffic;
import dev.baton.simulation.process.SimServer;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Injects the faults of a schedule, and heals all of them at the end. */
public final class FaultInjector {
    private static final int NORMAL_RATE = 1_000;

    /** The number of ticks after which a halted process is restarted. */
    public static final int RESTART_TICKS = 3;

    /** The amount of a {@link FaultKind#CLIENT_RESET} that waits for a request. */
    static final int DURING_REQUEST = 2;

    private final SimContext context;
    private final Network network;
    private final List<SimServer> servers;
    private final List<SimClient> clients;
    private final long diskLatencyMax;
    private final long restartNanos;
    private final CompoundFaults compoundFaults;
    private Predicate<Fault> allowed = fault -> true;
    private Consumer<SimServer> deathListener = server -> {};

    /**
     * @param diskLatencyMaxNanos longest latency of a healthy disk
     * @param restartNanos delay before a halted process is restarted
     */
    public FaultInjector(
            SimContext context,
            Network network,
            List<SimServer> servers,
            List<SimClient> clients,
            long diskLatencyMaxNanos,
            long restartNanos) {
        this.context = context;
        this.network = network;
        this.servers = servers;
        this.clients = clients;
        this.diskLatencyMax = diskLatencyMaxNanos;
        this.restartNanos = restartNanos;
        this.compoundFaults = new CompoundFaults(context, network, servers, restartNanos / RESTART_TICKS);
    }

    /** Sets a condition that each scheduled fault must meet when it is due. Other faults are skipped. */
    public void allowOnly(Predicate<Fault> condition) {
        allowed = condition;
    }

    /** Sets an action that runs the given time after each silent death, unless all faults have healed by then. */
    public void afterSilentDeath(long nanos, Consumer<SimServer> action) {
        deathListener = server -> compoundFaults.unlessHealed(nanos, () -> action.accept(server));
    }

    /** Schedules all faults. */
    public void schedule(List<Fault> faults) {
        for (SimServer server : servers) {
            server.onHalt(() -> restartLater(server, restartNanos));
        }
        for (Fault fault : faults) {
            compoundFaults.unlessHealed(fault.atMillis() * SimContext.MILLI - context.now(), () -> {
                if (allowed.test(fault)) {
                    strike(fault);
                }
            });
        }
    }

    /** Heals all faults and restarts all stopped processes. */
    public void healAll() {
        network.healAll();
        for (SimServer server : servers) {
            server.wake();
            server.crashAfter(-1);
            server.onEpochs(ordered -> {});
            server.disk().repair(diskLatencyMax);
            server.runClockAt(NORMAL_RATE);
            restart(server);
        }
        for (SimClient client : clients) {
            client.wake();
            if (!client.isUp()) {
                client.start();
            }
        }
    }

    /** Injects a fault now. */
    public void strike(Fault fault) {
        context.print("!", fault);
        if (fault.kind().isOfClient()) {
            clients.stream()
                    .filter(c -> c.address() == fault.target())
                    .findFirst()
                    .ifPresent(c -> ofClient(fault, c));
            return;
        }
        boolean ofLeader = fault.target() == Fault.LEADER
                || fault.kind() == FaultKind.COUP
                || fault.kind() == FaultKind.MOVE_LEADER
                || fault.kind() == FaultKind.FALSE_STARTS;
        SimServer server = ofLeader ? leader() : memberOf(fault.target());
        if (server != null) {
            ofMember(fault, server);
        }
    }

    private @Nullable SimServer leader() {
        return servers.stream().filter(SimServer::isLeader).findFirst().orElse(null);
    }

    private @Nullable SimServer memberOf(int number) {
        return number < 1 || number > servers.size() ? null : servers.get(number - 1);
    }

    private void ofMember(Fault fault, SimServer server) {
        long nanos = fault.millis() * SimContext.MILLI;
        switch (fault.kind()) {
            case CRASH, CRASH_AT_STEP, CRASH_TWICE, POWER_LOSS, CRASH_ALL, CRASH_MAJORITY, ROLLING_RESTART ->
                crash(fault, server, nanos);
            case SILENT_DEATH -> {
                if (fault.amount() == 1) {
                    crash(server, nanos, true);
                }
                Predicate<Traffic> everything = traffic -> traffic.involves(server);
                network.block(everything);
                deathListener.accept(server);
                context.events().after(nanos, () -> network.unblock(everything));
            }
            case PAUSE -> {
                reached(server.isLeader() ? CoveragePoint.FAULT_PAUSE_LEADER : CoveragePoint.FAULT_PAUSE);
                server.pause(nanos);
            }
            case FREEZE -> {
                server.pause(nanos);
                cut(CoveragePoint.FAULT_FREEZE, nanos + restartNanos / 2, (a, b) -> a == server || b == server);
            }
            case CUT, CUT_ONE_WAY, ISOLATE, ISOLATE_IN, ISOLATE_OUT, SPLIT, RING, BRIDGE, FLAP ->
                partition(fault, server, nanos);
            case RESET -> {
                if (network.resetOne(server, fault.amount() == 1)) {
                    reached(fault.amount() == 1 ? CoveragePoint.FAULT_SILENT_RESET : CoveragePoint.FAULT_RESET);
                }
            }
            case VOTES_LOST -> {
                reached(CoveragePoint.FAULT_VOTES_LOST);
                weather(fault.amount() / 100.0, network.calmDelayMax(), nanos);
            }
            case SLOW_NETWORK -> {
                reached(CoveragePoint.FAULT_SLOW_NETWORK);
                weather(0, network.calmDelayMax() * fault.amount(), nanos);
            }
            case SLOW_LINK -> slowLink(fault, server, nanos);
            case CONGESTION -> {
                SimServer other = memberOf(fault.other());
                if (other != null) {
                    network.congest(server, other, nanos);
                }
            }
            case SLOW_DISK, DISK_STALL, DISK_FULL, WRITE_ERROR, SYNC_ERROR, PURGE -> disk(fault, server, nanos);
            case WALL_JUMP -> {
                reached(CoveragePoint.FAULT_WALL_JUMP);
                server.jumpWallClock(fault.amount() * 1_000L);
            }
            case CLOCK_SLOW, CLOCK_FAST -> drift(fault, server, nanos);
            case STALLED_OTHERS -> compoundFaults.stallOthers(server, nanos);
            case COUP -> {
                if (server.isLeader() && servers.size() > 2) {
                    compoundFaults.coup(server, nanos, fault.amount());
                }
            }
            case LAGGARD -> {
                if (servers.size() > 2) {
                    compoundFaults.laggard(server, nanos, diskLatencyMax * fault.amount() / 12);
                }
            }
            case DISK_REPLACED -> {
                if (servers.size() > 2) {
                    compoundFaults.replaceDisk(server, nanos, sourceOfDisk(fault, server));
                }
            }
            case MOVE_LEADER -> server.step(machine -> machine.moveLeader(fault.other()));
            case FALSE_STARTS -> {
                if (server.isLeader() && servers.size() > 2) {
                    compoundFaults.falseStarts(server, fault.amount());
                }
            }
            case CLIENT_CUT, CLIENT_CRASH, CLIENT_PAUSE, CLIENT_RESET, CLIENT_LATE, CLIENT_LONELY ->
                throw new IllegalArgumentException("this fault does not apply to a single member: " + fault);
        }
    }

    // ---- processes ----

    private void crash(Fault fault, SimServer server, long nanos) {
        switch (fault.kind()) {
            case CRASH -> crash(server, nanos, false);
            case POWER_LOSS -> crash(server, nanos, true);
            case CRASH_AT_STEP -> {
                server.crashAfter(fault.amount());
                context.events().after(nanos + restartNanos, () -> {
                    server.crashAfter(-1);
                    restart(server);
                });
            }
            case CRASH_TWICE -> {
                crash(server, nanos, false);
                context.events().after(nanos + fault.amount() * SimContext.MILLI, () -> crash(server, nanos, false));
            }
            case CRASH_ALL -> {
                reached(CoveragePoint.FAULT_CRASH_ALL);
                servers.forEach(each -> crash(each, nanos, fault.amount() == 1));
            }
            case CRASH_MAJORITY -> {
                reached(CoveragePoint.FAULT_CRASH_MAJORITY);
                crash(server, nanos, fault.amount() == 1);
                servers.stream()
                        .filter(SimServer::isUp)
                        .limit(servers.size() / 2)
                        .toList()
                        .forEach(each -> crash(each, nanos, fault.amount() == 1));
            }
            default -> {
                reached(CoveragePoint.FAULT_ROLLING_RESTART);
                for (SimServer each : servers) {
                    context.events().after(nanos * each.address(), () -> crash(each, nanos / 4, false));
                }
            }
        }
    }

    private void crash(SimServer server, long downNanos, boolean silently) {
        if (!server.isUp()) {
            return;
        }
        reached(
                silently
                        ? CoveragePoint.FAULT_POWER_LOSS
                        : server.isLeader() ? CoveragePoint.FAULT_CRASH_LEADER : CoveragePoint.FAULT_CRASH);
        if (silently) {
            server.losePower();
        } else {
            server.crash();
        }
        restartLater(server, downNanos);
    }

    private void restartLater(SimServer server, long nanos) {
        context.events().after(nanos, () -> restart(server));
    }

    private static void restart(SimServer server) {
        if (!server.isUp()) {
            server.start();
        }
    }

    private void drift(Fault fault, SimServer server, long nanos) {
        boolean slow = fault.kind() == FaultKind.CLOCK_SLOW;
        reached(slow ? CoveragePoint.FAULT_CLOCK_SLOW : CoveragePoint.FAULT_CLOCK_FAST);
        server.runClockAt(NORMAL_RATE + (slow ? -fault.amount() : fault.amount()));
        context.events().after(nanos, () -> server.runClockAt(NORMAL_RATE));
    }

    // ---- disks ----

    private @Nullable SimServer sourceOfDisk(Fault fault, SimServer target) {
        if (fault.amount() == 0) {
            return null;
        }
        SimServer other = memberOf(fault.other());
        return fault.amount() == 2 && other != null && target.canUseDiskOf(other) ? other : target;
    }

    private void disk(Fault fault, SimServer server, long nanos) {
        switch (fault.kind()) {
            case SLOW_DISK -> {
                reached(CoveragePoint.FAULT_SLOW_DISK);
                server.disk().slow(diskLatencyMax * fault.amount());
                context.events().after(nanos, () -> server.disk().slow(diskLatencyMax));
            }
            case DISK_STALL -> {
                reached(CoveragePoint.FAULT_DISK_STALL);
                server.disk().stallUntil(context.now() + nanos);
            }
            case DISK_FULL -> {
                reached(CoveragePoint.FAULT_DISK_FULL);
                server.disk().fill(true);
                context.events().after(nanos, () -> server.disk().fill(false));
            }
            case WRITE_ERROR -> {
                reached(CoveragePoint.FAULT_WRITE_ERROR);
                server.disk().failWrite();
            }
            case SYNC_ERROR -> {
                reached(CoveragePoint.FAULT_SYNC_ERROR);
                server.disk().failSync();
            }
            default -> compoundFaults.purge(server);
        }
    }

    // ---- the network ----

    private void partition(Fault fault, SimServer server, long nanos) {
        SimServer other = memberOf(fault.other());
        switch (fault.kind()) {
            case CUT ->
                cut(CoveragePoint.FAULT_CUT, nanos, (a, b) -> a == server && b == other || a == other && b == server);
            case CUT_ONE_WAY -> cut(CoveragePoint.FAULT_CUT_ONE_WAY, nanos, (a, b) -> a == server && b == other);
            case ISOLATE -> {
                if (server.isLeader()) {
                    reached(CoveragePoint.FAULT_ISOLATE_LEADER);
                }
                cut(CoveragePoint.FAULT_CUT, nanos, (a, b) -> a == server || b == server);
            }
            case ISOLATE_IN -> cut(CoveragePoint.FAULT_ISOLATE_IN, nanos, (a, b) -> b == server);
            case ISOLATE_OUT -> cut(CoveragePoint.FAULT_ISOLATE_OUT, nanos, (a, b) -> a == server);
            case SPLIT ->
                cut(CoveragePoint.FAULT_SPLIT, nanos, (a, b) -> side(a, fault.amount()) != side(b, fault.amount()));
            case RING -> cut(CoveragePoint.FAULT_RING, nanos, (a, b) -> !areNeighbors(a, b));
            case BRIDGE ->
                cut(
                        CoveragePoint.FAULT_BRIDGE,
                        nanos,
                        (a, b) -> a != server && b != server && a.address() % 2 != b.address() % 2);
            default -> {
                reached(CoveragePoint.FAULT_FLAP);
                for (int i = 0; i < fault.amount(); i++) {
                    compoundFaults.unlessHealed(
                            2 * nanos * i,
                            () -> cut(CoveragePoint.FAULT_FLAP, nanos, (a, b) -> a == server && b == other));
                }
            }
        }
    }

    private static int side(SimServer server, int mask) {
        return mask >> (server.address() - 1) & 1;
    }

    private boolean areNeighbors(SimServer a, SimServer b) {
        int distance = Math.abs(a.address() - b.address());
        return distance == 1 || distance == servers.size() - 1;
    }

    private void cut(CoveragePoint coveragePoint, long nanos, BiPredicate<SimServer, SimServer> which) {
        boolean any = false;
        for (SimServer a : servers) {
            for (SimServer b : servers) {
                if (a != b && which.test(a, b)) {
                    any = true;
                    cut(a, b, nanos);
                }
            }
        }
        if (any) {
            reached(coveragePoint);
        }
    }

    private void cut(Host from, Host to, long nanos) {
        int healing = network.healings();
        network.cut(from, to);
        context.events().after(nanos, () -> network.mend(from, to, healing));
    }

    private void weather(double loss, long delayMax, long nanos) {
        network.weather(loss, delayMax);
        context.events().after(nanos, () -> network.weather(0, network.calmDelayMax()));
    }

    private void slowLink(Fault fault, SimServer server, long nanos) {
        SimServer other = memberOf(fault.other());
        if (other == null || other == server) {
            return;
        }
        reached(CoveragePoint.FAULT_SLOW_LINK);
        network.slowLink(server, other, network.calmDelayMax() * fault.amount());
        if (fault.amount() % 2 == 1) {
            network.limitBandwidth(server, other, new Network.Bandwidth(250 * fault.amount(), restartNanos / 12));
        }
        context.events().after(nanos, () -> {
            network.slowLink(server, other, 0);
            network.limitBandwidth(server, other, null);
        });
    }

    // ---- clients ----

    private void ofClient(Fault fault, SimClient client) {
        long nanos = fault.millis() * SimContext.MILLI;
        switch (fault.kind()) {
            case CLIENT_CUT -> {
                SimServer server = memberOf(fault.other());
                if (server != null) {
                    reached(CoveragePoint.FAULT_CLIENT_CUT);
                    cutClient(fault, client, server, nanos);
                }
            }
            case CLIENT_CRASH -> {
                if (client.isUp()) {
                    reached(CoveragePoint.FAULT_CLIENT_CRASH);
                    client.crash(fault.amount() == 1);
                    context.events().after(nanos, () -> {
                        if (!client.isUp()) {
                            client.start();
                        }
                    });
                }
            }
            case CLIENT_LONELY -> {
                SimServer leader = leader();
                if (leader != null && client.isUp() && servers.size() > 2) {
                    compoundFaults.lonely(client, leader, nanos, fault.amount());
                }
            }
            case CLIENT_LATE -> {
                SimServer leader = leader();
                if (leader != null && client.isConnected()) {
                    compoundFaults.late(client, leader);
                }
            }
            case CLIENT_PAUSE -> {
                reached(CoveragePoint.FAULT_CLIENT_PAUSE);
                client.pause(nanos);
            }
            default -> {
                if (fault.amount() == DURING_REQUEST) {
                    resetDuringRequest(client, context.now() + nanos);
                } else if (network.resetOne(client, fault.amount() == 1)) {
                    reached(CoveragePoint.FAULT_CLIENT_RESET);
                }
            }
        }
    }

    private void resetDuringRequest(SimClient client, long untilNanos) {
        // Look about once per write, so that the fault also meets the later requests of a call.
        if (client.awaitsReply()) {
            if (network.resetOne(client, false)) {
                reached(CoveragePoint.FAULT_CLIENT_RESET);
            }
        } else if (context.now() < untilNanos) {
            compoundFaults.unlessHealed(
                    4 * network.calmDelayMax() + diskLatencyMax, () -> resetDuringRequest(client, untilNanos));
        }
    }

    private void cutClient(Fault fault, SimClient client, SimServer server, long nanos) {
        if (fault.amount() != 1) {
            cut(client, server, nanos);
        }
        if (fault.amount() != 2) {
            cut(server, client, nanos);
        }
    }

    private void reached(CoveragePoint coveragePoint) {
        context.reached(coveragePoint);
    }
}
