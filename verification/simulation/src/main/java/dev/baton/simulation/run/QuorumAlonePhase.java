package dev.baton.simulation.run;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.stats.EnsembleStats;
import dev.baton.server.stats.MemberStatus;
import dev.baton.server.zab.Wait;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.client.WriteProbe;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.fault.FaultInjector;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.net.Traffic;
import dev.baton.simulation.operator.MemberPlan;
import dev.baton.simulation.operator.Operator;
import dev.baton.simulation.process.SimCluster;
import dev.baton.simulation.process.SimServer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a quorum makes progress without the other members (rule I20). In the middle of the faults, this class
 * chooses a <i>core</i> of members that is a quorum of every list in force, and heals it. The other members never
 * recover, so they cannot end a stall. Some of them stay partly reachable, and must not cause one either.
 */
final class QuorumAlonePhase {
    /** What happens to a member outside the core. */
    private enum Fate {
        KILLED,
        POWERED_OFF,
        PAUSED,
        ISOLATED,
        CANNOT_SEND,
        CANNOT_RECEIVE,
        ALL_PORTS_BLOCKED,
        QUORUM_LINK_FAILING,
        ELECTION_LINK_FAILING,
        /** Its connections keep working, and it can open new ones, but nobody can connect to it. */
        NO_NEW_INBOUND,
        NO_NEW_OUTBOUND,
        /** Each combination of peer, port and direction may be blocked. */
        SOME_PORTS_BLOCKED;

        boolean isPartlyReachable() {
            return compareTo(ALL_PORTS_BLOCKED) > 0;
        }
    }

    /** Less than rule I20 allows, because the waits that need the longest patience are counted separately. */
    private static final int OUTAGE_TICKS_MAX = 4 * SimOptions.SYNC_LIMIT;

    /**
     * How far the patience with an election's winner may have grown after the earlier faults. Each partly reachable member
     * can win and cost this much, and so can a member that fails during its handshake with the core.
     */
    private static final long JOIN_NANOS_MAX = 30 * SimContext.SECOND;

    /** The number of ticks after which every fault has ended, and every crash that it has scheduled is over. */
    private static final int AFTERMATH_TICKS = 60;

    private static final long FOREVER_NANOS = 86_400 * SimContext.SECOND;

    private final SimOptions options;
    private final SimCluster cluster;
    private final SimContext context;
    private final HistoryChecker history;
    private final List<SimServer> servers;
    private final FaultInjector injector;
    private final @Nullable Operator operator;
    private final SeededRandom random;
    private final Map<Integer, Fate> fates = new TreeMap<>();

    QuorumAlonePhase(
            SimOptions options,
            SimCluster cluster,
            List<SimServer> servers,
            FaultInjector injector,
            @Nullable Operator operator) {
        this.options = options;
        this.cluster = cluster;
        this.context = cluster.context();
        this.history = cluster.historyChecker();
        this.servers = servers;
        this.injector = injector;
        this.operator = operator;
        this.random = context.chance("quorum alone");
    }

    /** Runs an ensemble whose members, clients and faults have been scheduled. */
    void run() {
        runToCriticalMoment();
        awaitPossibleCore();
        List<SimServer> core = chooseCore();
        healOnly(core);
        if (awaitWrite(core, SimOptions.CLIENT_BASE + options.clients())
                && cluster.network().hasBlocks()) {
            // A blocked port may do no harm until the next election, so force one.
            long pauseNanos = (SimOptions.SYNC_LIMIT + 1) * options.tickNanos();
            context.print("!", "pauses the leader");
            servers.stream().filter(SimServer::isLeader).forEach(leader -> leader.pause(pauseNanos));
            runFor(pauseNanos);
            // The address in between belongs to the operator's client.
            awaitWrite(core, SimOptions.CLIENT_BASE + options.clients() + 2);
        }
    }

