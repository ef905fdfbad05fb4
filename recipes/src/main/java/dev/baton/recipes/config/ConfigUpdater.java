package dev.baton.recipes.config;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.Transaction;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BadVersionException;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.CreateMode;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Updates the {@code current} znode by compare-and-set, retrying on conflicts. A new version is written to this znode
 * and to the history in one transaction. Confined to the event loop.
 */
final class ConfigUpdater {
    /** The assumed duration of one publication, which scales the backoff after a conflict. */
    private static final long PUBLICATION_NANOS = 1_000_000;

    private static final Duration FUNCTION_MARGIN = Duration.ofMillis(100);

    /** The index in the transaction of the operation that creates the new version. */
    private static final int VERSION_INDEX = 1;

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final VersionHistory history;
    private CompletableFuture<Void> earlierChanges = CompletableFuture.completedFuture(null);

    /** Builds the version to publish. The updater calls it again after each conflict. */
    interface Change {
        /**
         * Returns the successor of the active version, with the given number.
         *
         * @throws ConfigRefusedException if it must not be published
         */
        ConfigVersion apply(ConfigVersion active, long number);
    }

    ConfigUpdater(BatonClient client, String path) {
        this.context = RecipeContext.of(client);
        this.client = context.client();
        this.path = Arguments.path(path);
        this.history = new VersionHistory(this.client, ZnodePath.child(path, "versions"));
    }

    BatonClient client() {
        return client;
    }

    RecipeContext context() {
        return context;
    }

    String path() {
        return path;
    }

    String current() {
        return ZnodePath.child(path, "current");
    }

    VersionHistory history() {
        return history;
    }

    String acknowledgments() {
        return ZnodePath.child(path, "acks");
    }

    /** Returns the exception for calls that are still pending when the client is closed. */
    ClientClosedException closed() {
        return new ClientClosedException(errorContext(), Applied.NO);
    }

    CompletableFuture<ConfigVersion> readAsync() {
        return Futures.unwrapFailures(
                NodeWatch.readEvenIfReadOnlyAsync(client, current()).thenCompose(this::activeVersion));
    }

    /**
     * Returns the version in the znode. If the znode has been deleted or emptied, falls back to the latest version
     * in the history.
     */
    private CompletableFuture<ConfigVersion> activeVersion(NodeSnapshot snapshot) {
        return snapshot.bytes().length == 0 ? history.latest() : CompletableFuture.completedFuture(parse(snapshot));
    }

    /** Publishes the version that a change returns, after the changes of all earlier calls. */
    CompletableFuture<ConfigVersion> publish(Duration timeout, Change change) {
        context.checkOnLoop();
        long deadline = System.nanoTime() + RecipeContext.nanos(Arguments.positive(timeout));
        Attempt attempt = new Attempt(change, deadline);
        // Wait for the earlier calls. Concurrent changes conflict, and their retries would apply them in any order.
        CompletableFuture<Void> turn = earlierChanges;
        earlierChanges = CompletableFuture.allOf(turn, attempt.result.handle((version, error) -> version));
        turn.thenRun(() -> context.execute(() -> attempt(attempt, 1)));
        // Each request has its own timeout. This overall timeout also covers the user's validator and update function,
        // and may fire first after a process pause.
        context.onTimeout(
                attempt.result,
                timeout.plus(FUNCTION_MARGIN),
                () -> fail(
                        attempt,
                        new DeadlineExceededException(
                                errorContext(),
                                "the timeout expired. Check the connection, and whether a validator or an update function blocks")));
        return attempt.result;
    }

    /** A change in progress. */
    private static final class Attempt {
        final Change change;
        final long deadline;
        final CompletableFuture<ConfigVersion> result = new CompletableFuture<>();

        /** Whether a write is in flight, or has ended with an unknown outcome. */
        boolean mayBeApplied;

        /** The last version number that turned out to be in use already. The next attempt picks a higher one. */
        long taken;

        Attempt(Change change, long deadline) {
            this.change = change;
            this.deadline = deadline;
        }

        /** Returns the timeout of the next request. */
        Duration requestTimeout() {
            return Requests.requestLimit(deadline - System.nanoTime());
        }
    }

    /**
     * Returns the client to use for a call's writes. It sends nothing once the call has timed out or been cancelled.
     */
    private BatonClient clientFor(Attempt attempt) {
        return context.clientForCall(attempt.result::isDone)
                .withTimeout(Duration.ofNanos(Math.max(1, attempt.deadline - System.nanoTime())));
    }

