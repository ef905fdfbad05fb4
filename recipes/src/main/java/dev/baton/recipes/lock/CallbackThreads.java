package dev.baton.recipes.lock;

import dev.baton.recipes.LockHandle;
import dev.baton.recipes.internal.hook.BlockingLockHook;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.Followable;
import dev.baton.recipes.internal.node.RecipeUtils;

/** Finds the callback thread of a lock. Applications can implement {@link FencedLock} too, for example for tests. */
final class CallbackThreads {
    private CallbackThreads() {}

    /**
     * Throws an exception if this is the callback thread of the lock's client, which must not wait, or if the
     * {@link BlockingLockHook} refuses the lock.
     */
    static void checkBlockingCall(FencedLock lock) {
        BlockingLockHook.run(lock.path());
        if (lock instanceof Mutex mutex) {
            RecipeUtils.refuseOnCallbackThread(mutex.client());
        } else if (lock instanceof DistributedReadWriteLock.Side side) {
            RecipeUtils.refuseOnCallbackThread(side.client());
        } else if (lock instanceof CohortLock cohort) {
            checkBlockingCall(cohort.shared());
        } else if (lock instanceof MultiLock several) {
            several.locks().forEach(CallbackThreads::checkBlockingCall);
        }
    }

    /** Returns the callbacks for the users of a lock. Those of several locks are the callbacks of the first one. */
    static Callbacks of(FencedLock lock) {
        if (lock instanceof Mutex mutex) {
            return mutex.callbacks();
        }
        if (lock instanceof DistributedReadWriteLock.Side side) {
            return side.callbacks();
        }
        if (lock instanceof CohortLock cohort) {
            return of(cohort.shared());
        }
        return lock instanceof MultiLock several ? of(several.locks().get(0)) : Callbacks.withoutClient();
    }

    /** Returns the callbacks for the users of a held lock. */
    static Callbacks of(LockHandle handle) {
        return handle instanceof Followable<?> own ? own.callbacks() : Callbacks.withoutClient();
    }
}
