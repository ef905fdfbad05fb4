package dev.baton.recipes.lock;

import dev.baton.client.Transaction;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.EventFutures;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A handle that is held as long as all of its parts are. */
abstract class CompositeHandle extends DerivedHandle {
    private final CompletableFuture<Void> revocation = new CompletableFuture<>();
    private final EventFutures<Void> revocationFutures = new EventFutures<>(this::observeRevocation);

    /** The states that the parts have reported; guarded by this. */
    private final List<LockState> reported;

    /**
     * {@code LOST} or {@code RELEASED}, whichever happened to a part first; otherwise null. The parts are released one
     * by one, so one can still be lost after another has been released. Guarded by this.
     */
    private @Nullable LockState finalState;

    CompositeHandle(String lockPath, RecipeContext context, List<? extends LockHandle> parts) {
        super(lockPath, context, parts);
        this.reported = new ArrayList<>(Collections.nCopies(parts.size(), LockState.HELD));
        for (int i = 0; i < parts.size(); i++) {
            int index = i;
            LockHandle part = parts.get(i);
            AbstractHandle.of(part).follow(Runnable::run, state -> partChanged(index, state));
            CallbackFuture.sourceOf(part.lost()).thenAccept(this::partLost);
            CallbackFuture.sourceOf(part.revocationRequested()).thenRun(() -> revocation.complete(null));
        }
    }

    private synchronized void partChanged(int index, LockState state) {
        LockState before = worstOf(reported);
        reported.set(index, state);
        LockState after = worstOf(reported);
        if (isFinal(after)) {
            end(after);
        } else if (after != before) {
            publish(after);
        }
    }

    private static boolean isFinal(LockState state) {
        return state == LockState.LOST || state == LockState.RELEASED;
    }

    /** Sets the handle's final state unless it already has one, and returns the final state. */
    private synchronized LockState end(LockState state) {
        if (finalState != null) {
            return finalState;
        }
        finalState = state;
        publish(state);
        return state;
    }

    private void partLost(LostReason reason) {
        if (end(LockState.LOST) == LockState.LOST && lost.complete(reason)) {
            // While a closing client waits for the holder, the other parts must not be given away either.
            notInUse().thenRun(this::releaseZnodes);
        }
    }

    @Override
    public List<ExclusiveHold> exclusiveHolds() {
        return parts.stream().flatMap(part -> part.exclusiveHolds().stream()).toList();
    }

    public LockState state() {
        LockState now = worstOf(parts.stream().map(LockHandle::state).toList());
        return isFinal(now) ? end(now) : now;
    }

    private static LockState worstOf(List<LockState> ofParts) {
        for (LockState worst : List.of(LockState.LOST, LockState.RELEASED, LockState.SUSPENDED)) {
            if (ofParts.contains(worst)) {
                return worst;
            }
        }
        return LockState.HELD;
    }

    @Override
    public boolean isHeld() {
        return parts.stream().allMatch(LockHandle::isHeld);
    }

    @Override
    public void requireHeld() {
        parts.forEach(LockHandle::requireHeld);
    }

    @Override
    public Duration remainingLease() {
        return parts.stream()
                .map(LockHandle::remainingLease)
                .min(Duration::compareTo)
                .orElseThrow();
    }

    public CompletableFuture<Void> revocationRequested() {
        return revocationFutures.get();
    }

    private CompletableFuture<Void> observeRevocation() {
        return context.observe(revocation, callbacks);
    }

    @Override
    public Transaction fence(Transaction transaction) {
        Transaction guarded = transaction;
        for (int i = parts.size() - 1; i >= 0; i--) {
            guarded = parts.get(i).fence(guarded);
        }
        return guarded;
    }

    @Override
    void releaseZnodes() {
        for (int i = parts.size() - 1; i >= 0; i--) {
            parts.get(i).release();
        }
    }

    public CompletableFuture<Void> releaseAsync() {
        release();
        return context.callNow(() -> CompletableFuture.allOf(parts.stream()
                .map(part -> CallbackFuture.sourceOf(part.releaseAsync()))
                .toArray(CompletableFuture<?>[]::new)));
    }

    @Override
    public String toString() {
        return "LockHandle" + parts;
    }
}