    private void attempt(Attempt attempt, int number) {
        if (attempt.result.isDone()) {
            return;
        }
        NodeWatch.readAsync(client, current(), attempt.requestTimeout())
                .thenCompose(snapshot ->
                        activeVersion(snapshot).thenAccept(active -> propose(attempt, number, snapshot, active)))
                .whenComplete((done, error) -> {
                    if (error != null) {
                        retry(attempt, number, CallbackFuture.unwrapped(error));
                    }
                });
    }

    private void propose(Attempt attempt, int number, NodeSnapshot snapshot, ConfigVersion active) {
        if (attempt.result.isDone()) {
            return;
        }
        long versionNumber = Math.max(active.number(), attempt.taken) + 1;
        // Run the change off the event loop, because it calls the user's validator and update function.
        context.offload(() -> attempt.change.apply(active, versionNumber), attempt.result)
                .thenAccept(next -> commit(attempt, number, snapshot, next))
                .whenComplete((done, refused) -> {
                    if (refused != null && !attempt.result.isDone()) {
                        confirmRefusal(attempt, number, snapshot, CallbackFuture.unwrapped(refused));
                    }
                });
    }

    /**
     * Fails a refused change, after re-reading the active version with a quorum sync. A write's version check
     * would reveal a stale read from a deposed leader, but without a write, the read has to be confirmed.
     */
    private void confirmRefusal(Attempt attempt, int number, NodeSnapshot basis, Throwable refusal) {
        NodeWatch.readConfirmedAsync(clientFor(attempt), current(), true).whenComplete((confirmed, error) -> {
            if (error == null && confirmed.equals(basis)) {
                fail(attempt, refusal);
            } else {
                retry(attempt, number, error);
            }
        });
    }

    private void commit(Attempt attempt, int number, NodeSnapshot snapshot, ConfigVersion version) {
        byte[] json = VersionJson.write(version);
        Transaction change = clientFor(attempt).transaction();
        change = snapshot.exists()
                ? change.setData(current(), json, snapshot.version())
                : change.create(current(), json);
        change = change.create(history.path(version.number()), json);
        attempt.mayBeApplied = true;
        change.commitAsync().whenComplete((done, error) -> {
            attempt.mayBeApplied = Failures.isOutcomeUnknown(error);
            if (error == null) {
                attempt.result.complete(version);
            } else if (attempt.mayBeApplied) {
                fail(attempt, error);
            } else if (error instanceof NoNodeException) {
                createParents(attempt).whenComplete((made, failure) -> retry(attempt, number, failure));
            } else if (error instanceof NodeExistsException taken && taken.opIndex() == VERSION_INDEX) {
                // The version number is taken: another client has just published it, or an operator has restored an old
                // znode.
                attempt.taken = version.number();
                retry(attempt, number, error);
            } else {
                retry(attempt, number, error);
            }
        });
    }

    /** Fails a change with this error, or with an unknown outcome if its write may have been applied. */
    private void fail(Attempt attempt, Throwable error) {
        attempt.result.completeExceptionally(
                attempt.mayBeApplied
                        ? new OutcomeUnknownException(
                                errorContext(), "the write got no reply; " + Failures.describeState(client))
                        : error);
    }

    private void retry(Attempt attempt, int number, @Nullable Throwable error) {
        boolean conflict =
                error == null || error instanceof BadVersionException || error instanceof NodeExistsException;
        boolean retryable = conflict || (error instanceof BatonException known && known.retryable());
        long pause = conflict ? Requests.contentionNanos(PUBLICATION_NANOS) : Requests.backoffNanos(number);
        if (!retryable || attempt.deadline - System.nanoTime() - pause <= 0) {
            fail(attempt, error == null || conflict ? Failures.deadlineExceeded(errorContext(), client) : error);
            return;
        }
        context.scheduleNanos(pause, () -> attempt(attempt, number + 1));
    }

    private CompletableFuture<Void> createParents(Attempt attempt) {
        return Futures.unwrapFailures(Requests.ensureExists(
                clientFor(attempt),
                history.path(),
                new byte[0],
                CreateOptions.of(CreateMode.PERSISTENT).withParents()));
    }

    private ConfigVersion parse(NodeSnapshot snapshot) {
        try {
            return VersionJson.read(snapshot.bytes());
        } catch (IOException e) {
            throw refused("the znode does not contain a valid configuration", e);
        }
    }

    ConfigRefusedException refused(String why, @Nullable Throwable cause) {
        return new ConfigRefusedException(errorContext(), why, cause);
    }

    private ErrorContext errorContext() {
        return Failures.context("configure", path, client);
    }
}
