package dev.baton.cli.console;

import dev.baton.cli.Pipeline;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The results of reading many znodes, whose requests travel together.
 *
 * @param found the results by key, without those for znodes that no longer exist
 * @param refused the number of znodes that the client may not read
 */
record BulkReads<T>(Map<String, T> found, int refused) {
    static <T> BulkReads<T> of(List<String> keys, Function<String, CompletableFuture<T>> read)
            throws InterruptedException {
        Map<String, T> found = new LinkedHashMap<>();
        List<String> refused = new ArrayList<>();
        Pipeline.forEach(keys, read, (key, reply) -> {
            try {
                found.put(key, reply.get());
            } catch (NoAuthException e) {
                refused.add(key);
            } catch (NoNodeException e) {
                // Another client has deleted this znode in the meantime.
            }
        });
        return new BulkReads<>(found, refused.size());
    }
}
