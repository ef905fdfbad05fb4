package dev.baton.simulation.recipe;

import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ClientClosedException;
import dev.baton.recipes.barrier.DistributedCyclicBarrier;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Meets the other participants at a barrier, phase after phase. An arrival that definitely failed does not count, and
 * no phase releases more participants than the barrier has parties.
 */
final class CyclicBarrierWorkload extends RecipeProgram {
    /** The arrivals and the completed phases. */
    static final class Phases implements RecipeChecker {
        private final TreeMap<Long, Integer> told = new TreeMap<>();

        /**
         * The number of arrivals that the barrier may have counted. An arrival that certainly failed is not among them.
         */
        private long arrivals;

        /** Checks that there were enough arrivals for all completed phases. */
        private void check(int parties) {
            long ended = told.isEmpty() ? 0 : told.lastKey() + 1;
            ViolationError.unless(
                    arrivals >= ended * parties,
                    "RECIPE",
                    "%s phases with %s parties each have completed, but there were only %s arrivals",
                    ended,
                    parties,
                    arrivals);
        }
    }

    private final Phases phases;

    CyclicBarrierWorkload(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random, Phases phases) {
        super(recipeWorkloads, process, random);
        this.phases = phases;
    }

    @Override
    void deed() {
        phases.arrivals++;
        CompletableFuture<Long> call = DistributedCyclicBarrier.on(client(), root + "/a", recipeWorkloads.size())
                .awaitAsync(timeout());
        track(
                call,
                phase -> {
                    recipeWorkloads.reached(CoveragePoint.RECIPE_RENDEZVOUS_ENDED);
                    int times = phases.told.merge(phase, 1, Integer::sum);
                    ViolationError.unless(
                            times <= recipeWorkloads.size(),
                            "RECIPE",
                            "phase %s released %s participants, more than the barrier has parties",
                            phase,
                            times);
                    phases.check(recipeWorkloads.size());
                },
                error -> {
                    if (error instanceof BatonException known
                            && known.applied() == Applied.NO
                            && !(error instanceof ClientClosedException)) {
                        phases.arrivals--;
                        phases.check(recipeWorkloads.size());
                    }
                });
    }
}
