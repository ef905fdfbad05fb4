package dev.baton.recipes.lock;

/**
 * A task that runs while the client holds a lock. See {@link LockHandle#run}.
 *
 * @param <T> the type of its result
 * @param <E> the checked exception that it throws to the caller; inferred as {@link RuntimeException} if there is none
 */
@FunctionalInterface
public interface LockedTask<T, E extends Exception> {
    /** Does the work. The thread is interrupted when {@link LockContext#isCancelled()} becomes true. */
    T run(LockContext context) throws E, InterruptedException;
}
