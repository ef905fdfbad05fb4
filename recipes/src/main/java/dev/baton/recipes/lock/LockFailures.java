package dev.baton.recipes.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.contention.ContentionSpec;
import dev.baton.recipes.internal.contention.HeldNode;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.ContentionCommands.NotAdmittedReason;
import dev.baton.wire.path.ZnodePath;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Makes the exceptions of an acquisition that fails and of a lock that is not held. */
final class LockFailures {
    private LockFailures() {}

    /** Returns the error of a participation that has ended without an admission. */
    static Throwable notAdmitted(
            BatonClient client, ContentionSpec spec, NotAdmittedReason reason, @Nullable Throwable cause) {
        ErrorContext context = RecipeUtils.context("lock", spec.parent(), client);
        return switch (reason) {
            case TIMEOUT -> new LockTimeoutException(context, spec.timeout(), RecipeUtils.describeState(client));
            case CANCELLED -> new CancellationException("the acquisition of " + spec.parent() + " was cancelled");
            case REPLACED_NODE_GONE -> new LockLostException(context, "the write lock was lost");
            case NOT_OURS -> new LockLostException(context, "this session does not hold it");
            case BUSY ->
                spec.existing() != null
                        ? new LockLostException(context, "this session only waited for it, and waits no longer")
                        : new IllegalStateException("an acquisition that waits cannot end with BUSY");
            case CLOSED, REFUSED -> cause != null ? cause : new ClientClosedException(context, Applied.NO);
        };
    }

    /** Returns the error of a participant that has lost its znode before the caller received the handle. */
    static Throwable lostDuringAcquisition(BatonClient client, ContentionSpec spec, LostReason reason) {
        return new LockLostException(
                RecipeUtils.context("lock", spec.parent(), client), "lost during its acquisition: " + reason);
    }

    /** Returns the error for a znode that the client cannot prove to hold, with the stack of the caller. */
    static RuntimeException notHeld(HeldNode held) {
        LockState now = held.state();
        return RecipeUtils.withStackTrace(new LockLostException(
                RecipeUtils.context("lock", ZnodePath.parent(held.path()), held.client()),
                now == LockState.HELD ? "the session lease has ended" : now.toString()));
    }

    /** Returns the result of an acquisition, which is empty after a {@link LockTimeoutException}. */
    static CompletableFuture<Optional<LockHandle>> emptyAfterTimeout(CompletableFuture<LockHandle> acquisition) {
        CompletableFuture<Optional<LockHandle>> outcome = acquisition
                .thenApply(Optional::of)
                .exceptionallyCompose(error -> CallbackFuture.unwrapped(error) instanceof LockTimeoutException
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(error));
        return RecipeUtils.cancelling(acquisition, outcome, taken -> taken.ifPresent(LockHandle::release));
    }
}
