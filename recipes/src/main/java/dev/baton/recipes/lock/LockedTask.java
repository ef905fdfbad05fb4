package dev.baton.recipes.lock;

/**
 * A task that runs while the client holds a lock. See {@link LockHandle#run}.
 *
 * @param <T> the type of its result
 */
@FunctionalInterface
public interface LockedTask<T> {
    /** Does the work. The thread is interrupted when {@link LockContext#isCancelled()} becomes true. */
    T run(LockContext context) throws InterruptedException;
}
