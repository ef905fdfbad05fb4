package dev.baton.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.simulation.context.CoveragePoint;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs one fixed seed in each mode, or 16 in the extended profile. The first seed runs twice, which detects most runs that cannot be
 * repeated. {@code -Dbaton.sim.seconds=N} adds as many seeds as fit into that time, {@code -Dbaton.sim.from=S} sets the
 * first seed, and {@code -Dbaton.sim.seeds=N} the maximum number of seeds. A separate command starts the long run, see
 * verification/simulation/README.md.
 */
class SimulationTest {
    private static final long FIRST = Long.getLong("baton.sim.from", 1);
    private static final long SEEDS = Long.getLong("baton.sim.seeds", 1_000_000);
    private static final long SECONDS = Long.getLong("baton.sim.seconds", Boolean.getBoolean("baton.full") ? 4 : 0);
    private static final int WORKERS = Integer.getInteger("baton.sim.workers", 2);

    private static final int SEEDS_TWICE = Boolean.getBoolean("baton.full") ? 4 : 1;

    /** The number of seeds needed to reach all coverage points in {@link #OFTEN}. */
    private static final int SEEDS_THAT_REACH_OFTEN = 16;

    /** The minimum number of seeds to run, even if the time is up. */
    private static final int SEEDS_MIN = Boolean.getBoolean("baton.extended") ? SEEDS_THAT_REACH_OFTEN : 1;

    /** The number of seeds needed to reach all coverage points except the rare ones. */
    private static final int SEEDS_THAT_REACH = 60;

    /**
     * The number of seeds needed to reach the coverage points of all recipes. It is larger because each run uses only
     * two recipes.
     */
    private static final int SEEDS_THAT_REACH_RECIPES = 500;

    /** The number of the explorer's schedules, which take about 10 ms each. */
    private static final int SCHEDULES = Boolean.getBoolean("baton.extended") ? 3_000 : 100;

    private static final int SCHEDULES_TWICE = 10;

    private static final int LIVENESS_SEEDS = Boolean.getBoolean("baton.extended") ? 100 : 1;

    private static final int ROUTINE_SEEDS = Boolean.getBoolean("baton.extended") ? 50 : 1;

    private static final int SHRINK_RUNS_MAX = 200;

    /** The coverage points that more than half of all seeds reach. */
    private static final Set<CoveragePoint> OFTEN = EnumSet.of(
            CoveragePoint.FAULT_CRASH,
            CoveragePoint.FAULT_CRASH_LEADER,
            CoveragePoint.FAULT_CRASH_AT_STEP,
            CoveragePoint.FAULT_POWER_LOSS,
            CoveragePoint.FAULT_CRASH_WHILE_COMING_UP,
            CoveragePoint.FAULT_CUT,
            CoveragePoint.SYNC_DIFF,
            CoveragePoint.SYNC_FROM_LOG,
            CoveragePoint.SNAPSHOT_TAKEN,
            CoveragePoint.LEADER_ESTABLISHED,
            CoveragePoint.LEADER_STEPPED_DOWN,
            CoveragePoint.FOLLOWER_GAVE_UP,
            CoveragePoint.UNDECIDED_TAIL_DECIDED_LATER,
            CoveragePoint.MEMBER_HALTED,
            CoveragePoint.SESSION_OPENED,
            CoveragePoint.SESSION_CLOSED,
            CoveragePoint.SESSION_LOST_LOCALLY,
            CoveragePoint.EPHEMERAL_REMOVED,
            CoveragePoint.WRITE_ACKNOWLEDGED,
            CoveragePoint.WRITE_REFUSED,
            CoveragePoint.OUTCOME_UNKNOWN,
            CoveragePoint.UNKNOWN_WAS_APPLIED,
            CoveragePoint.UNKNOWN_WAS_NOT_APPLIED,
            CoveragePoint.READ_BEHIND_SYNC,
            CoveragePoint.READ_OF_THE_PAST,
            CoveragePoint.MULTI_APPLIED,
            CoveragePoint.MULTI_FAILED,
            CoveragePoint.WATCH_FIRED,
            CoveragePoint.PERSISTENT_WATCH_COMPLETE,
            CoveragePoint.LOCK_ADMITTED,
            CoveragePoint.LOCK_WAITED,
            CoveragePoint.LOCK_DOUBTED,
            CoveragePoint.LOCK_CONFIRMED,
            CoveragePoint.FENCE_REFUSED,
            CoveragePoint.RECIPE_PROCESS_REPLACED,
            CoveragePoint.RECIPE_CLIENT_CLOSED);

