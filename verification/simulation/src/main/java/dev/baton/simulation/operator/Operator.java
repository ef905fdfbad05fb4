package dev.baton.simulation.operator;

import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.zab.ZabConfig;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.client.Program;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.disk.DiskCopy;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.process.SimServer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Changes the membership of a running ensemble while faults occur. The steps of each change run in random order, and
 * the next change begins when the current one is complete.
 */
public final class Operator {
    /** The number of ticks after which the operator proceeds even if some members are not serving. */
    private static final int PATIENCE_TICKS = 20;

    private static final int CONGESTION_TICKS_MAX = 4;

    private static final int FIRST_TICKS_MIN = 6;
    private static final int FIRST_TICKS_MAX = 30;

    private final SimContext context;
    private final Network network;
    private final HistoryChecker historyChecker;
    private final List<SimServer> machines;
    private final List<ServerConfig> configs;
    private final MemberPlan plan;
    private final long tickNanos;
    private final SeededRandom random;
    private final ReconfigProgram program;
    private final SimClient client;
    private final ArrayDeque<Runnable> steps = new ArrayDeque<>();
    private boolean done;

    /** The voters in the last {@code reconfig} request, or null if there was none. */
    private @Nullable SortedSet<Long> requested;

    /**
     * @param machines all machines, whether or not they currently run a member
     * @param configs the server settings for each machine, of which the operator changes only the member list
     * @param clients creates a client process that runs the given program
     */
    public Operator(
            SimContext context,
            Network network,
            HistoryChecker historyChecker,
            List<SimServer> machines,
            List<ServerConfig> configs,
            MemberPlan plan,
            long tickNanos,
            Function<Program, SimClient> clients) {
        this.context = context;
        this.network = network;
        this.historyChecker = historyChecker;
        this.machines = machines;
        this.configs = configs;
        this.plan = plan;
        this.tickNanos = tickNanos;
        this.program = new ReconfigProgram(tickNanos);
        this.client = clients.apply(program);
        this.random = context.chance("operator");
    }

    /** Writes the configuration files of the initial members, and plans all changes. The caller starts the members. */
    public void begin() {
        machines.forEach(machine -> machine.configure(null));
        List<SortedSet<Long>> lists = plan.lists();
        for (long member : lists.get(0)) {
            configure(member, lists.get(0));
        }
        for (int i = 1; i < lists.size(); i++) {
            SortedSet<Long> from = lists.get(i - 1);
            SortedSet<Long> to = lists.get(i);
            if (plan.way() == MemberPlan.Way.BACK_TO_BACK && from.size() > 1) {
                steps.addAll(backToBack(lists.subList(i - 1, lists.size())));
                break;
            }
            steps.add(() -> change(from, to));
        }
        steps.add(() -> {
            client.leave();
            done = true;
        });
        goOn(random.between(FIRST_TICKS_MIN, FIRST_TICKS_MAX));
    }

    /** Abandons the remaining steps. A {@code reconfig} request that has been sent is still retried. */
    public void giveUp() {
        steps.clear();
    }

    /** Returns the quorum of the last {@code reconfig} request, which may yet take effect, or null if there was none. */
    public @Nullable QuorumVerifier requested() {
        return requested == null ? null : QuorumVerifier.of(MemberPlan.ensembleConfig(requested));
    }

    /** Returns whether all changes are complete. */
    public boolean isDone() {
        return done;
    }

    /**
     * Returns whether a long fault would lose data now. As the documentation warns, empty members form a new ensemble
     * if they do not hear from the only server with data within initLimit.
     */
    public boolean isFragile() {
        return plan.beginsAlone() && historyChecker.epochCount() == 0;
    }

    // ---- changes ----

    private void change(SortedSet<Long> from, SortedSet<Long> to) {
        context.print("op", "changes " + from + " to " + to);
        List<Runnable> changes = new ArrayList<>();
        if (from.size() == 1) {
            changes.add(() -> growFromOne(to));
        } else if (plan.way() == MemberPlan.Way.FILES) {
            changes.addAll(editFiles(from, to));
        } else {
            changes.addAll(requests(from, to));
        }
        changes.add(() -> await(() -> isInForce(to) && allServe(), Integer.MAX_VALUE));
        if (random.oneIn(2)) {
            changes.add(() -> replaceDisk(random.of(List.copyOf(to))));
        }
        for (int i = changes.size() - 1; i >= 0; i--) {
            steps.addFirst(changes.get(i));
        }
        goOn(0);
    }

