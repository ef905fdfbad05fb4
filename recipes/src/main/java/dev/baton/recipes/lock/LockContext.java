package dev.baton.recipes.lock;

import dev.baton.client.Transaction;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.internal.contention.LeaseWatchdog;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The lock from the point of view of a task in {@link FencedLock#withLock} or {@link LockHandle#run}. It also tells the
 * task when to stop. Thread-safe; of no use after the task has returned.
 */
public final class LockContext implements FencedLease {
    /**
     * The lease that is left when the client cancels the task. An eighth of the lease at the start counts if that is
     * shorter.
     */
    private static final Duration CANCEL_AHEAD_MAX = Duration.ofMillis(500);

    private static final Logger LOG = SafeLogger.of(LockContext.class);

    private final LockHandle handle;
    private final Thread worker = Thread.currentThread();
    private final LeaseWatchdog watchdog;

    // guarded by this
    private final List<Runnable> onCancel = new ArrayList<>();
    private boolean over;
    private boolean interrupted;

    private volatile @Nullable String cancelled;

    private LockContext(LockHandle handle) {
        this.handle = handle;
        this.watchdog = new LeaseWatchdog(
                () -> handle.remainingLease().toNanos(),
                CANCEL_AHEAD_MAX.toNanos(),
                () -> cancel("the session lease is about to end"));
    }

    static <T> T run(String path, LockHandle handle, LockedTask<T> task) throws InterruptedException {
        LockContext context = new LockContext(handle);
        ListenerRegistration states = DerivedHandle.follow(handle, context::onState);
        try {
            context.watchdog.check();
            if (context.isCancelled()) {
                context.end();
                context.throwIfCancelled(path, null);
            }
            return context.run(path, task);
        } finally {
            states.close();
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

    /**
     * Returns whether this client can prove that it holds the lock now. The result is false after the task was
     * cancelled.
     */
    @Override
    public boolean isHeld() {
        return cancelled == null && handle.isHeld();
    }

    @Override
    public void requireHeld() {
        handle.requireHeld();
    }

    /** Returns the time that is left until the client cancels the task, unless it extends the lease before. */
    @Override
    public Duration remainingLease() {
        return Duration.ofNanos(Math.max(0, handle.remainingLease().toNanos() - watchdog.marginNanos()));
    }

    @Override
    public Transaction fence(Transaction transaction) {
        return handle.fence(transaction);
    }

    /** Returns whether the task must stop now. The result never becomes false again. */
    public boolean isCancelled() {
        return cancelled != null;
    }

    /**
     * Adds an action, for example one that closes a socket. The client runs it once, when it cancels the task and
     * before it interrupts the thread. If the task is cancelled already, the action runs at once. While it blocks, the
     * client does not interrupt the thread.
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
        if (actions.isEmpty()) {
            interrupt();
            return;
        }
        // on another thread, since this one can be the event loop
        RecipeTimer.background(() -> {
            actions.forEach(this::runGuarded);
            interrupt();
        });
    }

    private synchronized void interrupt() {
        if (!over) {
            interrupted = true;
            worker.interrupt();
        }
    }

    /** Runs one action, and logs its exception: the other actions and the interrupt must follow. */
    private void runGuarded(Runnable action) {
        try {
            action.run();
        } catch (Throwable t) {
            LOG.warn("action on cancellation failed lock={}", handle, t);
        }
    }

    /** Ends the task: the client sends no further interrupt, and clears one that has arrived. */
    private void end() {
        watchdog.stop();
        synchronized (this) {
            over = true;
            if (interrupted) {
                Thread.interrupted();
            }
        }
    }

    private void throwIfCancelled(String path, @Nullable Throwable failure) {
        String why = cancelled;
        if (why != null) {
            throw RecipeUtils.withStackTrace(new LockLostException(
                    new ErrorContext("lock", path, 0), "the task was cancelled: " + why, failure));
        }
    }
}
