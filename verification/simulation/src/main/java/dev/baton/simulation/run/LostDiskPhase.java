package dev.baton.simulation.run;

import dev.baton.client.event.ConnectionState;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.session.SessionPasswords;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.zab.Severity;
import dev.baton.server.zab.TransitionReason;
import dev.baton.server.zab.Wait;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.election.PeerState;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.client.WriteProbe;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.disk.ChainedLog;
import dev.baton.simulation.disk.DiskCopy;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.operator.MemberPlan;
import dev.baton.simulation.process.SimCluster;
import dev.baton.simulation.process.SimServer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Replaces any number of disks at the same time, by empty ones, old images, or copies from other members. An operator
 * then does what the members ask for, and nothing else.
 *
 * <ul>
 *   <li>If a member that has kept its disk is among the first to run, the loss is <em>noticed</em>. Then no acknowledged
 *       write that any disk still has may be lost. If some are on no disk, the leader must warn.
 *   <li>Otherwise the first members may serve old data. A member that returns with more must not lose it silently.
 *   <li>In both cases, all members must serve in the end, and the ensemble must then survive the loss of each one.
 * </ul>
 *
 * <p>These faults can break the rules of the other phases by design, so the phase has its own ensemble.
 */
final class LostDiskPhase implements SimCluster {
    /**
     * The ways to lose disks. {@link #ANY} can also produce a wiped or restored quorum, but too rarely to find bugs
     * there, so those cases have their own constants.
     */
    private enum Loss {
        /** Any members get an empty disk, an old image, or an old copy of another member's disk. */
        ANY,
        /** A quorum starts with empty disks, some time before a member that has kept its disk. */
        WIPED_QUORUM,
        /** A quorum starts from copies that are two epochs old, alone or just before a member that has kept its disk. */
        RESTORED_QUORUM,
        /** All members get empty disks, one after the other. */
        ROLLING_UPDATE
    }

    /** The documented time after which the other members notice that a disk lacks a write. */
    private static final long NOTICED_AFTER_NANOS = 10 * SimContext.SECOND;

    /** The documented maximum time that a new ensemble waits for a missing member. */
    private static final long EMPTY_WAIT_NANOS = 30 * SimContext.SECOND;

    /** The documented maximum time that a member waits after startup for voters it has not heard from. */
    private static final long START_WAIT_NANOS_MAX = 2 * SimContext.SECOND;

    /** A common initLimit for large snapshots. No deliberate wait may depend on it. */
    private static final int HUGE_INIT_LIMIT = 30_000;

    /** The number of ticks after which the others are certain to have heard from a member that has started. */
    private static final int HEARD_TICKS = 3;

    private static final Pattern START = Pattern.compile("Start members? (\\d+(?:, \\d+)*)");
    private static final List<String> LOSS_WARNINGS =
            List.of("may lack acknowledged", "stays out", "history replaces", "new ensemble without data");

    private final SimContext context;
    private final SimOptions options;
    private final SeededRandom random;
    private final Network network;
    private final EnsembleConfig ensemble;
    private final QuorumVerifier quorum;
    private final HistoryChecker history;
    private final int initLimit;
    private final Loss loss;
    private final List<SimServer> servers = new ArrayList<>();
    private final long[] startedAt;

    /** The members that stay down until the operator starts them, by which time they have lost their disks. */
    private final List<SimServer> gone = new ArrayList<>();

    private final List<SimServer> forced = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    /**
     * The latest history that survives on any disk, which every new leader must have, or null if there is no such
     * requirement.
     */
    private @Nullable ChainedLog required;

    private boolean unnoticed;

    /** Whether all acknowledged writes may still be on some disk. */
    private boolean writesRemain;

    private int clientCount;

    LostDiskPhase(SimContext context, SimOptions options) {
        this.context = context;
        this.options = options;
        random = context.chance("lost disks");
        network = new Network(context, options.networkDelayMax());
        int members = random.of(List.of(2, 3, 3, 3, 4, 5, 5));
        initLimit = random.oneIn(3) ? HUGE_INIT_LIMIT : 10;
        loss = random.oneIn(3) ? Loss.ANY : random.of(List.of(Loss.values()));
        ensemble = MemberPlan.ensembleConfig(members, 0);
        quorum = QuorumVerifier.of(ensemble);
        history = new HistoryChecker(context, quorum, id -> member(id).stored());
        startedAt = new long[members + 1];
        for (int id = 1; id <= members; id++) {
            SimServer server = new SimServer(this, config(id, false), id, options.diskLatencyMax());
            server.listen(new Log(server));
            servers.add(server);
        }
    }

