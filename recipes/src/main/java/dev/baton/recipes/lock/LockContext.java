package dev.baton.recipes.lock;

import dev.baton.recipes.FencedLease;
import java.util.Objects;

/**
 * The view of a lock that is passed to a task in {@link FencedLock#withLock} or {@link LockHandle#run}. It also tells
 * the task when to stop. Thread-safe, but only valid until the task returns.
 */
public final class LockContext extends TaskContext implements FencedLease {
    private final long fencingToken;

    private LockContext(AbstractHandle handle, long fencingToken) {
        super(handle);
        this.fencingToken = fencingToken;
    }

    static <H extends AbstractHandle & LockHandle, T, E extends Exception> T run(H handle, LockedTask<T, E> task)
            throws E, InterruptedException {
        Objects.requireNonNull(task, "task");
        LockContext lock = new LockContext(handle, handle.fencingToken());
        return lock.<T, E>supervise(() -> task.run(lock));
    }

    @Override
    public long fencingToken() {
        return fencingToken;
    }
}
