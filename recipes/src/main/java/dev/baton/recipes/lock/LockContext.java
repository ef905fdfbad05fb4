package dev.baton.recipes.lock;

import dev.baton.client.Transaction;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.TaskThread;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.internal.contention.LeaseWatchdog;
import dev.baton.recipes.internal.node.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The view of a lock that is passed to a task in {@link FencedLock#withLock} or {@link LockHandle#run}. It also tells
 * the task when to stop. Thread-safe, but only valid until the task returns.
 */
public final class LockContext implements FencedLease {
    /**
     * How long before the lease expires the task is cancelled. The margin is capped at an eighth of the initial lease.
     */
    private static final Duration CANCEL_AHEAD_MAX = Duration.ofMillis(500);

    private static final Logger LOG = SafeLogger.of(LockContext.class);

    private final LockHandle handle;
    private final RecipeContext recipe;

    /**
     * The executor that runs the cancellation actions and then interrupts the task, because the cancelling thread may
     * be the event loop.
     */
    private final Executor canceller;

    private final TaskThread thread;
    private final LeaseWatchdog watchdog;

    // guarded by this
    private final List<Runnable> onCancel = new ArrayList<>();
    private boolean over;

    private volatile @Nullable String cancelled;

    private LockContext(LockHandle handle) {
        this.handle = handle;
        this.recipe = DerivedHandle.contextOf(handle);
        this.canceller = recipe.newWorker();
        this.thread = new TaskThread(canceller);
        this.watchdog = new LeaseWatchdog(
                recipe,
                () -> handle.remainingLease().toNanos(),
                CANCEL_AHEAD_MAX.toNanos(),
                () -> cancel("the session lease is about to expire"));
    }

    static <T> T run(String path, LockHandle handle, LockedTask<T> task) throws InterruptedException {
        LockContext context = new LockContext(handle);
        context.thread.enter();
        ListenerRegistration states = DerivedHandle.follow(handle, Runnable::run, context::onState);
        CompletableFuture<@Nullable Void> returned = new CompletableFuture<>();
        try {
            context.recipe.delayCloseUntil(returned);
            context.watchdog.check();
            if (context.isCancelled()) {
                context.end();
                context.throwIfCancelled(path, null);
            }
            return context.run(path, task);
        } finally {
            states.close();
            returned.complete(null);
        }
    }

    private <T> T run(String path, LockedTask<T> task) throws InterruptedException {
        try {
            T result = task.run(this);
            end();
            throwIfCancelled(path, null);
            return result;
        } catch (Throwable failure) {
            end();
            throwIfCancelled(path, failure);
            throw failure;
        }
    }

    @Override
    public long fencingToken() {
        return handle.fencingToken();
    }

    @Override
    public List<ExclusiveHold> exclusiveHolds() {
        return handle.exclusiveHolds();
    }

    /** Returns the fencing token for one part of a {@link MultiLock}. See {@link LockHandle#fencingToken(String)}. */
    public long fencingToken(String lockPath) {
        return handle.fencingToken(lockPath);
    }

    /**
     * Returns whether this client can currently prove that it holds the lock. Always false once the task is cancelled.
     */
    @Override
    public boolean isHeld() {
        return cancelled == null && handle.isHeld();
    }

    @Override
    public void requireHeld() {
        handle.requireHeld();
    }

    /** Returns the time left until the client cancels the task, unless the lease is renewed first. */
    @Override
    public Duration remainingLease() {
        return Duration.ofNanos(Math.max(0, handle.remainingLease().toNanos() - watchdog.marginNanos()));
    }

    @Override
    public Transaction fence(Transaction transaction) {
        return handle.fence(transaction);
    }

    /** Returns whether the task has been cancelled and must stop. Cancellation is permanent. */
    public boolean isCancelled() {
        return cancelled != null;
    }

    /**
     * Adds a cancellation action, for example one that closes a socket. The client runs it once when it cancels the
     * task, before interrupting the thread, so an action that blocks delays the interrupt. If the task is already
     * cancelled, the action runs immediately.
     */
    public void onCancel(Runnable action) {
        synchronized (this) {
            if (cancelled == null) {
                onCancel.add(action);
                return;
            }
        }
        action.run();
    }

    private void onState(LockState state) {
        if (state == LockState.LOST || state == LockState.RELEASED) {
            cancel(state.toString());
        } else {
            watchdog.check();
        }
    }

    private void cancel(String why) {
        List<Runnable> actions;
        synchronized (this) {
            if (over || cancelled != null) {
                return;
            }
            cancelled = why;
            actions = List.copyOf(onCancel);
        }
        actions.forEach(action -> canceller.execute(() -> runGuarded(action)));
        thread.interrupt();
    }

    /** Runs one action, logging any exception so that the remaining actions and the interrupt still happen. */
    private void runGuarded(Runnable action) {
        try {
            action.run();
        } catch (Throwable t) {
            LOG.warn("a cancellation action threw an exception lock={}", handle, t);
        }
    }

    /** Marks the task as finished: prevents further interrupts, and clears one that has already been delivered. */
    private void end() {
        watchdog.stop();
        synchronized (this) {
            over = true;
        }
        thread.leave();
    }

    private void throwIfCancelled(String path, @Nullable Throwable failure) {
        String why = cancelled;
        if (why != null) {
            throw Failures.withStackTrace(new LockLostException(
                    new ErrorContext("lock", path, 0), "the task was cancelled: " + why, failure));
        }
    }
}