    /** Returns the settings for one start, with a fresh seed each time, as in a real process. */
    private ServerConfig config(int id, boolean forceMembers) {
        ServerConfig model = options.nodes().get(0);
        ZabConfig zab = ZabConfig.of(id, ensemble, options.tickNanos(), initLimit, 5)
                .withElection(Objects.requireNonNull(model.ensemble()).election());
        ZabConfig.Reconfiguration byForce =
                new ZabConfig.Reconfiguration(null, ZabConfig.Reconfiguration.Source.FILES_FORCED);
        return ServerConfig.standalone(SessionPasswords.apacheCompatible())
                .withSeed(random.nextLong())
                .withEnsemble(forceMembers ? zab.withReconfiguration(byForce) : zab);
    }

    void run() {
        // Start the new ensemble with a random quorum, which may include all members.
        someQuorum().forEach(this::start);
        await("I15", "a new ensemble", EMPTY_WAIT_NANOS, this::runningMembersServe);
        servers.forEach(this::start);
        // A restore from old disk images can be detected only if the epoch that the other members have recorded for the
        // restored members is later than the epoch in the images.
        boolean restores = loss == Loss.RESTORED_QUORUM;
        writeInNewEpochs(restores ? 0 : random.nextInt(2));
        List<DiskCopy> images = servers.stream().map(LostDiskPhase::imageOf).toList();
        writeInNewEpochs(restores ? 2 : random.nextInt(loss == Loss.ANY ? 3 : 1));
        runFor(NOTICED_AFTER_NANOS);
        for (SimServer server : servers) {
            ViolationError.unless(
                    history.survives(server.address(), images.get(server.address() - 1)),
                    "LOSS",
                    "after ten seconds, some members have not recorded that member %s has advanced beyond "
                            + "its disk image",
                    server.address());
        }
        if (random.oneIn(2)) {
            // Crash the members outside a random quorum, so that they miss the last write.
            List<SimServer> staying = someQuorum();
            those(server -> !staying.contains(server)).forEach(SimServer::crash);
            write();
        }
        long acknowledged = history.lastZxid();
        long chain = leader().stored().ordered().chainAt(acknowledged);
        // Forget the warnings from the first start, so that they cannot pass as the warning for a later data loss.
        problems.clear();

        boolean mayBeKnown = true;
        if (loss == Loss.ROLLING_UPDATE) {
            replaceDisksInTurn(acknowledged);
        } else {
            mayBeKnown = replaceDisksAtOnce(images, acknowledged, chain);
        }
        operate();
        boolean warned =
                problems.stream().anyMatch(text -> LOSS_WARNINGS.stream().anyMatch(text::contains));
        ViolationError.unless(
                warned || !mayBeKnown || writesRemain && has(leader().stored().ordered(), acknowledged, chain),
                "LOSS",
                "the writes up to zxid %x were lost without a warning: %s",
                acknowledged,
                servers);
        surviveEachLoss();
        servers.forEach(SimServer::crash);
    }

    // ---- faults ----

