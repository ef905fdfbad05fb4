package dev.baton.recipes.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.contention.ContentionSpec;
import dev.baton.recipes.internal.contention.HeldNode;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.statemachine.ContentionCommands.NotAdmittedReason;
import dev.baton.wire.path.ZnodePath;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Creates the exceptions for failed acquisitions and for locks that are no longer held. */
final class LockFailures {
    private LockFailures() {}

    /** Returns the exception for a participant that gave up or failed before it was admitted. */
    static Throwable notAdmitted(
            BatonClient client, ContentionSpec spec, NotAdmittedReason reason, @Nullable Throwable cause) {
        ErrorContext context = Failures.context("lock", spec.parent(), client);
        return switch (reason) {
            case CANCELLED -> new CancellationException("the acquisition of " + spec.parent() + " was cancelled");
            case REPLACED_NODE_GONE -> new LockLostException(context, "the write lock was lost");
            case BUSY, TIMEOUT -> new IllegalStateException("unexpected outcome of an acquisition: " + reason);
            case CLOSED, REFUSED -> cause != null ? cause : new ClientClosedException(context, Applied.NO);
        };
    }

    /** Returns the exception for a participant that lost its znode before the caller received the handle. */
    static Throwable lostDuringAcquisition(BatonClient client, ContentionSpec spec, LostReason reason) {
        return new LockLostException(
                Failures.context("lock", spec.parent(), client), "the lock was lost during acquisition: " + reason);
    }

    /** Returns the exception, with the caller's stack trace, for a znode that the client cannot prove it holds. */
    static RuntimeException notHeld(HeldNode held) {
        LockState now = held.state();
        return Failures.withStackTrace(new LockLostException(
                Failures.context("lock", ZnodePath.parent(held.path()), held.client()),
                now == LockState.LOST || now == LockState.RELEASED
                        ? now.toString()
                        : "the session lease has run out; " + Failures.describeState(held.client())));
    }

    /**
     * Converts an acquisition's result to an optional, mapping a {@link LockTimeoutException} to empty.
     *
     * @param release releases a handle that arrives after the result has been cancelled
     */
    static <H> CompletableFuture<Optional<H>> emptyAfterTimeout(CompletableFuture<H> acquisition, Consumer<H> release) {
        CompletableFuture<Optional<H>> outcome = acquisition
                .thenApply(Optional::of)
                .exceptionallyCompose(error -> CallbackFuture.unwrapped(error) instanceof LockTimeoutException
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(error));
        return Futures.cancelling(acquisition, outcome, taken -> taken.ifPresent(release));
    }
}
