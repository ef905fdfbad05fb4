package dev.baton.simulation.explorer;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.ZabConfig;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * One run of the explorer. An ensemble starts, and suffers random faults while an operator changes its members. The last
 * fault is never healed: some members stay down, and the others must go on without them. Some schedules then have more
 * faults, and end with one member that stays partly reachable.
 */
public final class Schedule {
    private static final int STEPS_MAX = 1_500;
    private static final int CRASHES_MAX = 5;
    private static final int CHANGES_MAX = 5;
    private static final int FIREWALL_ONE_IN = 4;

    private final SimContext context;
    private final SeededRandom random;
    private final EnsembleConfig first;
    private final Cluster cluster;
    private final ListChanges operator;
    private final long syncLimitNanos;
    private final long patienceNanos;
    private final long outageNanosMax;

    public Schedule(SimContext context) {
        this.context = context;
        random = context.chance("schedule");
        int voters = random.of(List.of(1, 2, 3, 3, 3, 3, 4, 5));
        first = ListChanges.listOf(LongStream.rangeClosed(1, voters).boxed().toList());
        cluster = new Cluster(context, first, random.oneIn(2));
        operator = new ListChanges(cluster, random, first, random.oneIn(4) ? 0 : random.between(1, CHANGES_MAX));
        ZabConfig config = Cluster.configOf(1, first);
        syncLimitNanos = config.syncLimitNanos();
        patienceNanos = config.stepLimitNanosMax();
        outageNanosMax = patienceNanos + 2 * syncLimitNanos;
    }

    /** Returns the number of steps so far. */
    public long steps() {
        return cluster.steps();
    }

    public HistoryChecker history() {
        return cluster.history;
    }

    /**
     * Runs the schedule.
     *
     * @throws ViolationError if a rule is broken
     */
    public void run() {
        for (long voter : first.voters()) {
            cluster.member(voter).writeFile(first);
            cluster.start(cluster.member(voter));
        }
        awaitWrite(outageNanosMax);
        injectFaults();
        leaveSomeDown(_ -> true);
        awaitWrite(outageNanosMax);
        awaitVoters();
        if (random.oneIn(FIREWALL_ONE_IN)) {
            injectFaults();
            leaveOnePartlyReachable();
        }
    }

    /** Ends the faults, except that a firewall surrounds one member that the others can do without, if there is one. */
    private void leaveOnePartlyReachable() {
        Member behind = victim();
        if (leaveSomeDown(member -> member != behind) && behind.isUp()) {
            cluster.firewall.surround(behind.id, random);
            context.print("", "drops " + cluster.firewall);
            awaitWrite(outageNanosMax + patienceNanos);
            // The firewall may do no harm until the next election, so force one.
            Member leader = cluster.leader();
            if (leader != null) {
                leader.crash(random.oneIn(2), random);
                cluster.start(leader);
                awaitWrite(outageNanosMax + patienceNanos);
            }
        }
    }

    private void injectFaults() {
        int steps = random.between(1, STEPS_MAX);
        int crashes = random.between(0, CRASHES_MAX);
        int stallOneIn = 8 << random.nextInt(5);
        int writeOneIn = 10 << random.nextInt(4);
        for (int i = 0; i < steps; i++) {
            disturbLinks(stallOneIn);
            Member leader = cluster.leader();
            Member any = random.of(cluster.members());
            if (leader != null && random.oneIn(writeOneIn)) {
                cluster.write(leader);
            } else if (leader != null && random.oneIn(600)) {
                leader.handle(core -> core.moveLeader(any.id));
            } else if (random.nextInt(steps) < crashes) {
                victim().crash(random.oneIn(2), random);
            } else if (random.oneIn(12)) {
                cluster.start(any);
            } else if (random.oneIn(10)) {
                operator.step(any);
            }
            cluster.step(random.oneIn(8) ? 3 * SimContext.SECOND : 50 * SimContext.MILLI);
        }
    }