    /** Stops the standalone server, and starts all three members in any order within initLimit. */
    private void growFromOne(SortedSet<Long> to) {
        machine(1).crash();
        historyChecker.beginEnsemble(QuorumVerifier.of(MemberPlan.ensembleConfig(to)));
        for (long member : to) {
            configure(member, to);
            context.events().after(random.nanos(tickNanos * 3), () -> start(member));
        }
        context.reached(CoveragePoint.MEMBERS_GREW_FROM_ONE);
        goOn(4);
    }

    /** Returns the steps that change the membership by editing configuration files, in random order. */
    private List<Runnable> editFiles(SortedSet<Long> from, SortedSet<Long> to) {
        context.reached(CoveragePoint.MEMBERS_CHANGED_IN_FILES);
        SortedSet<Long> all = new TreeSet<>(from);
        all.addAll(to);
        List<Long> order = new ArrayList<>();
        all.forEach(member -> order.add(random.nextInt(order.size() + 1), member));
        if (random.oneIn(3)) {
            separateFirst(order, from, to);
        }
        return order.stream()
                .<Runnable>map(member -> () -> editFile(member, from, to))
                .toList();
    }

    /**
     * Restarts a member with the new member list, or stops it if it is being removed. Half of the time, the operator
     * then waits until all members are serving.
     */
    private void editFile(long member, SortedSet<Long> from, SortedSet<Long> to) {
        stop(member);
        if (to.contains(member)) {
            renew(member, from);
            configure(member, to);
            context.events().after(random.nanos(tickNanos * 2), () -> start(member));
        }
        if (random.oneIn(2)) {
            await(this::allServe, PATIENCE_TICKS);
        } else {
            goOn(random.between(0, 4));
        }
    }

    /**
     * Gives the new configuration first to the joining members and one existing member, and partitions this group from
     * the others for a while. The group can be a majority of the new membership, but not of the old one.
     */
    private void separateFirst(List<Long> order, SortedSet<Long> from, SortedSet<Long> to) {
        SortedSet<Long> first = new TreeSet<>(to);
        first.removeAll(from);
        order.stream()
                .filter(member -> from.contains(member) && to.contains(member))
                .findFirst()
                .ifPresent(first::add);
        order.sort(Comparator.comparing(member -> !first.contains(member)));
        int healing = network.healings();
        for (SimServer one : machines) {
            for (SimServer other : machines) {
                if (first.contains((long) one.address()) != first.contains((long) other.address())) {
                    network.cut(one, other);
                    context.events().after(tickNanos * PATIENCE_TICKS, () -> network.mend(one, other, healing));
                }
            }
        }
    }

    private List<Runnable> requests(SortedSet<Long> from, SortedSet<Long> to) {
        context.reached(CoveragePoint.MEMBERS_CHANGED_BY_REQUEST);
        List<Runnable> changes = new ArrayList<>();
        for (long member : to) {
            if (!from.contains(member)) {
                changes.add(() -> join(member, from));
            }
        }
        changes.add(() -> request(from, to));
        changes.addAll(stopsOfRemoved(from, to));
        return changes;
    }

    /** Returns the steps that go through these memberships without a pause, while all their machines keep running. */
    private List<Runnable> backToBack(List<SortedSet<Long>> lists) {
        SortedSet<Long> first = lists.get(0);
        SortedSet<Long> last = lists.get(lists.size() - 1);
        SortedSet<Long> all = new TreeSet<>();
        lists.forEach(all::addAll);
        List<Runnable> changes = new ArrayList<>();
        all.stream()
                .filter(member -> !first.contains(member))
                .forEach(member -> changes.add(() -> join(member, first)));
        for (int i = 1; i < lists.size(); i++) {
            SortedSet<Long> from = lists.get(i - 1);
            SortedSet<Long> to = lists.get(i);
            changes.add(() -> {
                context.reached(CoveragePoint.MEMBERS_CHANGED_BACK_TO_BACK);
                congestSomeLearners();
                request(from, to);
            });
        }
        // The removed members may be a majority of the previous list, which elections need until the remaining voters
        // know that the last change is committed.
        changes.add(() -> await(() -> last.stream().allMatch(this::knowsListInForce), Integer.MAX_VALUE));
        changes.addAll(stopsOfRemoved(all, last));
        return changes;
    }

