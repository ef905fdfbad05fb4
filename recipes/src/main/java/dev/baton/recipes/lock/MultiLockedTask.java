package dev.baton.recipes.lock;

/**
 * A task that runs while the client holds a {@link MultiLock}. See {@link MultiLockHandle#run}.
 *
 * @param <T> the type of its result
 * @param <E> the checked exception that it throws to the caller; inferred as {@link RuntimeException} if there is none
 */
@FunctionalInterface
public interface MultiLockedTask<T, E extends Exception> {
    /** Does the work. The thread is interrupted when {@link MultiLockContext#isCancelled()} becomes true. */
    T run(MultiLockContext context) throws E, InterruptedException;
}
