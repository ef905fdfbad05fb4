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
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The published versions of a configuration, one znode each. */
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

    /** Reads the latest version, or {@link ConfigVersion#NONE} if the history is empty. */
    CompletableFuture<ConfigVersion> latest() {
        return numbers().thenCompose(numbers -> version(numbers.isEmpty() ? 0 : numbers.last()));
    }

    /** Prunes the oldest versions if there are more than {@code max}. Removes only those before the active one. */
    void prune(int max, long active) {
        numbers()
                .thenAccept(numbers -> numbers.headSet(active).stream()
                        .limit(Math.min(REMOVED_AT_ONCE_MAX, Math.max(0, numbers.size() - max)))
                        .forEach(this::remove))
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
