package dev.baton.cli.console;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/**
 * The results of reading many znodes, whose requests travel together.
 *
 * @param found the results by key, without those for znodes that no longer exist
 * @param refused the number of znodes that the client may not read
 */
record BulkReads<T>(Map<String, T> found, int refused) {
    /** The number of requests that are in flight at a time. */
    private static final int BATCH_SIZE = 200;

    static <T> BulkReads<T> of(List<String> keys, Function<String, CompletableFuture<T>> read)
            throws InterruptedException {
        Map<String, T> found = new LinkedHashMap<>();
        int refused = 0;
        for (int start = 0; start < keys.size(); start += BATCH_SIZE) {
            List<String> batch = keys.subList(start, Math.min(keys.size(), start + BATCH_SIZE));
            List<CompletableFuture<T>> replies = batch.stream().map(read).toList();
            for (int i = 0; i < batch.size(); i++) {
                try {
                    found.put(batch.get(i), replies.get(i).get());
                } catch (ExecutionException e) {
                    if (e.getCause() instanceof NoAuthException) {
                        refused++;
                    } else if (!(e.getCause() instanceof NoNodeException)) {
                        throw new CommandException(ExitCode.FAILED, String.valueOf(e.getMessage()));
                    }
                }
            }
        }
        return new BulkReads<>(found, refused);
    }
}
