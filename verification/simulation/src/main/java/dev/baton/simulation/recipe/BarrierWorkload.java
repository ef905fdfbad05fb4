package dev.baton.simulation.recipe;

import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.simulation.check.ZnodeHistory;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sets and removes a barrier, and waits for it. A caller may pass only if the barrier was open at some time during the
 * wait.
 */
final class BarrierWorkload extends RecipeProgram {
    private @Nullable DistributedBarrier barrier;

    BarrierWorkload(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random) {
        super(recipeWorkloads, process, random);
    }

    @Override
    void ready() {
        barrier = DistributedBarrier.on(impatientClient(), path());
    }

    private String path() {
        return root + "/a";
    }

    @Override
    void deed() {
        DistributedBarrier now = barrier;
        if (now == null) {
            return;
        }
        switch (random.nextInt(5)) {
            case 0, 1 -> track(now.setBarrierAsync());
            case 2 -> track(now.removeBarrierAsync());
            default -> {
                long asked = recipeWorkloads.historyChecker.lastZxid();
                boolean wasThere = isThere();
                CompletableFuture<Boolean> call = now.awaitAsync(patience());
                track(call, open -> {
                    if (open) {
                        passed(asked, wasThere);
                    }
                });
            }
        }
    }

    private boolean isThere() {
        return recipeWorkloads.historyChecker.tree().find(path()) != null;
    }

    private void passed(long asked, boolean wasThere) {
        if (wasThere) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_BARRIER_OPENED);
        }
        ZnodeHistory paths = recipeWorkloads.historyChecker.paths();
        boolean wasAway = !wasThere
                || paths.between(path(), asked, recipeWorkloads.historyChecker.lastZxid()).stream()
                        .anyMatch(version -> !version.exists());
        ViolationError.unless(
                wasAway, "RECIPE", "%s passed a barrier that has been set continuously since zxid %x", this, asked);
    }

    @Override
    void stop() {
        DistributedBarrier now = barrier;
        if (now != null) {
            untilSettled(() -> {
                CompletableFuture<Void> unused = now.removeBarrierAsync();
            });
        }
    }
}
