package dev.baton.recipes.lock;

import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.node.Listeners;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** A handle whose state is derived from other handles, which may be implemented by the application. */
abstract sealed class DerivedHandle implements LockHandle permits CohortHandle, MultiHandle {
    final CompletableFuture<LostReason> lost = new CompletableFuture<>();
    final Listeners<LockState> states = new Listeners<>(LockState.HELD);
    final RecipeContext context;

    /**
     * Creates a handle whose listeners run on the callback thread of another handle's client.
     *
     * @param source the handle whose client provides the callback thread
     */
    DerivedHandle(LockHandle source) {
        context = contextOf(source);
    }

    /** Returns the context of the client that holds a lock; for several locks, that of the first one. */
    static RecipeContext contextOf(LockHandle handle) {
        if (handle instanceof NodeHandle node) {
            return node.held.context();
        }
        return handle instanceof DerivedHandle derived ? derived.context : RecipeContext.withoutClient();
    }

    /**
     * Listens to a handle, bypassing the callback thread. The listener receives the current state first.
     *
     * @param thread the executor that runs the listener; see {@link Listeners#add}
     */
    static ListenerRegistration follow(LockHandle handle, Executor thread, Consumer<LockState> listener) {
        if (handle instanceof DerivedHandle derived) {
            return derived.states.add(thread, listener);
        }
        return handle instanceof NodeHandle node
                ? node.held.addListener(thread, listener)
                : handle.addListener(state -> thread.execute(() -> listener.accept(state)));
    }

    /** Notifies the listeners of a state. Nothing is published after a final state. */
    final void publish(LockState state) {
        if (state == LockState.LOST || state == LockState.RELEASED) {
            states.end(state);
        } else {
            states.publish(state);
        }
    }

    @Override
    public final CompletableFuture<LostReason> lost() {
        return context.observe(lost);
    }

    @Override
    public final ListenerRegistration addListener(Consumer<LockState> listener) {
        return states.add(context::callback, listener);
    }
}
