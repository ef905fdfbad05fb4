package dev.baton.simulation.recipe;

import dev.baton.recipes.atomic.IdempotentExecutor;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs the same tasks as other participants. Each task has one result, which all of them receive. */
final class IdempotencyWorkload extends RecipeProgram {
    private static final int KEYS = 3;

    /** The results by key. */
    static final class Results implements RecipeChecker {
        private final Map<String, String> byKey = new TreeMap<>();
        private int done;
    }

    private final Results results;
    private @Nullable IdempotentExecutor executor;

    IdempotencyWorkload(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random, Results results) {
        super(recipeWorkloads, process, random);
        this.results = results;
    }

    @Override
    void ready() {
        executor = IdempotentExecutor.on(client(), root);
    }

    @Override
    void deed() {
        IdempotentExecutor now = executor;
        if (now == null) {
            return;
        }
        String key = "k" + (results.done / 3 + random.nextInt(KEYS));
        track(now.runAsync(key, timeout(), this::work), result -> {
            recipeWorkloads.reached(
                    result.replayed() ? CoveragePoint.RECIPE_ONCE_REPLAYED : CoveragePoint.RECIPE_ONCE_DONE);
            results.done++;
            String text = new String(result.value(), StandardCharsets.UTF_8);
            String before = results.byKey.putIfAbsent(key, text);
            ViolationError.unless(
                    before == null || before.equals(text),
                    "RECIPE",
                    "%s got result %s for key %s, but another client got %s",
                    this,
                    text,
                    key,
                    before);
        });
    }

    private CompletableFuture<byte[]> work(long token) {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        byte[] mine = (id() + " " + Long.toHexString(token) + " " + random.nextLong()).getBytes(StandardCharsets.UTF_8);
        soon(1, () -> result.complete(mine));
        return result;
    }
}
