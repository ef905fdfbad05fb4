package dev.baton.recipes.queue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sends one request per list element, in batches, so as not to exhaust the client's limit on requests in flight. */
final class Batches {
    private static final int SIZE = 100;

    private Batches() {}

    /** Completes when all requests have succeeded. Stops after the first batch with a failure. */
    static <T> CompletableFuture<Void> forEach(List<T> elements, Function<T, CompletableFuture<?>> request) {
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (int from = 0; from < elements.size(); from += SIZE) {
            List<T> batch = elements.subList(from, Math.min(elements.size(), from + SIZE));
            all = all.thenCompose(
                    done -> CompletableFuture.allOf(batch.stream().map(request).toArray(CompletableFuture<?>[]::new)));
        }
        return all;
    }
}