    /** The coverage points that take hundreds of seeds to reach. The long run fails if it misses one. */
    private static final Set<CoveragePoint> RARE = EnumSet.of(
            CoveragePoint.FAULT_SLOW_CATCH_UP,
            CoveragePoint.FAULT_LARGE_WRITES,
            CoveragePoint.FAULT_DIVERGED_DATA,
            CoveragePoint.DIVERGED_FOLLOWER_REPAIRED,
            CoveragePoint.DIVERGED_LEADER_REPAIRED,
            CoveragePoint.DIVERGENCE_UNDECIDED,
            CoveragePoint.EPOCH_EXHAUSTED,
            CoveragePoint.SNAPSHOT_TRANSFER_BROKEN,
            CoveragePoint.FAULT_ROLLING_RESTART,
            CoveragePoint.FAULT_RING,
            CoveragePoint.FAULT_COUP,
            CoveragePoint.FAULT_CLIENT_LONELY,
            CoveragePoint.FAULT_CLIENT_DESERTED,
            CoveragePoint.FAULT_LAGGARD,
            CoveragePoint.FAULT_FALSE_STARTS,
            CoveragePoint.FAULT_NEW_DISK,
            CoveragePoint.FAULT_OLD_DISK,
            CoveragePoint.FAULT_COPIED_DISK,
            CoveragePoint.DISKS_LOST_WITH_WRITES,
            CoveragePoint.DISKS_LOST_UNNOTICED,
            CoveragePoint.DISKS_LOST_IN_ROLLING_UPDATE,
            CoveragePoint.SAFETY_COPY_INSTALLED,
            CoveragePoint.OPERATOR_STARTED_MEMBER,
            CoveragePoint.OPERATOR_CLEARED_MEMBER,
            CoveragePoint.OPERATOR_FORCED_MEMBERS,
            CoveragePoint.FAULT_RESTORE,
            CoveragePoint.FAULT_REBUILD,
            CoveragePoint.FAULT_STALLED_OTHERS,
            CoveragePoint.FAULT_CLOCK_FAST,
            CoveragePoint.DISK_NAME_LOST,
            CoveragePoint.DISK_RECOVERY_INTERRUPTED,
            CoveragePoint.DISK_TREE_REBUILT,
            CoveragePoint.DISK_UNSYNCED_LOST,
            CoveragePoint.DISK_TORN_WRITE,
            CoveragePoint.SESSION_EXPIRED,
            CoveragePoint.RESUME_REFUSED,
            CoveragePoint.MEMBERS_GREW_FROM_ONE,
            CoveragePoint.MEMBERS_CHANGED_IN_FILES,
            CoveragePoint.MEMBERS_CHANGED_BY_REQUEST,
            CoveragePoint.MEMBERS_CHANGED_BACK_TO_BACK,
            CoveragePoint.MEMBERS_DISK_REPLACED);

    @ParameterizedTest
    @EnumSource(names = {"BATON", "APACHE"})
    void noRuleIsBrokenAndEverythingIsReached(Mode mode) throws InterruptedException {
        long deadline = System.nanoTime() + SECONDS * 1_000_000_000L;
        AtomicLong begun = new AtomicLong();
        Batch.Report report = new Batch(
                        mode,
                        FIRST,
                        SEEDS,
                        SEEDS_TWICE,
                        true,
                        () -> begun.incrementAndGet() <= SEEDS_MIN || System.nanoTime() < deadline)
                .run(WORKERS);
        System.out.println(report.summary());
        System.out.println("reached: " + report.coverage());
        for (SimulationFailedError failure : report.failures()) {
            SimulationFailedError smallest = Shrinker.shrink(failure, SHRINK_RUNS_MAX);
            throw new AssertionError(
                    failure.getMessage() + "\n  shrunk to " + smallest.faults().size() + " faults: "
                            + smallest.getMessage() + "\n  replay: " + smallest.replay(),
                    failure);
        }
        assertThat(report.searches().histories()).isPositive();
        assertThat(report.searches().gaveUpTooOften()).as(report.summary()).isFalse();
        Set<CoveragePoint> missing = report.coverage().missing();
        missing.retainAll(reachedBy(report.seeds()));
        assertThat(missing)
                .as("points that %d seeds must reach", report.seeds())
                .isEmpty();
    }

    @Test
    void theExplorerBreaksNoRule() throws InterruptedException {
        assertNoRuleIsBroken(Mode.EXPLORER, SCHEDULES, SCHEDULES_TWICE);
    }

    @Test
    void aQuorumCommitsWhileTheOtherMembersStayDown() throws InterruptedException {
        assertNoRuleIsBroken(Mode.LIVENESS, LIVENESS_SEEDS, SEEDS_TWICE);
    }

    @ParameterizedTest
    @EnumSource(names = {"ROUTINE", "ROUTINE_APACHE"})
    void shortFaultsDoNotReachTheApplication(Mode mode) throws InterruptedException {
        assertNoRuleIsBroken(mode, ROUTINE_SEEDS, 0);
    }

    private static void assertNoRuleIsBroken(Mode mode, int seeds, int seedsTwice) throws InterruptedException {
        Batch.Report report = new Batch(mode, FIRST, seeds, seedsTwice, true, () -> true).run(WORKERS);

        assertThat(report.failures())
                .extracting(failure -> failure.getMessage() + "\n  replay: " + failure.replay())
                .isEmpty();
        assertThat(report.searches().gaveUpTooOften()).as(report.summary()).isFalse();
    }

    /** Returns the coverage points that this many consecutive seeds must reach, wherever they start. */
    private static Set<CoveragePoint> reachedBy(long seeds) {
        if (seeds < SEEDS_THAT_REACH_OFTEN) {
            return EnumSet.noneOf(CoveragePoint.class);
        }
        if (seeds < SEEDS_THAT_REACH) {
            return OFTEN;
        }
        Set<CoveragePoint> reached = EnumSet.complementOf(EnumSet.copyOf(RARE));
        if (seeds < SEEDS_THAT_REACH_RECIPES) {
            reached.removeIf(CoveragePoint::isOfRecipe);
        }
        reached.addAll(OFTEN);
        return reached;
    }
}