    /** Stops at a random event. Elections, transfers and membership changes are short, so most runs aim for one. */
    private void runToCriticalMoment() {
        long end = options.safetyTicks() * options.tickNanos();
        if (operator != null && random.oneIn(2)) {
            // A new member is ahead only for an instant, so stop at one of the first.
            runUntil(
                    end,
                    8,
                    () -> operator.isDone() || !quorumWithNewMemberAhead().isEmpty());
            return;
        }
        runFor(random.nanos(end));
        if (!random.oneIn(4)) {
            Predicate<SimServer> busy = random.oneIn(2) ? SimServer::isPretender : SimServer::isSynchronizing;
            runUntil(end, 4 << random.nextInt(6), () -> servers.stream().anyMatch(busy));
        }
    }

    /** Runs for a random number of events after which the condition holds, or until the given time. */
    private void runUntil(long end, int eventsMax, BooleanSupplier condition) {
        int events = random.between(1, eventsMax);
        while (events > 0 && context.events().step(end)) {
            events -= condition.getAsBoolean() ? 1 : 0;
        }
    }

    /** Returns a quorum that needs a new member that is ahead of all its old voters, or an empty list if none exists. */
    private List<SimServer> quorumWithNewMemberAhead() {
        List<SimServer> members = new ArrayList<>(inService());
        members.removeIf(server -> history.quorum().isVoter(server.address()));
        long ahead =
                members.stream().mapToLong(QuorumAlonePhase::lastZxid).max().orElse(0);
        List<SimServer> behind = inService().stream()
                .filter(server -> !members.contains(server) && lastZxid(server) < ahead)
                .toList();
        members.addAll(behind);
        boolean found = isQuorum(history.quorum(), behind) && !isQuorum(behind) && isQuorum(members);
        return found ? members : List.of();
    }

    private static long lastZxid(SimServer server) {
        return server.stored().ordered().lastZxid();
    }

    /** Lets the operator continue while even all members together are no quorum, or only one of them has the data. */
    private void awaitPossibleCore() {
        long deadline = (options.safetyTicks() + AFTERMATH_TICKS + Simulation.LEADER_TICKS_MAX) * options.tickNanos();
        while (operator != null && (operator.isFragile() || !isQuorum(inService()))) {
            ViolationError.unless(context.now() < deadline, "I15", "the membership change is stuck: %s", servers);
            runFor(options.tickNanos() / 4);
        }
    }

    private List<SimServer> inService() {
        return servers.stream().filter(SimServer::isInService).toList();
    }

    /** Draws the core. It is usually minimal, so that every member is needed, and usually lacks the leader. */
    private List<SimServer> chooseCore() {
        List<SimServer> order = new ArrayList<>();
        inService().forEach(server -> order.add(random.nextInt(order.size() + 1), server));
        if (!random.oneIn(4)) {
            order.sort(Comparator.comparing(server -> !server.isLeader() && !server.isPretender()));
        }
        List<SimServer> core = quorumWithNewMemberAhead();
        if (core.isEmpty()) {
            core = inService();
        }
        for (SimServer server : order) {
            List<SimServer> rest =
                    core.stream().filter(other -> other != server).toList();
            if (isQuorum(rest) && !random.oneIn(8)) {
                core = rest;
            }
        }
        return core;
    }

    /**
     * Returns whether these members are a quorum of the lists in force: the last one that they know to be committed, all
     * later ones, and those that the operator has requested or written to their files.
     */
    private boolean isQuorum(List<SimServer> members) {
        long known = members.stream()
                .mapToLong(member -> member.stored().activeListVersion())
                .max()
                .orElse(0);
        List<EnsembleConfig> lists = new ArrayList<>(history.listsFrom(known));
        MemberPlan plan = options.changes();
        if (plan != null && plan.way() == MemberPlan.Way.FILES) {
            members.stream().map(SimServer::listInFile).filter(Objects::nonNull).forEach(lists::add);
        }
        List<QuorumVerifier> quorums = new ArrayList<>(List.of(history.quorum()));
        lists.forEach(list -> quorums.add(QuorumVerifier.of(list)));
        Stream.ofNullable(operator == null ? null : operator.requested()).forEach(quorums::add);
        return quorums.stream().allMatch(quorum -> isQuorum(quorum, members));
    }