    /** A congested learner misses a commit, and later receives the next proposal before it. */
    private void congestSomeLearners() {
        for (SimServer leader : machines) {
            for (SimServer learner : machines) {
                if (leader.isLeader() && random.oneIn(2)) {
                    network.congest(leader, learner, random.nanos(CONGESTION_TICKS_MAX * tickNanos));
                }
            }
        }
    }

    /** Starts a new member, whose file lists all current members and itself. */
    private void join(long member, SortedSet<Long> from) {
        SortedSet<Long> listed = new TreeSet<>(historyChecker.quorum().voters());
        listed.add(member);
        renew(member, from);
        configure(member, listed);
        start(member);
        goOn(random.between(0, 4));
    }

    private void request(SortedSet<Long> from, SortedSet<Long> to) {
        if (!client.isUp()) {
            client.start();
        }
        requested = to;
        program.change(client, from, to, random.oneIn(3), () -> isInForce(to));
        await(() -> isInForce(to), Integer.MAX_VALUE);
    }

    private List<Runnable> stopsOfRemoved(SortedSet<Long> from, SortedSet<Long> to) {
        return from.stream()
                .filter(member -> !to.contains(member))
                .<Runnable>map(member -> () -> {
                    stop(member);
                    goOn(random.between(0, 4));
                })
                .toList();
    }

    /**
     * Restarts a member with an empty disk, provided that the ensemble can survive that, which requires all other
     * members to know that the member has had data. Otherwise the member is restarted with its old disk.
     */
    private void replaceDisk(long member) {
        stop(member);
        if (historyChecker.survives(member, DiskCopy.empty())) {
            context.print("op", "replaces the disk of " + member);
            context.reached(CoveragePoint.MEMBERS_DISK_REPLACED);
            machine(member).replaceDisk(DiskCopy.empty());
        }
        configure(member, historyChecker.quorum().voters());
        start(member);
        await(this::allServe, Integer.MAX_VALUE);
    }

    // ---- machines ----

    private SimServer machine(long number) {
        return machines.get((int) number - 1);
    }

    private List<SimServer> inService() {
        return machines.stream().filter(SimServer::isInService).toList();
    }

    private void configure(long member, Collection<Long> voters) {
        ServerConfig config = configs.get((int) member - 1);
        ZabConfig zab = Objects.requireNonNull(config.ensemble()).withJoinsUnlisted(true);
        machine(member)
                .configure(
                        voters.size() == 1
                                ? alone(config)
                                : config.withEnsemble(zab.withEnsembleConfig(MemberPlan.ensembleConfig(voters))));
    }

    private static ServerConfig alone(ServerConfig config) {
        return new ServerConfig(
                config.serverId(),
                config.passwords(),
                config.sessions(),
                config.auth(),
                config.limits(),
                config.reaper(),
                config.snapshots(),
                config.features(),
                config.seed(),
                null);
    }

    /** Gives a machine an empty disk, or keeps the old data if a former member ran there. */
    private void renew(long machine, SortedSet<Long> members) {
        if (!members.contains(machine) && random.oneIn(2)) {
            machine(machine).replaceDisk(DiskCopy.empty());
        }
    }

    private void stop(long member) {
        machine(member).crash();
        machine(member).configure(null);
    }

    private void start(long member) {
        if (!machine(member).isUp()) {
            machine(member).start();
        }
    }

    private boolean allServe() {
        return inService().stream().allMatch(SimServer::isServing);
    }

    private boolean isInForce(SortedSet<Long> voters) {
        return historyChecker.quorum().voters().equals(voters);
    }

    private boolean knowsListInForce(long member) {
        return machine(member).stored().activeListVersion() >= historyChecker.lastReconfigZxid();
    }

    // ---- time ----

    /** Runs the next step after the given number of ticks. */
    private void goOn(int ticks) {
        context.events().after(ticks * tickNanos, () -> {
            Runnable next = steps.poll();
            if (next != null) {
                next.run();
            }
        });
    }

    /** Runs the next step once the condition holds, or at the latest after the given number of ticks. */
    private void await(BooleanSupplier condition, int ticksMax) {
        long until = ticksMax == Integer.MAX_VALUE ? Long.MAX_VALUE : context.now() + ticksMax * tickNanos;
        awaitThen(() -> condition.getAsBoolean() || context.now() >= until, () -> goOn(0));
    }

    private void awaitThen(BooleanSupplier condition, Runnable then) {
        if (condition.getAsBoolean()) {
            then.run();
        } else {
            context.events().after(tickNanos / 2, () -> awaitThen(condition, then));
        }
    }
}
