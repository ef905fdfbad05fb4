package dev.baton.spring.config;

import dev.baton.client.BatonClient;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.event.ConnectionState;
import dev.baton.recipes.config.ConfigStore;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads sources once, without watching them. */
final class SourceReader {
    private SourceReader() {}

    /** Reads the sources concurrently. Those that are not read within the timeout are unavailable. */
    static Map<ConfigSource, Reading> read(BatonClient client, List<ConfigSource> sources, Duration timeout) {
        Map<ConfigSource, CompletableFuture<Reading>> reads = new LinkedHashMap<>();
        sources.forEach(source -> reads.put(source, read(client, source).exceptionally(Reading::of)));
        String late = awaitAll(client, reads.values(), timeout);
        Map<ConfigSource, Reading> all = new LinkedHashMap<>();
        reads.forEach((source, read) -> {
            Reading reading = read.getNow(new Reading.Unavailable(late));
            all.put(
                    source,
                    reading instanceof Reading.Unavailable && client.state() == ConnectionState.AUTH_FAILED
                            ? Reading.denied("the server rejected the credentials")
                            : reading);
        });
        return all;
    }

    /** Waits for the reads, and returns the reason to report for those that did not complete. */
    private static String awaitAll(BatonClient client, Collection<CompletableFuture<Reading>> reads, Duration timeout) {
        try {
            CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
                    .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return "";
        } catch (TimeoutException | ExecutionException e) {
            return "no server responded within " + timeout.toMillis() + " ms; the client is " + client.state() + " ("
                    + client.diagnostics().lastEvent() + ")";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "the thread was interrupted";
        }
    }

    private static CompletableFuture<Reading> read(BatonClient client, ConfigSource source) {
        if (source.isDocument()) {
            return readZnodes(client, source);
        }
        return FollowedSource.isStore(client, source.path())
                .thenCompose(isStore -> isStore
                        ? ConfigStore.on(client, source.path()).currentAsync().thenApply(Reading::of)
                        : readZnodes(client, source));
    }

    private static CompletableFuture<Reading> readZnodes(BatonClient client, ConfigSource source) {
        TreeCache cache = TreeCache.on(client, source.path()).start();
        return cache.ready()
                .thenApply(done -> ZnodeProperties.read(source, cache))
                .whenComplete((reading, error) -> cache.close());
    }
}
