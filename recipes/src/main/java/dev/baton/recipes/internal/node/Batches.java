package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoNodeException;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Sends one request per list element, in batches, so that other calls and the lease renewals get their turn. */
public final class Batches {
    private static final int SIZE = 100;

    private Batches() {}

    /** Completes when all requests have succeeded. Stops after the first batch with a failure. */
    public static <T> CompletableFuture<Void> forEach(List<T> elements, Function<T, CompletableFuture<?>> request) {
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (int from = 0; from < elements.size(); from += SIZE) {
            List<T> batch = elements.subList(from, Math.min(elements.size(), from + SIZE));
            all = all.thenCompose(
                    done -> CompletableFuture.allOf(batch.stream().map(request).toArray(CompletableFuture<?>[]::new)));
        }
        return all;
    }

    /**
     * Reads children of a znode, and returns the results of parsing them, in the order of the names. Children that no
     * longer exist are left out. Must be called on the event loop, where the function runs too.
     *
     * @param parse receives a child's path and its data
     */
    public static <T> CompletableFuture<List<T>> readChildren(
            BatonClient client, String parent, List<String> names, BiFunction<String, NodeData, Optional<T>> parse) {
        List<CompletableFuture<Optional<T>>> reads = new ArrayList<>(names.size());
        return forEach(names, name -> {
                    String path = ZnodePath.child(parent, name);
                    CompletableFuture<Optional<T>> read = client.getDataAsync(path)
                            .thenApply(node -> parse.apply(path, node))
                            .exceptionally(error -> {
                                Failures.ignoring(NoNodeException.class, error);
                                return Optional.empty();
                            });
                    reads.add(read);
                    return read;
                })
                .thenApply(done ->
                        reads.stream().flatMap(read -> read.join().stream()).toList());
    }
}