    private boolean isQuorum(QuorumVerifier quorum, List<SimServer> members) {
        return quorum.isQuorum(id -> members.contains(cluster.member(id)));
    }

    private void healOnly(List<SimServer> core) {
        if (operator != null) {
            operator.giveUp();
        }
        List<SimServer> others =
                inService().stream().filter(server -> !core.contains(server)).toList();
        injector.healAll();
        Network network = cluster.network();
        // No time passes, so the others cannot make use of the healing.
        for (SimServer server : others) {
            Fate fate = random.of(List.of(Fate.values()));
            fates.put(server.address(), fate);
            switch (fate) {
                case KILLED -> server.crash();
                case POWERED_OFF -> server.losePower();
                case PAUSED -> server.pause(FOREVER_NANOS);
                case ISOLATED, CANNOT_SEND, CANNOT_RECEIVE -> cutOff(server, fate);
                case ALL_PORTS_BLOCKED -> network.block(traffic -> traffic.involves(server));
                case QUORUM_LINK_FAILING -> blockPort(server, Network.QUORUM_PORT);
                case ELECTION_LINK_FAILING -> blockPort(server, Network.ELECTION_PORT);
                case NO_NEW_INBOUND -> network.block(traffic -> traffic.connecting() && traffic.listener() == server);
                case NO_NEW_OUTBOUND -> network.block(traffic -> traffic.connecting() && traffic.dialer() == server);
                case SOME_PORTS_BLOCKED ->
                    servers.stream().filter(other -> other != server).forEach(other -> {
                        blockSomePorts(server, other);
                        blockSomePorts(other, server);
                    });
            }
            if (!server.isUp()) {
                // An earlier fault may have scheduled a restart.
                server.configure(null);
            }
        }
        context.print("!", "heals all members but " + fates);
    }

    private void cutOff(SimServer server, Fate fate) {
        for (SimServer other : servers) {
            if (fate != Fate.CANNOT_RECEIVE) {
                cluster.network().cut(server, other);
            }
            if (fate != Fate.CANNOT_SEND) {
                cluster.network().cut(other, server);
            }
        }
    }

    private void blockPort(SimServer server, int port) {
        cluster.network().block(traffic -> traffic.listener() == server && traffic.port() == port);
    }

    private void blockSomePorts(SimServer dialer, SimServer listener) {
        for (int port : List.of(Network.QUORUM_PORT, Network.ELECTION_PORT)) {
            if (random.oneIn(2)) {
                boolean reply = random.oneIn(2);
                boolean onlyNew = random.oneIn(2);
                context.print(
                        "!",
                        "blocks %s of %s connections from m%s to m%s:%s"
                                .formatted(
                                        reply ? "replies" : "requests",
                                        onlyNew ? "new" : "all",
                                        dialer.address(),
                                        listener.address(),
                                        port));
                cluster.network().block(new Traffic(dialer, listener, port, reply, /* connecting= */ true)::equals);
                if (!onlyNew) {
                    cluster.network()
                            .block(new Traffic(dialer, listener, port, reply, /* connecting= */ false)::equals);
                }
            }
        }
    }

