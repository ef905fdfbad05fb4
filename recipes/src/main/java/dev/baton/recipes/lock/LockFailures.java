package dev.baton.recipes.lock;

import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.internal.contention.HeldNode;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.wire.path.ZnodePath;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Creates the exceptions for failed acquisitions and for locks that are no longer held. */
final class LockFailures {
    private LockFailures() {}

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