    private void disturbLinks(int oneIn) {
        if (random.oneIn(oneIn)) {
            cluster.stall(victim(), random.of(cluster.members()));
        }
        if (random.oneIn(oneIn)) {
            victim().setCongested(random.of(cluster.members()).id, !random.oneIn(3));
        }
        if (random.oneIn(oneIn)) {
            cluster.stallVotes(victim(), random.of(cluster.members()));
        }
        if (random.oneIn(4 * oneIn)) {
            cluster.heal();
        }
    }

    /** Draws a member. Half of the time it is an elected one, because faults do the most damage there. */
    private Member victim() {
        List<Member> elected =
                cluster.members().stream().filter(Member::isElected).toList();
        return random.of(!elected.isEmpty() && random.oneIn(2) ? elected : cluster.members());
    }

    /**
     * Ends the faults, except that some members stay down.
     *
     * @param counts the members that may make up a quorum
     * @return whether those that run are a quorum of every list in force
     */
    private boolean leaveSomeDown(Predicate<Member> counts) {
        context.print("", "the last fault");
        for (int crashes = random.between(0, 2); crashes > 0; crashes--) {
            victim().crash(random.oneIn(2), random);
        }
        cluster.heal();
        List<Member> down = new ArrayList<>(cluster.members());
        down.removeIf(Member::isUp);
        while (!down.isEmpty() && (!haveQuorums(counts) || random.oneIn(4))) {
            operator.start(down.remove(random.nextInt(down.size())));
        }
        return haveQuorums(counts);
    }

    /**
     * Returns whether the running members are a quorum of the lists in force: the last one that they know to be
     * committed, all later ones, and those in their files if the members change through files.
     */
    private boolean haveQuorums(Predicate<Member> counts) {
        List<Member> up = cluster.members().stream().filter(Member::isUp).toList();
        long known = up.stream()
                .filter(counts)
                .mapToLong(member -> member.zab().ensembleConfig().version())
                .max()
                .orElse(0);
        Stream<EnsembleConfig> files = up.stream().map(Member::file).filter(file -> cluster.byFiles);
        return Stream.concat(cluster.history.listsFrom(known).stream(), files)
                .allMatch(list -> QuorumVerifier.of(list)
                        .isQuorum(id -> cluster.member(id).isUp() && counts.test(cluster.member(id))));
    }

    /** Checks that every running voter joins the leader in time (rule I20). */
    private void awaitVoters() {
        long deadline = context.now() + outageNanosMax;
        while (cluster.history.quorum().voters().stream()
                .map(cluster::member)
                .anyMatch(voter -> voter.isUp() && !voter.isServing())) {
            ViolationError.unless(context.now() <= deadline, "I20", "a voter does not serve: %s", cluster.members());
            cluster.step(SimContext.SECOND);
        }
    }

    /** Checks that no member elects one that has been down since the last fault, once its votes have expired (rule I22). */
    private void checkWinners(long sinceFaultNanos) {
        for (Member member : cluster.members()) {
            long winner = member.takeChosenWinner();
            ViolationError.unless(
                    winner < 0
                            || sinceFaultNanos < syncLimitNanos
                            || cluster.member(winner).isUp(),
                    "I22",
                    "member %s has elected member %s, which has been down for %s ms",
                    member.id,
                    winner,
                    sinceFaultNanos / SimContext.MILLI);
        }
    }

    /** Checks that the running members commit a new write in time (rule I20). */
    private void awaitWrite(long limitNanos) {
        long since = context.now();
        long proposedIn = -1;
        long zxid = Long.MAX_VALUE;
        while (cluster.history.lastZxid() < zxid) {
            ViolationError.unless(
                    context.now() - since <= limitNanos,
                    "I20",
                    "no write was committed for %s ms: %s",
                    limitNanos / SimContext.MILLI,
                    cluster.members());
            Member leader = cluster.leader();
            if (leader != null && leader.epoch() != proposedIn) {
                proposedIn = leader.epoch();
                zxid = cluster.write(leader);
            }
            cluster.step(SimContext.SECOND);
            checkWinners(context.now() - since);
        }
    }
}
