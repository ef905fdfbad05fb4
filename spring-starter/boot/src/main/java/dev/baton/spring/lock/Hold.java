package dev.baton.spring.lock;

import dev.baton.client.BatonClient;
import dev.baton.recipes.LockState;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.intercept.UseCount;
import io.micrometer.observation.Observation;
import org.jspecify.annotations.Nullable;

/** A lock shared by a method and its nested calls that need the same lock. The last one to finish releases it. */
final class Hold implements LeaseScope.Holder {
    private final BatonClient client;
    private final String path;
    private final LockHandle handle;
    private final Observation observation;
    private final boolean task;
    private final UseCount users;
    private volatile boolean committed;

    /**
     * Wraps a lock that has just been acquired.
     *
     * @param observation the observation that lasts while the lock is held
     * @param task see {@link #isTask}
     * @param free releases the lock
     */
    Hold(BatonClient client, String path, LockHandle handle, Observation observation, boolean task, Runnable free) {
        this.client = client;
        this.path = path;
        this.handle = handle;
        this.observation = observation;
        this.task = task;
        this.users = new UseCount(free);
    }

    /**
     * Shares the lock that an enclosing method already holds at this path. The caller must release the result.
     *
     * @return null if no enclosing method holds the lock
     */
    static @Nullable Hold join(@Nullable LeaseScope innermost, BatonClient client, String path) {
        for (LeaseScope scope = innermost; scope != null; scope = scope.outer()) {
            if (scope.holder() instanceof Hold hold
                    && hold.client == client
                    && hold.path.equals(path)
                    && hold.users.retain()) {
                return hold;
            }
        }
        return null;
    }

    Observation observation() {
        return observation;
    }

    LockHandle handle() {
        return handle;
    }

    void release() {
        users.release();
    }

    /**
     * Records that a transaction has committed while the client could prove that it held the lock, so that a later loss
     * is not reported as an error.
     */
    @Override
    public void committed() {
        committed = true;
    }

    @Override
    public boolean isTask() {
        return task;
    }

    /** Throws if the lock was lost while the method ran, unless its transaction had already committed. */
    void requireNotLost() {
        if (!committed && handle.state() == LockState.LOST) {
            handle.requireHeld();
        }
    }
}
