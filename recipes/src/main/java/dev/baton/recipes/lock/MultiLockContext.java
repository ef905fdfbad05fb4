package dev.baton.recipes.lock;

/**
 * The view of a multi-lock that is passed to a task in {@link MultiLock#withLock} or {@link MultiLockHandle#run}. It
 * behaves like a {@link LockContext}, except that it has a fencing token for each part.
 */
public final class MultiLockContext extends TaskContext {
    private final MultiHandle handle;

    MultiLockContext(MultiHandle handle) {
        super(handle);
        this.handle = handle;
    }

    /** Returns the fencing token of one part. See {@link MultiLockHandle#fencingToken(String)}. */
    public long fencingToken(String lockPath) {
        return handle.fencingToken(lockPath);
    }
}
