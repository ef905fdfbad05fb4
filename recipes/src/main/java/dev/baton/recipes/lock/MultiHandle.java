package dev.baton.recipes.lock;

import dev.baton.client.Transaction;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The handle of a {@link MultiLock} or of several permits. It combines the handles of the parts, in acquisition order.
 */
final class MultiHandle extends DerivedHandle {
    private final List<LockHandle> parts;
    /** The path of the lock of each part; empty if all parts are permits of one semaphore. */
    private final List<String> lockPaths;

    private final CompletableFuture<Void> revocation = new CompletableFuture<>();

    /** The states that the parts have reported; guarded by this. */
    private final List<LockState> reported;

    /**
     * {@code LOST} or {@code RELEASED}, whichever happened to a part first; otherwise null. The parts are released one
     * by one, so one can still be lost after another has been released. Guarded by this.
     */
    private @Nullable LockState finalState;

    MultiHandle(List<LockHandle> parts, List<String> lockPaths) {
        super(parts.get(0));
        this.lockPaths = List.copyOf(lockPaths);
        this.parts = List.copyOf(parts);
        this.reported = new ArrayList<>(Collections.nCopies(parts.size(), LockState.HELD));
        for (int i = 0; i < parts.size(); i++) {
            int index = i;
            LockHandle part = parts.get(i);
            follow(part, Runnable::run, state -> partChanged(index, state));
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
            if (parts.stream().allMatch(NodeHandle.class::isInstance)) {
                release();
            } else {
                context.newWorker()
                        .execute(this::release); // an application's handle must not be called on the event loop
            }
        }
    }

    /**
     * Returns the largest fencing token of the parts. For semaphore permits, this token is valid for all of the
     * handle's permits, because no other participant's znode is created between them.
     */
    @Override
    public long fencingToken() {
        if (lockPaths.size() > 1) {
            throw new IllegalStateException(
                    "a multi-lock has a fencing token for each part; call fencingToken(path) with one of " + lockPaths);
        }
        return parts.stream().mapToLong(LockHandle::fencingToken).max().orElseThrow();
    }

    @Override
    public List<ExclusiveHold> exclusiveHolds() {
        return parts.stream().flatMap(part -> part.exclusiveHolds().stream()).toList();
    }

    @Override
    public long fencingToken(String lockPath) {
        if (lockPaths.isEmpty()) {
            return super.fencingToken(lockPath);
        }
        int index = lockPaths.indexOf(lockPath);
        if (index < 0) {
            throw new IllegalArgumentException(lockPath + " is not part of the multi-lock " + lockPaths);
        }
        if (index != lockPaths.lastIndexOf(lockPath)) {
            throw new IllegalArgumentException("several parts have the path " + lockPath
                    + " in different namespaces; get their tokens from exclusiveHolds()");
        }
        return parts.get(index).fencingToken();
    }

    /** Returns the path of this client's znode in the most recently acquired lock. */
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

    @Override
    public CompletableFuture<Void> revocationRequested() {
        return context.observe(revocation);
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
        return context.call(() -> CompletableFuture.allOf(parts.stream()
                .map(part -> CallbackFuture.sourceOf(part.releaseAsync()))
                .toArray(CompletableFuture<?>[]::new)));
    }

    @Override
    public String toString() {
        return "LockHandle" + parts;
    }
}
