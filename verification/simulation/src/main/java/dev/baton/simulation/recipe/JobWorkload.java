package dev.baton.simulation.recipe;

import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobContext;
import dev.baton.recipes.scheduler.JobSpec;
import dev.baton.recipes.scheduler.MisfirePolicy;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs a scheduled job together with others. Each scheduled time runs once among all of them, with growing fencing
 * tokens. The work takes no time here.
 */
final class JobWorkload extends RecipeProgram {
    private static final String EVERY_TEN_SECONDS = "*/10 * * * * *";

    /** The scheduled times that have run, with their fencing tokens. */
    static final class Runs implements RecipeChecker {
        private final Map<Long, Long> tokenByDue = new TreeMap<>();
        private final MisfirePolicy misfire;
        private long newestDue;
        private long newestToken;

        /** Draws the settings, which are the same for all participants. */
        Runs(SeededRandom random) {
            misfire = random.of(List.of(MisfirePolicy.values()));
        }
    }

    private final Runs runs;
    private @Nullable ScheduledJob job;

    JobWorkload(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random, Runs runs) {
        super(recipeWorkloads, process, random);
        this.runs = runs;
    }

    @Override
    void ready() {
        JobSpec spec = JobSpec.of("job", EVERY_TEN_SECONDS, ZoneOffset.UTC).withMisfire(runs.misfire);
        job = DistributedScheduler.on(client(), root, id())
                .withClock(() -> Instant.ofEpochMilli(System.currentTimeMillis()))
                .schedule(spec, run -> recipeWorkloads.guarded(() -> ran(run)));
    }

    private void ran(JobContext run) {
        recipeWorkloads.reached(CoveragePoint.RECIPE_JOB_RAN);
        long due = run.due().toEpochMilli();
        Long before = runs.tokenByDue.put(due, run.fencingToken());
        ViolationError.unless(
                before == null,
                "RECIPE",
                "%s runs what was due at %s with %x after %x",
                this,
                due,
                run.fencingToken(),
                before);
        ViolationError.unless(
                !recipeWorkloads.existsBelow(root + "/job/lock", run.fencingToken())
                        || run.fencingToken() >= runs.newestToken,
                "RECIPE",
                "%s runs with token %x after %x",
                this,
                run.fencingToken(),
                runs.newestToken);
        if (due > runs.newestDue && runs.newestDue > 0) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_JOB_WENT_ON);
        }
        runs.newestDue = Math.max(runs.newestDue, due);
        runs.newestToken = Math.max(runs.newestToken, run.fencingToken());
    }

    @Override
    void deed() {
        ScheduledJob now = job;
        if (now != null && random.oneIn(4)) {
            track(now.historyAsync());
        }
    }

    @Override
    void stop() {
        ScheduledJob now = job;
        if (now != null) {
            track(now.closeAsync());
        }
    }
}
