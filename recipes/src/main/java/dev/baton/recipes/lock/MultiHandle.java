package dev.baton.recipes.lock;

import dev.baton.client.Transaction;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The handle of a {@link MultiLock} or of several permits: the handles of the parts, in the order of their acquisition.
 */
final class MultiHandle extends DerivedHandle {
    private final List<LockHandle> parts;
    private final CompletableFuture<Void> revocation = new CompletableFuture<>();

    // guarded by this
    private LockState last = LockState.HELD;

    MultiHandle(List<LockHandle> parts) {
        super(parts.get(0));
        this.parts = List.copyOf(parts);
        for (LockHandle part : this.parts) {
            follow(part, state -> partChanged());
            CallbackFuture.sourceOf(part.lost()).thenAccept(this::partLost);
            CallbackFuture.sourceOf(part.revocationRequested()).thenRun(() -> revocation.complete(null));
        }
    }

    private void partChanged() {
        synchronized (this) {
            LockState now = state();
            if (now == last || last == LockState.LOST || last == LockState.RELEASED) {
                return;
            }
            last = now;
            states.publish(now);
        }
        states.deliver();
    }

    private void partLost(LostReason reason) {
        if (lost.complete(reason)) {
            parts.forEach(LockHandle::release);
        }
    }

    /** Returns the largest token, which is that of the lock acquired last. */
    @Override
    public long fencingToken() {
        return parts.stream().mapToLong(LockHandle::fencingToken).max().orElseThrow();
    }

    /** Returns the path of the znode in the lock acquired last. */
    @Override
    public String path() {
        return parts.get(parts.size() - 1).path();
    }

    @Override
    public long sessionId() {
        return parts.get(parts.size() - 1).sessionId();
    }

    @Override
    public LockState state() {
        List<LockState> ofParts = parts.stream().map(LockHandle::state).toList();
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

    @Override
    public CompletableFuture<Void> revocationRequested() {
        return callbacks.result(revocation.copy());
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
    public void release() {
        for (int i = parts.size() - 1; i >= 0; i--) {
            parts.get(i).release();
        }
    }

    @Override
    public CompletableFuture<Void> releaseAsync() {
        release();
        return callbacks.unwrappedResult(CompletableFuture.allOf(parts.stream()
                .map(part -> CallbackFuture.sourceOf(part.releaseAsync()))
                .toArray(CompletableFuture<?>[]::new)));
    }

    @Override
    public String toString() {
        return "LockHandle" + parts;
    }
}