    /** Replaces some disks, and starts a quorum. Returns whether any member that can return has kept its disk. */
    private boolean replaceDisksAtOnce(List<DiskCopy> images, long acknowledged, long chain) {
        List<SimServer> first = someQuorum();
        List<SimServer> victims = loss == Loss.ANY ? someMembers() : List.copyOf(first);
        boolean witnessed = loss == Loss.WIPED_QUORUM
                || loss == Loss.RESTORED_QUORUM && context.chance("witness").oneIn(2);
        if (witnessed) {
            shuffled().stream()
                    .filter(server -> !victims.contains(server))
                    .limit(1)
                    .forEach(first::add);
        }
        boolean allStop = loss != Loss.ANY || random.oneIn(2);
        for (SimServer server : servers) {
            if (allStop || victims.contains(server) || !first.contains(server)) {
                stop(server);
            }
            if (victims.contains(server)) {
                server.replaceDisk(otherDisk(server, images));
            }
            if (!first.contains(server) && loss != Loss.RESTORED_QUORUM && random.oneIn(3)) {
                gone.add(server);
            }
        }
        context.print("!", "replaces the disks of " + numbers(victims) + ", and starts " + numbers(first));
        unnoticed = victims.containsAll(first);
        required = unnoticed ? null : latestRemaining();
        writesRemain = latestRemaining().chainAt(acknowledged) == chain;
        if (unnoticed || !writesRemain) {
            history.stop();
        }
        context.reached(
                unnoticed
                        ? CoveragePoint.DISKS_LOST_UNNOTICED
                        : writesRemain
                                ? CoveragePoint.DISKS_LOST_WITHOUT_WRITES
                                : CoveragePoint.DISKS_LOST_WITH_WRITES);
        boolean mayBeKnown = servers.stream().anyMatch(server -> !victims.contains(server) && !gone.contains(server));
        // Start the members with replaced disks first. Start those with intact disks while the first group is still
        // waiting for missing voters, which it does for much longer if all of its members are empty.
        first.stream().filter(victims::contains).forEach(this::start);
        long waitNanos = loss == Loss.WIPED_QUORUM
                ? Math.min(initLimit * options.tickNanos(), EMPTY_WAIT_NANOS)
                : Math.min(options.tickNanos(), START_WAIT_NANOS_MAX);
        runFor(waitNanos / 3);
        first.forEach(this::start);
        return mayBeKnown;
    }

    /**
     * Gives every member an empty disk. The last member with data runs alongside some of the emptied ones for a while:
     * either until they have copied its data, which must then survive, or only until they know that they have lost
     * their own data.
     */
    private void replaceDisksInTurn(long acknowledged) {
        context.reached(CoveragePoint.DISKS_LOST_IN_ROLLING_UPDATE);
        SimServer last = random.of(those(SimServer::isUp));
        List<SimServer> others = shuffled();
        others.remove(last);
        for (SimServer server : others) {
            stop(server);
            server.replaceDisk(DiskCopy.empty());
        }
        // Keep one member down where possible, so that the running ones cannot elect a leader.
        List<SimServer> early = others.subList(0, random.between(1, Math.max(1, others.size() - 1)));
        context.print("!", "starts " + numbers(early) + " with empty disks next to member " + last.address());
        early.forEach(this::start);
        if (random.oneIn(2)) {
            required = imageOf(last).log();
            await(
                    "LOSS",
                    "a member to copy the latest data",
                    () -> early.stream().anyMatch(server -> server.stored().durableZxid() >= acknowledged));
        } else {
            history.stop();
            await(
                    "LOSS",
                    "the data loss to be reported",
                    () -> problems.stream().anyMatch(text -> text.startsWith("this member has returned with less")));
        }
        stop(last);
        last.replaceDisk(DiskCopy.empty());
        writesRemain = true;
        servers.forEach(this::start);
    }

    private void stop(SimServer server) {
        if (random.oneIn(2)) {
            server.crash();
        } else {
            server.losePower();
        }
    }

    private List<SimServer> someMembers() {
        SimServer certain = random.of(servers);
        int quarters = random.between(1, 3);
        return those(server -> server == certain || random.nextInt(4) < quarters);
    }

    private DiskCopy otherDisk(SimServer victim, List<DiskCopy> images) {
        if (loss == Loss.WIPED_QUORUM || loss == Loss.ANY && random.oneIn(3)) {
            return DiskCopy.empty();
        }
        SimServer source = random.oneIn(2) ? victim : random.of(those(victim::canUseDiskOf));
        return images.get(source.address() - 1);
    }

    private static DiskCopy imageOf(SimServer server) {
        return server.stored().copy(server.disk());
    }

    private ChainedLog latestRemaining() {
        return those(server -> !gone.contains(server)).stream()
                .map(LostDiskPhase::imageOf)
                .max(Comparator.comparing(DiskCopy::end))
                .orElseThrow()
                .log();
    }

    private static boolean has(ChainedLog log, long zxid, long chain) {
        return log.baseZxid() > zxid || log.chainAt(zxid) == chain;
    }

    /** Returns a random quorum, often a minimal one. */
    private List<SimServer> someQuorum() {
        List<SimServer> chosen = new ArrayList<>();
        for (SimServer server : shuffled()) {
            if (!isQuorum(chosen) || random.oneIn(4)) {
                chosen.add(server);
            }
        }
        return chosen;
    }

