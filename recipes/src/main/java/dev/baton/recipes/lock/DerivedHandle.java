package dev.baton.recipes.lock;

import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.EventFutures;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.node.Listeners;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** A handle whose state is derived from other handles. */
abstract class DerivedHandle extends AbstractHandle {
    final CompletableFuture<LostReason> lost = new CompletableFuture<>();
    private final Listeners<LockState> states = new Listeners<>(LockState.HELD);
    private final EventFutures<LostReason> lossFutures = new EventFutures<>(this::observeLoss);

    /** The underlying handles, in acquisition order. */
    final List<LockHandle> parts;

    DerivedHandle(String lockPath, RecipeContext context, List<? extends LockHandle> parts) {
        super(lockPath, context);
        this.parts = List.copyOf(parts);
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
    final List<NodeHandle> nodes() {
        return parts.stream()
                .flatMap(part -> AbstractHandle.of(part).nodes().stream())
                .toList();
    }

    @Override
    final CompletableFuture<LostReason> loss() {
        return lost;
    }

    @Override
    final long nanosUntilSuspension() {
        return parts.stream()
                .mapToLong(part -> AbstractHandle.of(part).nanosUntilSuspension())
                .min()
                .orElseThrow();
    }

    @Override
    public final CompletableFuture<LostReason> lost() {
        return lossFutures.get();
    }

    private CompletableFuture<LostReason> observeLoss() {
        return context.observe(lost, callbacks);
    }

    @Override
    final ListenerRegistration follow(Executor thread, Consumer<LockState> listener) {
        return states.add(thread, listener);
    }
}
