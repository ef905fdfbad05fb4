package dev.baton.simulation.run;

import dev.baton.client.session.HostPort;
import dev.baton.client.session.Receipts;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.stats.ServerStats;
import dev.baton.server.stats.ZxidDigest;
import dev.baton.server.zab.log.Zxid;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.check.Searches;
import dev.baton.simulation.client.LockProgram;
import dev.baton.simulation.client.Program;
import dev.baton.simulation.client.ReadWriteProgram;
import dev.baton.simulation.client.Recipe;
import dev.baton.simulation.client.RecipeWorkload;
import dev.baton.simulation.client.SharedWorkload;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.Coverage;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.fault.Fault;
import dev.baton.simulation.fault.FaultInjector;
import dev.baton.simulation.fault.FaultKind;
import dev.baton.simulation.fault.FaultPlan;
import dev.baton.simulation.instrument.InstrumentingClassLoader;
import dev.baton.simulation.instrument.SimThread;
import dev.baton.simulation.instrument.SimulatedJdk;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.operator.MemberPlan;
import dev.baton.simulation.operator.Operator;
import dev.baton.simulation.process.SimCluster;
import dev.baton.simulation.process.SimServer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One run: an ensemble, its clients and virtual time. In the safety phase, any fault may occur. In the liveness phase,
 * all faults are healed, and the ensemble must recover, serve, survive the failure of one member, and converge, each
 * within a deadline. Finally all clients leave, and their sessions and ephemeral znodes must disappear.
 * {@link Mode#LIVENESS} instead heals only some faults.
 */
public final class Simulation implements SimCluster {
    /**
     * The result of a run.
     *
     * @param traceHash a hash that is the same whenever the same run is repeated
     * @param steps number of events
     * @param nanos simulated time
     */
    public record Result(
            long traceHash, long steps, long nanos, int decided, int epochs, Searches searches, Coverage coverage) {
        static Result of(SimContext context, long steps, HistoryChecker history, Searches searches) {
            return new Result(
                    context.traceHash(),
                    steps,
                    context.now(),
                    history.decidedCount(),
                    history.epochCount(),
                    searches,
                    context.coverage());
        }

        /** Returns whether the other run was identical to this one. */
        public boolean isSameAs(Result other) {
            return traceHash == other.traceHash && steps == other.steps && nanos == other.nanos;
        }
    }

    /**
     * The number of ticks within which a healed ensemble has a leader that all members follow. It allows for several
     * failed elections.
     */
    static final int LEADER_TICKS_MAX = 80;

    private static final int CALM_TICKS = 12;

    private static final long FAILOVER_NANOS_MAX = 5 * SimContext.SECOND;

    /** The number of ticks within which the operator completes all changes once faults have stopped. */
    private static final int OPERATOR_TICKS_MAX = 600;

    /** The kinds of fault that last only for their stated duration, and trigger no further faults. */
    private static final Set<FaultKind> SHORT_FAULTS = EnumSet.of(
            FaultKind.CRASH,
            FaultKind.POWER_LOSS,
            FaultKind.PAUSE,
            FaultKind.CUT,
            FaultKind.CUT_ONE_WAY,
            FaultKind.ISOLATE,
            FaultKind.RESET,
            FaultKind.DISK_STALL);

    /**
     * The time allowed for all clients that wait for the same resource to get their turn, as a multiple of the mean
     * time that a client waits between operations.
     */
    private static final int TURNS_MAX = 100;

    private static final int CLOSE_TICKS = 60;

    /** One out of this many runs continues with a {@link LostDiskPhase}. */
    private static final int LOST_DISKS_ONE_IN = 2;

    /** One out of this many runs ends with a {@link RestorePhase}. */
    private static final int RESTORE_ONE_IN = 3;

    /** One out of this many runs has a member that the others do not list. */
    private static final int UNLISTED_ONE_IN = 6;

    private final Mode mode;
    private final SimOptions options;
    private final SimContext context;
    private final Network network;
    private final HistoryChecker historyChecker;
    private final List<SimServer> servers = new ArrayList<>();

    /**
     * A member that is missing from the others' member lists, present only in some runs. They must reject it without
     * being disturbed.
     */
    private final @Nullable SimServer unlisted;

    private final List<SimClient> clients = new ArrayList<>();
    private final List<RecipeWorkload> workloads = new ArrayList<>();
    private final SharedWorkload workload;
    private Searches searches = Searches.NONE;
    private final FaultInjector injector;
    private final @Nullable Operator operator;
    private final List<Fault> faults;

    /** Creates a run in {@link Mode#BATON}. */
    public Simulation(long seed, List<Fault> faults, boolean printing) {
        this(seed, Mode.BATON, faults, printing);
    }

    /** @param printing whether the run prints each step */
    public Simulation(long seed, Mode mode, List<Fault> faults, boolean printing) {
        this.mode = mode;
        this.options = SimOptions.draw(seed, mode);
        this.faults = List.copyOf(faults);
        context = new SimContext(seed, printing);
        network = new Network(context, options.networkDelayMax());
        historyChecker = new HistoryChecker(
                context,
                QuorumVerifier.of(options.ensembleConfig()),
                sid -> member(sid).stored());
        if (options.hasLocalSessions()) {
            historyChecker.allowLocalSessions();
        }
        for (int i = 1; i <= options.members(); i++) {
            SimServer server = new SimServer(this, options.nodes().get(i - 1), i, options.diskLatencyMax());
            servers.add(server);
        }
        unlisted = options.changes() == null && context.chance("unlisted").oneIn(UNLISTED_ONE_IN)
                ? new SimServer(this, options.unlisted(), options.members() + 1, options.diskLatencyMax())
                : null;
        boolean strict = this.faults.stream().noneMatch(f -> f.kind() == FaultKind.CLOCK_FAST);
        workload = new SharedWorkload(context, historyChecker, strict, options.paceNanos());
        workload.expectRoutine(mode.isRoutine());
        if (mode.emulatesApache()) {
            workload.expectApache(this::hasDeposedApacheLeader);
        }
        historyChecker.listen(workload.locks());
        for (Recipe recipe : options.recipes()) {
            RecipeWorkload cast = InstrumentingClassLoader.cast(workload, recipe);
            cast.expect(options.players());
            workloads.add(cast);
        }
        for (int i = 0; i < options.clients(); i++) {
            clients.add(client(i));
        }
        injector = new FaultInjector(
                context,
                network,
                servers,
                clients,
                options.diskLatencyMax(),
                options.tickNanos() * FaultInjector.RESTART_TICKS);
        MemberPlan changes = options.changes();
        operator = changes == null
                ? null
                : new Operator(
                        context,
                        network,
                        historyChecker,
                        servers,
                        options.nodes(),
                        changes,
                        options.tickNanos(),
                        program -> client(options.clients() + 1, program));
    }

    /** Returns the fault schedule for a seed in {@link Mode#BATON}. */
    public static List<Fault> faultsOf(long seed) {
        return faultsOf(seed, Mode.BATON);
    }

    /** Returns the fault schedule for a seed. The explorer has none, because it draws its faults step by step. */
    public static List<Fault> faultsOf(long seed, Mode mode) {
        if (mode == Mode.EXPLORER) {
            return List.of();
        }
        SimOptions options = SimOptions.draw(seed, mode);
        FaultPlan plan = new FaultPlan(
                new SeededRandom(SeededRandom.mix(seed + 1)),
                options.members(),
                options.clients(),
                SimOptions.CLIENT_BASE,
                options.tickMillis(),
                options.fastClocks());
        long millis = options.safetyTicks() * options.tickMillis();
        if (mode.isRoutine()) {
            return plan.drawRoutine(millis, options.sessionMillis());
        }
        List<Fault> faults = new ArrayList<>(plan.draw(millis));
        if (mode == Mode.APACHE) {
            faults.addAll(plan.drawDeposedLeaders(millis));
        }
        return faults;
    }

    /** Returns whether a member answers syncs without a quorum although another leader has replaced it. */
    private boolean hasDeposedApacheLeader() {
        return servers.stream()
                .anyMatch(server -> server.isLeader()
                        && server.emulatesApache()
                        && server.stats().epoch() < Zxid.epoch(historyChecker.lastZxid()));
    }

    private SimClient client(int index) {
        SeededRandom random = context.chance("client " + index);
        SimClient made = new SimClient(
                context,
                network,
                this::memberAt,
                SimOptions.CLIENT_BASE + index,
                client -> options.session(random),
                client -> program(index, client, random),
                options.tickNanos() * 30,
                options.tickNanos());
        workload.locks().know(made);
        return made;
    }

    /** Creates a client process in addition to those of the workload. */
    private SimClient client(int index, Program program) {
        SeededRandom random = context.chance("client " + index);
        return new SimClient(
                context,
                network,
                this::memberAt,
                SimOptions.CLIENT_BASE + index,
                client -> options.session(random),
                client -> program,
                options.tickNanos() * 30,
                options.tickNanos());
    }

    /**
     * Resolves a host name to a member. The name of a machine that is out of service resolves to the next member, as if
     * the operator had updated DNS.
     */
    private SimServer memberAt(HostPort host) {
        int first = (int) SimClient.server(host) - 1;
        for (int i = 0; i < servers.size(); i++) {
            SimServer server = servers.get((first + i) % servers.size());
            if (server.isInService()) {
                return server;
            }
        }
        return servers.get(first);
    }

    private Program program(int index, SimClient client, SeededRandom random) {
        int player = index - options.workers() - options.lockers();
        if (player >= 0) {
            return workloads.get(player / options.players()).join(client, random);
        }
        return index < options.workers()
                ? new ReadWriteProgram(workload, client, random)
                : new LockProgram(workload, client, random);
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
        return historyChecker;
    }

    @Override
    public SimServer member(long id) {
        return servers.get((int) id - 1);
    }

    @Override
    public boolean admitsUnlisted() {
        return unlisted == null;
    }

    /**
     * Runs all phases.
     *
     * @throws SimulationFailedError if a rule is broken, or if the simulation itself fails
     */
    public Result run() {
        SimulatedJdk.enter(context, () -> workloads.forEach(RecipeWorkload::check));
        try {
            begin();
            if (mode == Mode.LIVENESS) {
                new QuorumAlonePhase(options, this, servers, injector, operator).run();
            } else {
                runAndHeal();
            }
        } catch (AssertionError | RuntimeException e) {
            throw new SimulationFailedError(
                    context.seed(), mode, context.events().steps(), context.now(), faults, e);
        } finally {
            SimThread.finishAll();
        }
        return Result.of(context, context.events().steps(), historyChecker, searches);
    }

    private void runAndHeal() {
        runFor(options.safetyTicks());
        injector.healAll();
        if (mode.isRoutine()) {
            // Let the last calls complete, because the next phase has long faults.
            runFor(CALM_TICKS);
            workload.expectRoutine(false);
        }
        live();
        idle();
        leave();
        searches = workload.finish();
        historyChecker.checkEphemerals();
        if (mode.isRoutine()) {
            return;
        }
        new CatchUpPhase(options, this, members()).run();
        if (context.chance("loses disks").oneIn(LOST_DISKS_ONE_IN)) {
            new LostDiskPhase(context, options).run();
        }
        if (context.chance("restores").oneIn(RESTORE_ONE_IN)) {
            // Kill the clients first, or their remaining timers would fire during the restore phase.
            clients.forEach(client -> client.crash(true));
            new RestorePhase(context, options).run();
        }
    }

    private void begin() {
        SeededRandom random = context.chance("start");
        if (operator != null) {
            operator.begin();
            // Skip the disk replacement fault, since the operator replaces disks itself between membership changes.
            // During a change, the fault could wipe the only member that still has the data.
            injector.allowOnly(
                    fault -> fault.kind() != FaultKind.DISK_REPLACED && (!operator.isFragile() || isHarmless(fault)));
        } else if (mode.isRoutine()) {
            injector.allowOnly(this::isRoutineNow);
            injector.afterSilentDeath(FAILOVER_NANOS_MAX, this::checkFailover);
        } else if (!options.hasOnlyBatonMembers()) {
            injector.allowOnly(fault -> fault.kind() != FaultKind.DISK_REPLACED);
        }
        for (SimServer server : servers) {
            context.events().after(random.nanos(options.tickNanos()), server::start);
        }
        for (SimClient client : clients) {
            context.events().after(random.nanos(options.tickNanos() * 4), client::start);
        }
        if (unlisted != null) {
            context.reached(CoveragePoint.UNLISTED_MEMBER);
            context.events().after(random.nanos(options.tickNanos()), unlisted::start);
        }
        injector.schedule(faults);
    }

    /** Returns whether Baton promises to hide this fault from the application if it happens now. */
    private boolean isRoutineNow(Fault fault) {
        // As in a rolling restart, the next member is stopped only after the last event is over.
        if (!allServe() || network.hasBlocks()) {
            return false;
        }
        boolean leaderDies = fault.kind() == FaultKind.SILENT_DEATH
                && (fault.target() == Fault.LEADER || member(fault.target()).isLeader());
        if (leaderDies && mode.emulatesApache()) {
            // Apache ZooKeeper replaces a silent leader only after syncLimit, which is longer than a lease.
            return false;
        }
        return fault.kind().isOfClient() || clients.stream().allMatch(SimClient::isConnected);
    }

    /** Checks that nobody still waits for a dead machine. Most programs would sit out such a pause without an error. */
    private void checkFailover(SimServer dead) {
        boolean led = servers.stream().anyMatch(server -> server != dead && server.isLeader() && server.isServing());
        ViolationError.unless(led, "ROUTINE", "no leader after the death of member %s: %s", dead.address(), servers);
        for (SimClient client : clients) {
            // A client is more patient with a plain write, whose outcome would become unknown.
            ViolationError.unless(
                    !client.isConnectedTo(dead) || client.awaitsPlainWrite(),
                    "ROUTINE",
                    "%s has not left the dead member %s",
                    client,
                    dead.address());
        }
    }

    /** Returns whether the fault is too short to make empty members begin a new ensemble without the old data. */
    private boolean isHarmless(Fault fault) {
        boolean ends = fault.kind().isOfClient() || SHORT_FAULTS.contains(fault.kind());
        return ends && fault.millis() <= options.tickMillis();
    }

    private void runFor(int ticks) {
        long until = context.now() + ticks * options.tickNanos();
        boolean more = true;
        while (more) {
            more = context.events().step(until);
        }
    }

    /**
     * Checks liveness (rule I15): a leader is elected in time, every client is served, all requests get replies, and
     * all members converge.
     */
    private void live() {
        if (operator != null) {
            await("the completion of the membership changes", OPERATOR_TICKS_MAX, operator::isDone);
        }
        long rollovers = context.coverage().count(CoveragePoint.EPOCH_EXHAUSTED);
        boolean calm = false;
        if (!holdsWithin(LEADER_TICKS_MAX, this::allServe)) {
            // A busy workload can exhaust each short epoch before a member on a slow link has received its snapshot.
            // Real epochs outlast any transfer, so such a run gets a second chance with less load.
            calm = context.coverage().count(CoveragePoint.EPOCH_EXHAUSTED) > rollovers;
            if (calm) {
                calmDown();
            }
            await("agreement on a leader", calm ? LEADER_TICKS_MAX : 0, this::allServe);
        }
        await(
                "a session for every client",
                LEADER_TICKS_MAX,
                () -> clients.stream().allMatch(client -> client.isConnected() || client.isClosed()));
        new WritesDuringFault(options, this, members(), injector).run();
        injector.healAll();
        await("agreement on a leader after the fault", LEADER_TICKS_MAX, this::allServe);
        runFor(CALM_TICKS);
        if (!calm) {
            calmDown();
        }
        awaitProgressOfRecipes();
        int turns = ticksForTurns();
        workload.close();
        await(
                "the completion of all recipe calls",
                turns,
                () -> clients.stream().allMatch(SimClient::isSettled));
        await(
                "replies to all requests",
                LEADER_TICKS_MAX,
                () -> clients.stream().allMatch(client -> client.outstanding() == 0));
        // Wait for the recipes' ephemeral znodes to be deleted, since each holder releases at its own pace.
        await("the deletion of the recipes' znodes", turns, this::nothingIsKept);
        workloads.forEach(RecipeWorkload::finish);
        await("equal members", LEADER_TICKS_MAX, this::allEqual);
    }

    private void awaitProgressOfRecipes() {
        BooleanSupplier progress = () -> workloads.stream().allMatch(RecipeWorkload::isCalm);
        long startNanos = context.now();
        long decidedBefore = historyChecker.decidedCount();
        if (holdsWithin(ticksForTurns(), progress)) {
            return;
        }
        // calmDown() underestimates the load of a run with long outages, so the epochs may still have been too short
        // for an abandoned session to expire. In that case the waiters were legitimately stuck behind that session's
        // znodes, so slow the workload down further and try again.
        double rate = (double) (historyChecker.decidedCount() - decidedBefore) / (context.now() - startNanos);
        long slowness = options.slowness(rate);
        workload.slowDown(slowness);
        await("progress of the waiting recipe calls", slowness > 1 ? ticksForTurns() : 0, progress);
    }

    private int ticksForTurns() {
        return LEADER_TICKS_MAX + (int) (TURNS_MAX * workload.paceNanos() / options.tickNanos());
    }

    /**
     * Stops the simulated clients from disrupting the recipes, and slows the workload down so that epochs outlast
     * sessions.
     */
    private void calmDown() {
        workload.slowDown(options.slowness((double) historyChecker.decidedCount() / context.now()));
        workloads.forEach(RecipeWorkload::calmDown);
    }

    /**
     * Returns whether the ephemeral znodes of all recipe programs are deleted. The programs have released everything,
     * but their sessions still live.
     */
    private boolean nothingIsKept() {
        return kept().isEmpty();
    }

    private List<String> kept() {
        return clients.subList(options.workers() + options.lockers(), clients.size()).stream()
                .flatMap(client -> historyChecker.tree().ephemeralsOf(client.sessionId()).stream())
                .filter(path -> !path.startsWith(Receipts.PARENT + "/"))
                .filter(path -> workloads.stream().noneMatch(workload -> workload.canStay(path)))
                .toList();
    }

    /** Returns the servers that the operator has not taken out of service. */
    private List<SimServer> members() {
        return servers.stream().filter(SimServer::isInService).toList();
    }

    private boolean allServe() {
        List<SimServer> members = members();
        long leaders = members.stream().filter(SimServer::isLeader).count();
        long epochs = members.stream()
                .filter(SimServer::isServing)
                .map(server -> server.stats().epoch())
                .distinct()
                .count();
        return leaders == 1 && epochs == 1 && members.stream().allMatch(SimServer::isServing);
    }

    private boolean allEqual() {
        ZxidDigest wanted =
                new ZxidDigest(historyChecker.lastZxid(), historyChecker.tree().digest());
        return allServe()
                && members().stream().allMatch(server -> server.view().digest().equals(wanted));
    }

    /** Checks that pings alone keep a session alive, through any member (the converse of rule G8). */
    private void idle() {
        List<Long> sessions = clients.stream()
                .filter(SimClient::isConnected)
                .map(SimClient::sessionId)
                .filter(historyChecker.tree().sessions()::contains)
                .toList();
        runFor(2 + (int) (options.sessionMillis() / options.tickMillis()));
        for (long id : sessions) {
            ViolationError.unless(
                    historyChecker.tree().sessions().contains(id)
                            || clients.stream().anyMatch(client -> client.hasClosed(id)),
                    "G8",
                    "session %x was lost although its client kept pinging",
                    id);
        }
    }

    /**
     * Checks that after all clients have left, their sessions are closed or expire, and leave nothing behind (rules I16
     * and G8).
     */
    private void leave() {
        clients.forEach(SimClient::leave);
        int ticks = CLOSE_TICKS + 3 * (int) (options.sessionMillis() / options.tickMillis());
        await(
                "the close or expiry of all sessions",
                ticks,
                () -> historyChecker.tree().sessions().size() == 0);
        await("rest", ticks, () -> allEqual() && members().stream().allMatch(Simulation::isAtRest));
        ViolationError.unless(
                historyChecker.tree().ephemeralCount() == 0,
                "I9",
                "ephemeral znodes remain although no session is left");
    }

    private static boolean isAtRest(SimServer server) {
        ServerStats stats = server.view().serverStats();
        return !server.hasOpenSnapshot()
                && stats.connectionCount() == 0
                && stats.sessionCount() == 0
                && stats.watchCount() == 0
                && stats.outstandingCount() == 0;
    }

    private void await(String what, int ticks, BooleanSupplier condition) {
        if (!holdsWithin(ticks, condition)) {
            throw new ViolationError(
                    "I15",
                    what + " did not happen in time: " + servers + " " + clients + " " + workloads + ", kept "
                            + kept());
        }
    }

    private boolean holdsWithin(int ticks, BooleanSupplier condition) {
        long until = context.now() + ticks * options.tickNanos();
        while (!condition.getAsBoolean()) {
            if (context.now() >= until) {
                return false;
            }
            // Check the condition only four times per tick. A check after every event would cost more than the events.
            long next = Math.min(until, context.now() + options.tickNanos() / 4);
            boolean more = true;
            while (more) {
                more = context.events().step(next);
            }
        }
        return true;
    }
}