    // ---- the operator ----

    /**
     * Acts as an operator who follows the advice in the members' status until all of them are serving. The operator
     * does not start a stopped member without a reason.
     */
    private void operate() {
        long until = context.now() + EMPTY_WAIT_NANOS + 3 * Simulation.LEADER_TICKS_MAX * options.tickNanos();
        boolean written = false;
        while (!those(SimServer::isUp).equals(servers) || !runningMembersServe() || !forced.isEmpty()) {
            ViolationError.unless(
                    context.now() < until,
                    "I15",
                    "the members are not serving, and logged no advice for the operator: %s",
                    servers);
            runFor(random.between(1, 2 * HEARD_TICKS) * options.tickNanos());
            if (!runningMembersServe()) {
                for (SimServer server : those(SimServer::isUp)) {
                    if (followAdvice(server)) {
                        break;
                    }
                }
            } else if (!written && mayWriteEarly() && random.oneIn(2)) {
                written = true;
                write();
            } else if (!those(SimServer::isUp).equals(servers)) {
                servers.forEach(this::startAgain);
            } else if (!forced.isEmpty()) {
                restart(forced.remove(0));
            }
        }
    }

    /** Returns whether the running members can write without using a zxid that a stopped member has used before. */
    private boolean mayWriteEarly() {
        long epoch = leader().stats().epoch();
        return those(server -> !server.isUp()).stream()
                .allMatch(server -> server.stored().durableCurrentEpoch() < epoch);
    }

    /** Follows the advice in a member's status. Returns whether there was any. */
    private boolean followAdvice(SimServer server) {
        Wait wait = server.stats().waiting();
        if (wait == null) {
            return false;
        }
        if (wait.text().contains("stop this member, move its version-2 directory away")) {
            context.reached(CoveragePoint.OPERATOR_CLEARED_MEMBER);
            server.crash();
            server.replaceDisk(DiskCopy.empty());
            start(server);
            return true;
        }
        List<SimServer> down = toStart(wait.text());
        down.removeIf(SimServer::isUp);
        if (down.isEmpty()) {
            return false;
        }
        if (!gone.containsAll(down)) {
            context.reached(CoveragePoint.OPERATOR_STARTED_MEMBER);
            down.stream().filter(member -> !gone.contains(member)).forEach(this::start);
        } else if (wait.text().contains("forceMembers=true") && random.oneIn(2)) {
            context.reached(CoveragePoint.OPERATOR_FORCED_MEMBERS);
            forced.addAll(those(SimServer::isUp));
            forced.forEach(SimServer::crash);
            forced.forEach(this::start);
        } else {
            down.forEach(this::startAgain);
        }
        return true;
    }

    private List<SimServer> toStart(String advice) {
        Matcher named = START.matcher(advice);
        List<SimServer> members = new ArrayList<>();
        if (named.find()) {
            Arrays.stream(named.group(1).split(", ", -1)).forEach(id -> members.add(member(Long.parseLong(id))));
        }
        return members;
    }

    /** Starts a member that is down, with a new disk if it has lost its own. */
    private void startAgain(SimServer server) {
        if (gone.remove(server)) {
            server.replaceDisk(DiskCopy.empty());
        }
        start(server);
    }

    private void start(SimServer server) {
        if (!server.isUp()) {
            server.configure(config(server.address(), forced.contains(server)));
            startedAt[server.address()] = context.now();
            server.start();
        }
    }

    private void restart(SimServer server) {
        server.crash();
        start(server);
    }

    // ---- checks ----

    /** Checks that the ensemble keeps serving and accepts a write with any one member down (rule I19). */
    private void surviveEachLoss() {
        write();
        for (SimServer victim : shuffled()) {
            if (isQuorum(those(server -> server != victim))) {
                victim.crash();
                await("I19", "a leader to be elected without member " + victim.address(), this::runningMembersServe);
                write();
                start(victim);
                await("I15", "equal members", this::runningMembersAreEqual);
            }
        }
    }

    /** Checks what a member reports. */
    private final class Log implements ServerEvents {
        private final SimServer server;

        Log(SimServer server) {
            this.server = server;
        }

