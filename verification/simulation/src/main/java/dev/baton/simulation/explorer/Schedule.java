package dev.baton.simulation.explorer;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import java.util.List;
import java.util.stream.LongStream;

/** One run of the explorer: an ensemble starts, and then suffers random faults while an operator changes its members. */
public final class Schedule {
    private static final int STEPS_MAX = 1_500;
    private static final int CRASHES_MAX = 5;
    private static final int CHANGES_MAX = 5;
    private static final long FIRST_LEADER_NANOS = 10 * Cluster.TICK_NANOS;

    private final SimContext context;
    private final SeededRandom random;
    private final EnsembleConfig first;
    private final Cluster cluster;

    public Schedule(SimContext context) {
        this.context = context;
        random = context.chance("schedule");
        int voters = random.of(List.of(1, 2, 3, 3, 3, 3, 4, 5));
        first = ListChanges.listOf(LongStream.rangeClosed(1, voters).boxed().toList());
        cluster = new Cluster(context, first, random.oneIn(2));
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
        awaitWrite(FIRST_LEADER_NANOS);
        injectFaults();
    }

    private void injectFaults() {
        int steps = random.between(1, STEPS_MAX);
        int crashes = random.between(0, CRASHES_MAX);
        int stallOneIn = 8 << random.nextInt(5);
        int writeOneIn = 10 << random.nextInt(4);
        ListChanges operator =
                new ListChanges(cluster, random, first, random.oneIn(4) ? 0 : random.between(1, CHANGES_MAX));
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

    /** Checks that the running members commit a new write in time (rule I20). */
    private void awaitWrite(long limitNanos) {
        long deadline = context.now() + limitNanos;
        long proposedIn = -1;
        long zxid = Long.MAX_VALUE;
        while (cluster.history.lastZxid() < zxid) {
            ViolationError.unless(
                    context.now() <= deadline,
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
        }
    }
}
