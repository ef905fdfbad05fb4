package dev.baton.recipes.lock;

import dev.baton.client.event.ListenerRegistration;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.OrderedNotifier;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A handle whose state follows that of other handles. These can also be implementations of the application. */
abstract sealed class DerivedHandle implements LockHandle permits CohortHandle, MultiHandle {
    final CompletableFuture<LostReason> lost = new CompletableFuture<>();
    final OrderedNotifier<LockState> states = new OrderedNotifier<>(LockState.HELD);
    final Callbacks callbacks;

    /** @param source the handle whose callback thread this one uses */
    DerivedHandle(LockHandle source) {
        if (source instanceof NodeHandle node) {
            callbacks = node.held.callbacks();
        } else {
            callbacks = source instanceof DerivedHandle derived ? derived.callbacks : Callbacks.withoutClient();
        }
    }

    /**
     * Follows a handle without the callback thread. The listener must be fast and run no code of the user. It receives
     * the current state first, and runs on any thread, one call at a time.
     */
    static ListenerRegistration follow(LockHandle handle, Consumer<LockState> listener) {
        if (handle instanceof DerivedHandle derived) {
            ListenerRegistration registration = derived.states.subscribe(listener);
            derived.states.deliver();
            return registration;
        }
        return handle instanceof NodeHandle node ? node.held.addListener(listener) : handle.addListener(listener);
    }

    @Override
    public final CompletableFuture<LostReason> lost() {
        return callbacks.result(lost.copy());
    }

    @Override
    public final ListenerRegistration addListener(Consumer<LockState> listener) {
        return callbacks.subscribe(states, listener);
    }
}
