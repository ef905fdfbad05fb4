package dev.baton.recipes.lock;

import dev.baton.client.Transaction;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.node.Failures;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** The handle of one holder of a {@link CohortLock}. Consecutive holders share one acquisition. */
final class CohortHandle extends DerivedHandle implements LockHandle {
    private final LockHandle shared;
    private final Runnable leave;
    private final AtomicBoolean released = new AtomicBoolean();
    private final ListenerRegistration sharedStates;
    private final CompletableFuture<LostReason> sharedLoss;

    CohortHandle(String lockPath, RecipeContext context, LockHandle shared, Runnable leave) {
        super(lockPath, context, List.of(shared));
        this.shared = shared;
        this.leave = leave;
        this.sharedStates = AbstractHandle.of(shared).follow(Runnable::run, this::publish);
        this.sharedLoss = CallbackFuture.awaited(shared.lost());
        sharedLoss.thenAccept(reason -> {
            if (!released.get()) {
                lost.complete(reason);
            }
        });
    }

    @Override
    public long fencingToken() {
        return shared.fencingToken();
    }

    @Override
    public List<ExclusiveHold> exclusiveHolds() {
        return shared.exclusiveHolds();
    }

    @Override
    public String participantPath() {
        return shared.participantPath();
    }

    @Override
    public long sessionId() {
        return shared.sessionId();
    }

    @Override
    public LockState state() {
        return released.get() ? LockState.RELEASED : shared.state();
    }

    @Override
    public boolean isHeld() {
        return !released.get() && shared.isHeld();
    }

    @Override
    public void requireHeld() {
        if (released.get()) {
            throw Failures.withStackTrace(new LockLostException(new ErrorContext("lock", lockPath, 0), "RELEASED"));
        }
        shared.requireHeld();
    }

    @Override
    public Duration remainingLease() {
        return released.get() ? Duration.ZERO : shared.remainingLease();
    }

    @Override
    public CompletableFuture<Void> revocationRequested() {
        return shared.revocationRequested();
    }

    @Override
    public Transaction fence(Transaction transaction) {
        Transaction fenced = shared.fence(transaction);
        // Fenced transactions must fail once this holder has released the lock, but the shared znode may still exist.
        // So add a check that always fails: an ephemeral znode cannot have children.
        return released.get() ? fenced.check(participantPath() + "/released") : fenced;
    }

    @Override
    public <T, E extends Exception> T run(LockedTask<T, E> task) throws E, InterruptedException {
        return LockContext.run(this, task);
    }

    @Override
    void releaseZnodes() {
        if (state() != LockState.LOST && released.compareAndSet(false, true)) {
            sharedStates.close();
            sharedLoss.cancel(false); // detaches this handle from the shared one
            publish(LockState.RELEASED);
        }
        leave.run();
    }

    @Override
    public CompletableFuture<Void> releaseAsync() {
        release();
        // Wait for the znode to be deleted only if the shared lock has been released. If the lock was handed to another
        // thread, the znode stays.
        return shared.state() == LockState.RELEASED ? shared.releaseAsync() : CompletableFuture.completedFuture(null);
    }

    @Override
    public String toString() {
        return "LockHandle[" + state() + ", sharing " + shared + "]";
    }
}
