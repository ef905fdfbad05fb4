package dev.baton.recipes.config;

import dev.baton.client.BatonClient;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;

/**
 * The published versions of a configuration, one znode for each. Their parent has the number of the active version. So
 * the store can restore the znode {@code current} after another client has deleted it.
 */
final class VersionHistory {
    private static final Logger LOG = SafeLogger.of(VersionHistory.class);
    private static final String FORMAT = "%010d";
    private static final int REMOVED_AT_ONCE_MAX = 100;

    private final BatonClient client;
    private final String path;

    VersionHistory(BatonClient client, String path) {
        this.client = client;
        this.path = path;
    }

    String path() {
        return path;
    }

    String path(long number) {
        return ZnodePath.child(path, String.format(Locale.ROOT, FORMAT, number));
    }

    /** Returns the data of the parent while a version is active. */
    static byte[] mark(ConfigVersion active) {
        return String.valueOf(active.number()).getBytes(StandardCharsets.UTF_8);
    }

    /** Reads the numbers of all versions. */
    CompletableFuture<SortedSet<Long>> numbers() {
        return RecipeUtils.unwrapFailures(client.getChildrenAsync(path).handle((children, error) -> {
            SortedSet<Long> numbers = new TreeSet<>();
            if (error == null) {
                children.names().stream()
                        .filter(name -> name.matches("[0-9]{1,18}"))
                        .forEach(name -> numbers.add(Long.parseLong(name)));
            } else if (!(CallbackFuture.unwrapped(error) instanceof NoNodeException)) {
                throw new CompletionException(CallbackFuture.unwrapped(error));
            }
            return Collections.unmodifiableSortedSet(numbers);
        }));
    }

    /** Reads a version. Fails with {@link ConfigRefusedException} if there is none with this number. */
    CompletableFuture<ConfigVersion> version(long number) {
        return number == 0
                ? CompletableFuture.completedFuture(ConfigVersion.NONE)
                : version(NodeWatch.readAsync(client, path(number)), number);
    }

    /** Does the same with a timeout for the request. */
    CompletableFuture<ConfigVersion> version(long number, Duration timeout) {
        return number == 0
                ? CompletableFuture.completedFuture(ConfigVersion.NONE)
                : version(NodeWatch.readAsync(client, path(number), timeout), number);
    }

    private CompletableFuture<ConfigVersion> version(CompletableFuture<NodeSnapshot> read, long number) {
        return RecipeUtils.unwrapFailures(read.thenApply(snapshot -> {
            if (!snapshot.exists()) {
                throw refused("there is no version " + number);
            }
            try {
                return VersionJson.read(snapshot.bytes());
            } catch (IOException e) {
                throw refused("the znode of version " + number + " has other data");
            }
        }));
    }

    private ConfigRefusedException refused(String why) {
        return new ConfigRefusedException(RecipeUtils.context("configure", path, client), why, null);
    }

    /** Reads the last state before {@code current} was deleted, without a version that was being rolled out. */
    CompletableFuture<ConfigState> lastState() {
        return NodeWatch.readAsync(client, path)
                .thenCompose(parent -> numbers()
                        .thenCompose(numbers -> numbers.isEmpty()
                                ? CompletableFuture.completedFuture(ConfigState.NONE)
                                : version(activeNumber(parent, numbers))
                                        .thenApply(version -> new ConfigState(version, numbers.last(), null))));
    }

    private static long activeNumber(NodeSnapshot parent, SortedSet<Long> numbers) {
        String mark = new String(parent.bytes(), StandardCharsets.UTF_8);
        long marked = mark.matches("[0-9]{1,18}") ? Long.parseLong(mark) : Long.MAX_VALUE;
        SortedSet<Long> candidates = marked == Long.MAX_VALUE ? numbers : numbers.headSet(marked + 1);
        return candidates.isEmpty() ? 0 : candidates.last();
    }

    /** Removes some of the oldest versions if there are more than a maximum, but never the active or the staged one. */
    void prune(int max, ConfigStateUpdater updater) {
        // A version that becomes active after the second read is already staged then, or newer than all numbers of the
        // first read.
        numbers().thenAccept(numbers -> {
            if (numbers.size() > max) {
                updater.readAsync()
                        .thenAccept(now -> numbers.stream()
                                .limit(Math.min(REMOVED_AT_ONCE_MAX, numbers.size() - max))
                                .filter(number -> now.current().number() != number && !now.stages(number))
                                .forEach(this::remove));
            }
        });
    }

    private void remove(long number) {
        client.deleteAsync(path(number)).whenComplete((done, error) -> {
            if (error != null && !(error instanceof NoNodeException)) {
                LOG.debug("an old version was not removed path={} error={}", path(number), error.toString());
            }
        });
    }
}
