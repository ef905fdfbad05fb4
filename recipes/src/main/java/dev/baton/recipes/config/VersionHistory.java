package dev.baton.recipes.config;

import dev.baton.client.BatonClient;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.NodeWatch;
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

/**
 * The published versions of a configuration, one znode each. Their parent stores the number of the active version, so
 * that the store can restore the {@code current} znode if another client deletes it.
 */
final class VersionHistory {
    private static final SafeLogger LOG = SafeLogger.of(VersionHistory.class);
    private static final String FORMAT = "%010d";
    private static final int REMOVED_AT_ONCE_MAX = 100;

    private final BatonClient client;
    private final String path;
    private final FailureLog failures;

    VersionHistory(BatonClient client, String path) {
        this.client = client;
        this.path = path;
        this.failures = new FailureLog(LOG, path);
    }

    String path() {
        return path;
    }

    String path(long number) {
        return ZnodePath.child(path, String.format(Locale.ROOT, FORMAT, number));
    }

    /** Returns the data to store in the parent znode to mark a version as active. */
    static byte[] mark(ConfigVersion active) {
        return String.valueOf(active.number()).getBytes(StandardCharsets.UTF_8);
    }

    /** Reads the numbers of all versions. */
    CompletableFuture<SortedSet<Long>> numbers() {
        return Futures.unwrapFailures(client.getChildrenAsync(path).handle((children, error) -> {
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
                : version(NodeWatch.readEvenIfReadOnlyAsync(client, path(number)), number);
    }

    /**
     * Reads a version for use in an update. The read is confirmed by a quorum, so that a deposed leader cannot hide the
     * version.
     */
    CompletableFuture<ConfigVersion> version(long number, Duration timeout) {
        return number == 0
                ? CompletableFuture.completedFuture(ConfigVersion.NONE)
                : version(NodeWatch.readConfirmedAsync(client.withTimeout(timeout), path(number), true), number);
    }

    private CompletableFuture<ConfigVersion> version(CompletableFuture<NodeSnapshot> read, long number) {
        return Futures.unwrapFailures(read.thenApply(snapshot -> {
            if (!snapshot.exists()) {
                throw refused("there is no version " + number);
            }
            try {
                return VersionJson.read(snapshot.bytes());
            } catch (IOException e) {
                throw refused("the znode of version " + number + " does not contain a valid version");
            }
        }));
    }

    private ConfigRefusedException refused(String why) {
        return new ConfigRefusedException(Failures.context("configure", path, client), why, null);
    }

    /**
     * Reconstructs the last state before {@code current} was deleted, except for any version that was being rolled out.
     */
    CompletableFuture<ConfigState> lastState() {
        return NodeWatch.readEvenIfReadOnlyAsync(client, path)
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

    /**
     * Prunes the oldest versions if there are more than {@code max}. Never removes the active or the staged version.
     */
    void prune(int max, ConfigStateUpdater updater) {
        // Read the version numbers before the current state. That way, a version that becomes active in the meantime is
        // never pruned: it is either staged in the state we read, or newer than all the numbers we read.
        numbers()
                .thenCompose(numbers -> numbers.size() <= max
                        ? CompletableFuture.completedFuture(null)
                        : updater.readAsync()
                                .thenAccept(now -> numbers.stream()
                                        .limit(Math.min(REMOVED_AT_ONCE_MAX, numbers.size() - max))
                                        .filter(number -> now.current().number() != number && !now.stages(number))
                                        .forEach(this::remove)))
                .whenComplete((done, error) -> {
                    if (error != null) {
                        failures.failed("cannot list old versions; the history may grow beyond its limit", error);
                    }
                });
    }

    private void remove(long number) {
        client.deleteAsync(path(number)).whenComplete((done, error) -> {
            if (error != null && !(error instanceof NoNodeException)) {
                failures.failed("cannot delete version " + number + "; the history may grow beyond its limit", error);
            }
        });
    }
}
