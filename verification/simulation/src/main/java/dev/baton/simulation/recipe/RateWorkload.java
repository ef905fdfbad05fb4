package dev.baton.simulation.recipe;

import dev.baton.recipes.atomic.DistributedRateLimiter;
import dev.baton.recipes.atomic.RateExceededException;
import dev.baton.server.tree.Znode;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Acquires permits from a rate limiter. From the first permit on, the limiter grants no more than the rate allows, plus
 * one burst per process whenever the leader's wall clock jumps or the next leader's clock differs. The wait that it
 * suggests to a caller is never much longer than earlier callers had to wait.
 */
final class RateWorkload extends RecipeProgram {
    private static final long WALL_MILLIS = 1_700_000_000_000L;

    /**
     * The smallest change that counts as a clock jump. It is less than any simulated jump and longer than most writes
     * take.
     */
    private static final long JUMP_MILLIS = 500;

    private static final long SLACK_NANOS = 5 * SimContext.SECOND;

    /** Counts the granted permits. */
    static final class Grants implements RecipeChecker {
        private final RecipeWorkloads recipeWorkloads;
        private final Duration period;
        private final int burst;
        private final int batch;
        private long given;
        private long firstAt = -1;
        private int processes;
        private long seenZxid;
        private long aheadMillis;
        private int jumps;
        private long longestNanos;

        Grants(RecipeWorkloads recipeWorkloads, SeededRandom random) {
            // a batch is a tenth of the burst, and at least one permit
            burst = random.oneIn(2) ? 4 : 20;
            batch = Math.max(1, burst / 10);
            this.recipeWorkloads = recipeWorkloads;
            period = Duration.ofNanos(recipeWorkloads.workload.paceNanos() * 2);
        }

        /**
         * Detects jumps of the leader's wall clock, by comparing the znode's modification time after each write with
         * virtual time.
         */
        @Override
        public void check() {
            Znode node = recipeWorkloads.historyChecker.tree().find(recipeWorkloads.root);
            if (node == null || node.mzxid() == seenZxid) {
                return;
            }
            long ahead = node.mtime() - WALL_MILLIS - recipeWorkloads.context.now() / SimContext.MILLI;
            if (Math.abs(ahead - aheadMillis) > JUMP_MILLIS) {
                jumps++;
            }
            seenZxid = node.mzxid();
            aheadMillis = ahead;
        }

        /**
         * Checks the suggested wait. It may cover the longest wait so far, plus a burst and a batch per caller. The
         * slack allows for request latency.
         */
        private void refused(RateExceededException refusal) {
            longestNanos = Math.max(longestNanos, recipeWorkloads.workload.paceNanos() * 10);
            long plausible = longestNanos + period.toNanos() * (burst + batch) + SLACK_NANOS;
            ViolationError.unless(
                    refusal.retryAfter().toNanos() <= plausible,
                    "RECIPE",
                    "the suggested wait of %s for a permit is too long after %s clock jumps",
                    refusal.retryAfter(),
                    jumps);
        }

        private void add() {
            given++;
            long now = recipeWorkloads.context.now();
            if (firstAt < 0) {
                firstAt = now;
            }
            // Allow one permit per period, plus one batch for each process that was started, since a process may hand
            // out its batch late.
            long allowed = burst + (now - firstAt) / period.toNanos() + 1 + (long) batch * processes;
            // Each process may react late to each jump, and then grant a burst and an outstanding batch.
            allowed += (long) jumps * recipeWorkloads.size() * (burst + batch);
            ViolationError.unless(
                    given <= allowed,
                    "RECIPE",
                    "%s permits were granted, but at most %s are allowed after %s clock jumps",
                    given,
                    allowed,
                    jumps);
        }
    }

    private final Grants grants;
    private @Nullable DistributedRateLimiter limiter;

    RateWorkload(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random, Grants grants) {
        super(recipeWorkloads, process, random);
        this.grants = grants;
    }

    @Override
    void ready() {
        grants.processes++;
        limiter = DistributedRateLimiter.on(
                client(), root, DistributedRateLimiter.Rate.of(grants.burst, grants.period.multipliedBy(grants.burst)));
    }

    @Override
    void deed() {
        DistributedRateLimiter now = limiter;
        if (now != null) {
            track(
                    now.acquireAsync(timeout()),
                    done -> {
                        recipeWorkloads.reached(CoveragePoint.RECIPE_RATE_GRANTED);
                        grants.add();
                    },
                    error -> {
                        recipeWorkloads.reached(CoveragePoint.RECIPE_RATE_REFUSED);
                        if (error instanceof RateExceededException refusal) {
                            grants.refused(refusal);
                        }
                    });
        }
    }
}
