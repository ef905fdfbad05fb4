package dev.baton.recipes.lock;

import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.DistributedLease;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** What the implementations of {@link LockHandle} and {@link MultiLockHandle} have in common. */
abstract class AbstractHandle implements DistributedLease {
    /** The path of the lock, for error messages. */
    final String lockPath;

    final RecipeContext context;

    /** Runs this handle's listeners, and completes its futures that tell the holder to stop. */
    final Executor callbacks;

    AbstractHandle(String lockPath, RecipeContext context) {
        this.lockPath = lockPath;
        this.context = context;
        this.callbacks = context.newHolderQueue();
    }

    /** Returns the implementation of a handle that one of Baton's locks has returned. */
    static AbstractHandle of(LockHandle handle) {
        return (AbstractHandle) handle;
    }

    /** Returns the time until the handle is suspended, unless the lease is renewed first. */
    abstract long nanosUntilSuspension();

    /**
     * Listens to the state, bypassing the user's listeners. The listener receives the current state first.
     *
     * @param thread the executor that runs the listener
     */
    abstract ListenerRegistration follow(Executor thread, Consumer<LockState> listener);

    /**
     * Keeps the sessions behind this handle open until a task has returned; see {@link RecipeContext#keepSessionUntil}.
     */
    abstract void keepSessionUntil(CompletableFuture<?> returned);

    public abstract CompletableFuture<LostReason> lost();

    public final ListenerRegistration addListener(Consumer<LockState> listener) {
        return follow(callbacks, listener);
    }

    public final void onLost(Consumer<LostReason> action) {
        lost().thenAccept(action).exceptionally(error -> {
            SafeLogger.of(LockHandle.class).warn("an onLost callback threw an exception lock={}", this, error);
            return null;
        });
    }
}