    /** Waits until a new client has written through the core. Returns false if the core rightly refuses to serve. */
    private boolean awaitWrite(List<SimServer> core, int clientAddress) {
        List<Integer> addresses = core.stream().map(SimServer::address).toList();
        WriteProbe[] probe = new WriteProbe[1];
        new SimClient(
                        context,
                        cluster.network(),
                        host -> cluster.member(SimClient.server(host)),
                        clientAddress,
                        own -> options.session(random, addresses),
                        own -> probe[0] = new WriteProbe(own, options.tickNanos() / 2),
                        options.tickNanos() * 30,
                        options.tickNanos())
                .start();
        long outageNanosMax = OUTAGE_TICKS_MAX * options.tickNanos()
                + JOIN_NANOS_MAX
                        * fates.values().stream()
                                .filter(Fate::isPartlyReachable)
                                .count();
        long healedAt = context.now();
        long since = healedAt;
        while (probe[0].succeededAt() < 0) {
            if (context.now() - since > outageNanosMax) {
                ViolationError.unless(
                        waitsToProtectData(core),
                        "I20",
                        "members %s committed no write for %s ms without %s: %s",
                        addresses,
                        (context.now() - since) / SimContext.MILLI,
                        fates,
                        servers);
                return false;
            }
            int crashes = crashes(core);
            runFor(options.tickNanos() / 4);
            // Some faults, such as a rolling restart, crash a member long after they began. The core is healthy only
            // after the last of these.
            if (crashes(core) > crashes && context.now() - healedAt < AFTERMATH_TICKS * options.tickNanos()) {
                core.stream().filter(member -> !member.isUp()).forEach(SimServer::start);
                since = context.now();
            } else if (context.now() - healedAt <= JOIN_NANOS_MAX
                    && core.stream().anyMatch(this::isInHandshakeWithFailed)) {
                since += options.tickNanos() / 4;
            }
        }
        return true;
    }

    /** Returns whether a member is joining a winner that has failed, or has won and is synchronizing a failed voter. */
    private boolean isInHandshakeWithFailed(SimServer member) {
        if (!member.isUp() || member.isServing()) {
            return false;
        }
        EnsembleStats stats = member.stats();
        boolean synchronizes = stats.leader() == member.address() && stats.phase() == ZabPhase.SYNCHRONIZATION;
        return (synchronizes ? awaitedBy(member) : Stream.of(stats.leader()))
                .map(peer -> fates.get(peer.intValue()))
                .anyMatch(fate -> fate != null && !fate.isPartlyReachable());
    }

    private static int crashes(List<SimServer> members) {
        return members.stream().mapToInt(SimServer::incarnation).sum();
    }

    /**
     * Returns whether the disks show that the core may lack data, and one of its members tells the operator that it is
     * waiting for a member outside.
     */
    private boolean waitsToProtectData(List<SimServer> core) {
        boolean empty = core.stream().allMatch(member -> member.stored().durableCurrentEpoch() == 0);
        List<SimServer> intact =
                core.stream().filter(member -> !hasLostData(member)).toList();
        return (empty || !isQuorum(intact))
                && core.stream()
                        .filter(SimServer::isUp)
                        .flatMap(QuorumAlonePhase::awaitedBy)
                        .anyMatch(id -> !core.contains(cluster.member(id)));
    }

    /** Returns the members that a status names as awaited, or as elected but with a blocked quorum port. */
    private static Stream<Long> awaitedBy(SimServer member) {
        Wait wait = member.stats().waiting();
        return Stream.concat(
                wait == null ? Stream.empty() : wait.members().stream(),
                member.view().members().stream()
                        .filter(other -> String.valueOf(other.problem()).contains("quorum port"))
                        .map(MemberStatus::id));
    }

    private boolean hasLostData(SimServer member) {
        return member.stored().isReplaced()
                && servers.stream()
                        .map(other -> other.stored().ensemble().reported())
                        .map(marks -> marks.getOrDefault((long) member.address(), HistoryEnd.NONE))
                        .anyMatch(mark -> mark.compareTo(member.stored().durableEnd()) > 0);
    }

    private void runFor(long nanos) {
        long until = context.now() + nanos;
        boolean more = true;
        while (more) {
            more = context.events().step(until);
        }
    }
}
