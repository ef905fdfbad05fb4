package dev.baton.simulation.recipe;

import dev.baton.recipes.barrier.CountNotSetException;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Counts a latch down together with other participants, and waits for it. Each round has a separate latch, whose count
 * one of them sets.
 */
final class CountDownLatchWorkload extends RecipeProgram {
    private static final int COUNT = 5;

    /**
     * The number of operations after which a participant stops waiting for the latch's count to be set and starts a new
     * round, since the participant that should set the count may have died.
     */
    private static final int ARMING_DEEDS_MAX = 20;

    /** The number of count-downs in each round, whether they are known to have taken effect or not. */
    static final class Counts implements RecipeChecker {
        private final List<Integer> begun = new ArrayList<>(List.of(0));
        private boolean arming;
        private boolean armed;
        private int patience = ARMING_DEEDS_MAX;

        private int round() {
            return begun.size() - 1;
        }

        private void next(int after) {
            if (after == round()) {
                begun.add(0);
                arming = false;
                armed = false;
                patience = ARMING_DEEDS_MAX;
            }
        }
    }

    private final Counts counts;
    private final Set<Integer> waiting = new TreeSet<>();

    CountDownLatchWorkload(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random, Counts counts) {
        super(recipeWorkloads, process, random);
        this.counts = counts;
    }

    private DistributedCountDownLatch latch(int round) {
        return DistributedCountDownLatch.on(impatientClient(), root + "/" + round);
    }

    @Override
    int pendingMax() {
        return 3;
    }

    @Override
    void deed() {
        int round = counts.round();
        if (random.oneIn(8)) {
            // The latch may have no count yet, in which case this has no effect.
            countDown(round);
        } else if (!counts.arming) {
            counts.arming = true;
            track(
                    latch(round).setCountAsync(COUNT),
                    done -> counts.armed |= round == counts.round(),
                    error -> counts.next(round));
        } else if (!counts.armed) {
            counts.patience--;
            if (counts.patience == 0) {
                counts.next(round);
            }
        } else if (random.oneIn(2)) {
            countDown(round);
        } else {
            waiting.add(round);
            track(latch(round).awaitAsync(patience()), open -> {
                if (open) {
                    opened(round);
                }
            });
        }
    }

    private void countDown(int round) {
        counts.begun.set(round, counts.begun.get(round) + 1);
        track(latch(round).countDownAsync(1), left -> {}, error -> {
            if (error instanceof CountNotSetException) {
                recipeWorkloads.reached(CoveragePoint.RECIPE_COUNTED_UNARMED);
                counts.begun.set(round, counts.begun.get(round) - 1);
            }
        });
    }

    private void opened(int round) {
        waiting.remove(round);
        if (recipeWorkloads.isOpen()) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_COUNTDOWN_OPENED);
            ViolationError.unless(
                    counts.begun.get(round) >= COUNT,
                    "RECIPE",
                    "%s passed a latch with a count of %s after only %s count-downs",
                    this,
                    COUNT,
                    counts.begun.get(round));
        }
        counts.next(round);
    }

    @Override
    void stop() {
        untilSettled(() -> {
            for (int round : waiting) {
                CompletableFuture<Void> unused = latch(round).setCountAsync(0);
            }
        });
    }
}