        @Override
        public void roleChanged(PeerState role, ZabPhase phase, long leader, long epoch, TransitionReason reason) {
            if (role == PeerState.LEADING && phase == ZabPhase.BROADCAST && required != null) {
                ViolationError.unless(
                        has(server.stored().ordered(), required.lastZxid(), required.lastChain()),
                        "LOSS",
                        "member %s leads without the latest surviving history, which ends at zxid %x",
                        server.address(),
                        required.lastZxid());
            }
        }

        @Override
        public void ensembleProblem(Severity severity, String text) {
            if (severity != Severity.INFO) {
                problems.add(text);
            }
            for (SimServer named : toStart(text)) {
                long runningNanos = context.now() - startedAt[named.address()];
                ViolationError.unless(
                        !named.isUp() || runningNanos < HEARD_TICKS * options.tickNanos(),
                        "ADVICE",
                        "member %s is running, but member %s reports: %s",
                        named.address(),
                        server.address(),
                        text);
            }
        }
    }

    // ---- the ensemble ----

    /** Restarts all members the given number of times, and then writes. */
    private void writeInNewEpochs(int restarts) {
        for (int i = 0; i < restarts; i++) {
            write();
            servers.forEach(SimServer::crash);
            servers.forEach(this::start);
        }
        write();
    }

    /** Writes through a new session, and returns when the ensemble is quiet again. */
    private void write() {
        await("I15", "all members to follow one leader", this::runningMembersServe);
        List<Integer> addresses = numbers(those(SimServer::isUp));
        WriteProbe[] probe = new WriteProbe[1];
        SimClient client = new SimClient(
                context,
                network,
                host -> member(SimClient.server(host)),
                SimOptions.CLIENT_BASE + clientCount++,
                own -> options.session(random, addresses),
                own -> probe[0] = new WriteProbe(own, options.tickNanos() / 2),
                options.tickNanos() * 30,
                SimClient.NEVER);
        client.start();
        await("I15", "a write", () -> probe[0].succeededAt() >= 0);
        client.leave();
        await(
                "I15",
                "a quiet ensemble",
                () -> client.state() == ConnectionState.CLOSED
                        && runningMembersAreEqual()
                        && leader().view().serverStats().sessionCount() == 0
                        && those(SimServer::isUp).stream()
                                .allMatch(server -> server.stored().isIdle()));
    }

    private boolean runningMembersServe() {
        List<SimServer> running = those(SimServer::isUp);
        return those(SimServer::isLeader).size() == 1
                && leader().stats().syncedFollowerCount() == running.size() - 1
                && running.stream().allMatch(SimServer::isServing);
    }

    private boolean runningMembersAreEqual() {
        return runningMembersServe()
                && those(SimServer::isUp).stream()
                                .map(server -> server.view().digest())
                                .distinct()
                                .count()
                        == 1;
    }

    private SimServer leader() {
        return those(SimServer::isLeader).get(0);
    }

    private List<SimServer> those(Predicate<SimServer> condition) {
        return servers.stream().filter(condition).toList();
    }

    private static List<Integer> numbers(List<SimServer> members) {
        return members.stream().map(SimServer::address).toList();
    }

    private List<SimServer> shuffled() {
        List<SimServer> order = new ArrayList<>();
        servers.forEach(server -> order.add(random.nextInt(order.size() + 1), server));
        return order;
    }

    private boolean isQuorum(List<SimServer> members) {
        return quorum.isQuorum(id -> members.contains(member(id)));
    }

    private void await(String rule, String what, BooleanSupplier condition) {
        await(rule, what, 0, condition);
    }

    private void await(String rule, String what, long extraNanos, BooleanSupplier condition) {
        long until = context.now() + extraNanos + Simulation.LEADER_TICKS_MAX * options.tickNanos();
        while (!condition.getAsBoolean()) {
            ViolationError.unless(context.now() < until, rule, "timed out waiting for '%s': %s", what, servers);
            runFor(options.tickNanos() / 4);
        }
    }

    private void runFor(long nanos) {
        long until = context.now() + nanos;
        boolean more = true;
        while (more) {
            more = context.events().step(until);
        }
    }

    @Override
    public boolean mayHaveForked() {
        return unnoticed;
    }

    @Override
    public SimContext context() {
        return context;
    }

    @Override
    public Network network() {
        return network;
    }

    @Override
    public HistoryChecker historyChecker() {
        return history;
    }

    @Override
    public SimServer member(long id) {
        return servers.get((int) id - 1);
    }
}
