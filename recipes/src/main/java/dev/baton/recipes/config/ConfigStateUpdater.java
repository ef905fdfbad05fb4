package dev.baton.recipes.config;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.Transaction;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BadVersionException;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import dev.baton.data.CreateMode;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Changes the znode {@code current} by compare-and-set, and repeats that after conflicts. One transaction writes a new
 * version to this znode and to the history.
 */
final class ConfigStateUpdater {
    /** The assumed time of one publication, for the pause after a conflict. */
    private static final long PUBLICATION_NANOS = 1_000_000;

    private static final Duration FUNCTION_MARGIN = Duration.ofMillis(100);

    /** The position of the create of the new version in the transaction. */
    private static final int VERSION_INDEX = 2;

    private final BatonClient client;
    private final Callbacks callbacks;
    private final String path;
    private final VersionHistory history;

    /**
     * The result of a change.
     *
     * @param state the next state; null if there is nothing to change
     * @param version the version for the caller
     * @param isNew whether the version must be added to the history
     */
    record Next(@Nullable ConfigState state, ConfigVersion version, boolean isNew) {}

    ConfigStateUpdater(BatonClient client, String path) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.path = RecipeUtils.path(path);
        this.history = new VersionHistory(this.client, ZnodePath.child(path, "versions"));
    }

    BatonClient client() {
        return client;
    }

    Callbacks callbacks() {
        return callbacks;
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

    String acknowledgements() {
        return ZnodePath.child(path, "acks");
    }

    /** Returns the exception for calls that still wait when the client is closed. */
    ClientClosedException closed() {
        return new ClientClosedException(context(), Applied.NO);
    }

    CompletableFuture<ConfigState> readAsync() {
        return RecipeUtils.unwrapFailures(NodeWatch.readAsync(client, current()).thenCompose(this::stateOf));
    }

    /** Returns the state of the znode. If another client has deleted or emptied it, the history has the last state. */
    private CompletableFuture<ConfigState> stateOf(NodeSnapshot snapshot) {
        return snapshot.bytes().length == 0 ? history.lastState() : CompletableFuture.completedFuture(parse(snapshot));
    }

    /**
     * Changes the state.
     *
     * @param change returns the next state, or throws {@link ConfigRefusedException}. The updater can call it several
     *     times; a new version must get the same id each time
     */
    CompletableFuture<ConfigVersion> change(Duration timeout, Function<ConfigState, Next> change) {
        CompletableFuture<ConfigVersion> result = new CompletableFuture<>();
        long deadline = System.nanoTime() + RecipeTimer.boundedNanos(RecipeUtils.positive(timeout));
        attempt(new Attempt(change, deadline, result, new AtomicLong()), 1);
        RecipeUtils.onTimeout(
                result,
                timeout.plus(FUNCTION_MARGIN),
                () -> result.completeExceptionally(
                        new OutcomeUnknownException(context(), "a function of the caller has not returned")));
        return result;
    }

    /**
     * A change that has not ended.
     *
     * @param taken the largest number that another version in the history unexpectedly has
     */
    private record Attempt(
            Function<ConfigState, Next> change,
            long deadline,
            CompletableFuture<ConfigVersion> result,
            AtomicLong taken) {
        /** Returns the timeout of the next request. */
        Duration requestTimeout() {
            return RecipeUtils.requestLimit(deadline - System.nanoTime());
        }
    }

    private void attempt(Attempt attempt, int number) {
        NodeWatch.readAsync(client, current(), attempt.requestTimeout())
                .thenCompose(snapshot -> stateOf(snapshot)
                        .thenAcceptAsync(now -> propose(attempt, number, snapshot, now), RecipeTimer::background))
                .whenComplete((done, error) -> {
                    if (error != null) {
                        retry(attempt, number, CallbackFuture.unwrapped(error));
                    }
                });
    }

    private void propose(Attempt attempt, int number, NodeSnapshot snapshot, ConfigState now) {
        try {
            commit(
                    attempt,
                    number,
                    snapshot,
                    attempt.change().apply(now.after(attempt.taken().get())));
        } catch (Throwable refused) {
            attempt.result().completeExceptionally(refused);
        }
    }

    private void commit(Attempt attempt, int number, NodeSnapshot snapshot, Next next) {
        ConfigState state = next.state();
        if (state == null) {
            attempt.result().complete(next.version());
            return;
        }
        byte[] json = ConfigStateJson.write(state);
        Transaction change = client.withTimeout(attempt.requestTimeout()).transaction();
        change = snapshot.exists()
                ? change.setData(current(), json, snapshot.version())
                : change.create(current(), json);
        change = change.setData(history.path(), VersionHistory.mark(state.current()), -1);
        ConfigVersion version = next.version();
        if (next.isNew()) {
            change = change.create(history.path(version.number()), VersionJson.write(version));
        }
        change.commitAsync().whenComplete((done, error) -> {
            if (error == null) {
                attempt.result().complete(version);
            } else if (next.isNew() && error instanceof BatonException known && known.applied() == Applied.UNKNOWN) {
                findOut(attempt, number, version, error);
            } else if (error instanceof NoNodeException) {
                createParents(attempt.requestTimeout())
                        .whenComplete((made, failure) -> retry(attempt, number, failure));
            } else {
                if (error instanceof NodeExistsException taken && taken.opIndex() == VERSION_INDEX) {
                    // Another client has just published it, or an operator has restored an old znode.
                    attempt.taken().set(version.number());
                }
                retry(attempt, number, error);
            }
        });
    }

    /** Finds out whether a version was published. Exactly then, the history has it with its id. */
    private void findOut(Attempt attempt, int number, ConfigVersion own, Throwable unknown) {
        RecipeUtils.retry(
                        attempt.requestTimeout(), left -> NodeWatch.readAsync(client, history.path(own.number()), left))
                .whenComplete((snapshot, error) -> {
                    if (error != null) {
                        attempt.result()
                                .completeExceptionally(
                                        new OutcomeUnknownException(context(), "and there was no time to find out"));
                    } else if (snapshot.exists() && isOwn(snapshot, own)) {
                        attempt.result().complete(own);
                    } else {
                        retry(attempt, number, unknown);
                    }
                });
    }

    private static boolean isOwn(NodeSnapshot snapshot, ConfigVersion own) {
        try {
            return VersionJson.read(snapshot.bytes()).id().equals(own.id());
        } catch (IOException e) {
            return false;
        }
    }

    private void retry(Attempt attempt, int number, @Nullable Throwable error) {
        boolean conflict =
                error == null || error instanceof BadVersionException || error instanceof NodeExistsException;
        boolean retryable = conflict || (error instanceof BatonException known && known.retryable());
        long pause = conflict ? RecipeTimer.contentionNanos(PUBLICATION_NANOS) : RecipeTimer.pauseNanos(number);
        if (!retryable || attempt.deadline() - System.nanoTime() - pause <= 0) {
            attempt.result().completeExceptionally(conflict ? RecipeUtils.deadlineExceeded(context(), client) : error);
            return;
        }
        var unused = RecipeTimer.afterNanos(pause, () -> attempt(attempt, number + 1));
    }

    private CompletableFuture<Void> createParents(Duration timeout) {
        return RecipeUtils.unwrapFailures(RecipeUtils.ensureExists(
                client.withTimeout(timeout),
                history.path(),
                new byte[0],
                CreateOptions.of(CreateMode.PERSISTENT).withParents()));
    }

    private ConfigState parse(NodeSnapshot snapshot) {
        try {
            return ConfigStateJson.read(snapshot.bytes());
        } catch (IOException e) {
            throw refused("the znode has other data", e);
        }
    }

    ConfigRefusedException refused(String why, @Nullable Throwable cause) {
        return new ConfigRefusedException(context(), why, cause);
    }

    private ErrorContext context() {
        return RecipeUtils.context("configure", path, client);
    }
}
