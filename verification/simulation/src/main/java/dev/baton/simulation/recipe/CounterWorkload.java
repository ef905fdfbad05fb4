package dev.baton.simulation.recipe;

import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.server.tree.Znode;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Increments a counter. No two calls may return the same value, and the final value must include each successful call
 * exactly once.
 */
final class CounterWorkload extends RecipeProgram {
    /** Tracks the increments, to check the counter's final value. */
    static final class Sum implements RecipeChecker {
        private final RecipeWorkloads recipeWorkloads;
        private final Set<Long> results = new HashSet<>();
        private long begun;
        private long refused;

        Sum(RecipeWorkloads recipeWorkloads) {
            this.recipeWorkloads = recipeWorkloads;
        }

        @Override
        public void finish() {
            Znode node = recipeWorkloads.historyChecker.tree().find(recipeWorkloads.root);
            byte[] data = node == null ? null : node.data();
            long sum =
                    data == null || data.length == 0 ? 0 : ByteBuffer.wrap(data).getLong();
            ViolationError.unless(
                    sum >= results.size() && sum <= begun - refused,
                    "RECIPE",
                    "the counter is %s, but must be between %s (confirmed increments) and %s (possible increments)",
                    sum,
                    results.size(),
                    begun - refused);
        }
    }

    private final Sum sum;
    private @Nullable DistributedCounter counter;
    private long seen;

    CounterWorkload(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random, Sum sum) {
        super(recipeWorkloads, process, random);
        this.sum = sum;
    }

    @Override
    void ready() {
        counter = DistributedCounter.on(impatientClient(), root);
    }

    @Override
    int pendingMax() {
        return 4;
    }

    @Override
    void deed() {
        DistributedCounter now = counter;
        if (now == null) {
            return;
        }
        if (random.oneIn(5)) {
            long atLeast = recipeWorkloads.workload.isSyncReliable() ? sum.results.size() : 0;
            track(
                    now.getAsync(),
                    value -> ViolationError.unless(
                            value >= atLeast && value >= seen,
                            "RECIPE",
                            "%s read %s after it had already seen %s",
                            this,
                            value,
                            atLeast));
            return;
        }
        sum.begun++;
        track(
                now.addAndGetAsync(1),
                number -> {
                    recipeWorkloads.reached(CoveragePoint.RECIPE_COUNTED);
                    seen = Math.max(seen, number);
                    ViolationError.unless(
                            sum.results.add(number),
                            "RECIPE",
                            "%s got the value %s, which another increment also returned",
                            this,
                            number);
                },
                error -> {
                    if (error instanceof BatonException known && known.applied() == Applied.NO) {
                        sum.refused++;
                    } else {
                        recipeWorkloads.reached(CoveragePoint.RECIPE_COUNT_UNKNOWN);
                    }
                });
    }
}
