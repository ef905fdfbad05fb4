package dev.baton.recipes.lock;

import dev.baton.client.Transaction;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.TaskThread;
import dev.baton.recipes.DistributedLease;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.internal.node.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Runs a task under a handle, and cancels it before another participant can be admitted. Thread-safe. */
abstract class TaskContext implements DistributedLease {
    /** A task that is already bound to its context. */
    interface Body<T, E extends Exception> {
        T run() throws E, InterruptedException;
    }

    private static final SafeLogger LOG = SafeLogger.of(LockContext.class);

    private final AbstractHandle handle;

    /**
     * The executor that runs the cancellation actions and then interrupts the task, because the cancelling thread may
     * be the event loop.
     */
    private final Executor canceller;

    private final TaskThread thread;

    // guarded by this
    private final List<AutoCloseable> onCancel = new ArrayList<>();
    private boolean over;

    private volatile @Nullable String cancelled;

    TaskContext(AbstractHandle handle) {
        this.handle = handle;
        this.canceller = handle.context.newWorker();
        this.thread = new TaskThread(canceller);
    }

    /** Runs the task on the calling thread. Must be called only once. */
    final <T, E extends Exception> T supervise(Body<T, E> task) throws E, InterruptedException {
        thread.enter();
        ListenerRegistration states = handle.follow(Runnable::run, this::onState);
        CompletableFuture<@Nullable Void> returned = new CompletableFuture<>();
        try {
            handle.keepSessionUntil(returned);
            if (!handle.isHeld()) {
                cancel("the lock is not held");
            }
            if (isCancelled()) {
                end();
                throwIfCancelled(null);
            }
            return runToEnd(task);
        } finally {
            states.close();
            returned.complete(null);
        }
    }

    private <T, E extends Exception> T runToEnd(Body<T, E> task) throws E, InterruptedException {
        T result;
        try {
            result = task.run();
        } catch (Throwable failure) {
            end();
            throwIfCancelled(failure);
            throw failure;
        }
        end();
        throwIfCancelled(null);
        return result;
    }

    @Override
    public List<ExclusiveHold> exclusiveHolds() {
        return handle.exclusiveHolds();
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
        throwIfCancelled(null);
        handle.requireHeld();
    }

    /** Returns the time left until the client cancels the task, unless the lease is renewed first. */
    @Override
    public Duration remainingLease() {
        return isCancelled() ? Duration.ZERO : Duration.ofNanos(handle.nanosUntilSuspension());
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
     * Adds a cancellation action, such as a socket to close or {@code statement::cancel}. The client runs it once when
     * it cancels the task, before interrupting the thread, so an action that blocks delays the interrupt. If the task
     * is already cancelled, the action runs immediately. Any exception it throws is logged.
     */
    public void onCancel(AutoCloseable action) {
        Objects.requireNonNull(action, "action");
        synchronized (this) {
            if (cancelled == null) {
                onCancel.add(action);
                return;
            }
        }
        runGuarded(action);
    }

    private void onState(LockState state) {
        if (state == LockState.LOST || state == LockState.RELEASED) {
            cancel(state.toString());
        } else if (state == LockState.SUSPENDED) {
            cancel("the session lease is about to expire");
        }
    }

    private void cancel(String why) {
        List<AutoCloseable> actions;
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
    private void runGuarded(AutoCloseable action) {
        try {
            action.close();
        } catch (Throwable t) {
            LOG.warn("a cancellation action threw an exception lock={}", handle, t);
        }
    }

    /** Marks the task as finished: prevents further interrupts, and clears one that has already been delivered. */
    private void end() {
        synchronized (this) {
            over = true;
        }
        thread.leave();
    }

    private void throwIfCancelled(@Nullable Throwable failure) {
        String why = cancelled;
        if (why != null) {
            throw Failures.withStackTrace(new LockLostException(
                    new ErrorContext("lock", handle.lockPath, 0), "the task was cancelled: " + why, failure));
        }
    }

    @Override
    public String toString() {
        return handle.toString();
    }
}
