package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.internal.recipe.RecipeContext;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Implements the blocking methods of a lock, and declares what a {@link CohortLock} or a {@link MultiLock} needs to
 * know about the locks that it is made of.
 */
abstract class AbstractLock implements FencedLock {
    /** Returns the lock itself, or an adapter if the application implements it. */
    static AbstractLock of(FencedLock lock) {
        return Objects.requireNonNull(lock, "lock") instanceof AbstractLock own ? own : new ApplicationLock(lock);
    }

    /** Returns the context in which the lock may be called. */
    abstract RecipeContext context();

    /** Returns whether the lock and its handles are Baton's own, and may therefore be called on an event loop. */
    abstract boolean isBuiltIn();

    /** Returns the path of the lock on the server, including the chroot and the namespace. */
    abstract String serverPath();

    /** Returns a key that is equal for all instances that represent this lock on the same client. */
    abstract Object identity();

    /** Returns a key that is equal for all locks of a client that wait in the same queue, such as readers and writers. */
    abstract Object queueKey();

    /** Returns how long an acquisition waits for the server's replies even if its own timeout is shorter. */
    abstract Duration replyTimeout();

    /**
     * Returns a lock that records the calling thread and its trace id as the owner, for an acquisition that continues
     * on another thread; see {@link LockOptions#forCaller()}.
     *
     * @param keptByCaller whether the calling thread keeps the lock, rather than passing it on to other threads
     */
    abstract FencedLock forCaller(boolean keptByCaller);

    /** Describes who holds the lock, for a thread whose wait has timed out. The future never fails. */
    abstract CompletableFuture<TimeoutReport> describeHolder(Thread caller);

    @Override
    @CheckReturnValue
    public LockHandle acquire(Duration timeout) throws InterruptedException {
        context().checkMayLock(path());
        return context().await(() -> acquireAsync(timeout));
    }

    @Override
    @CheckReturnValue
    public Optional<LockHandle> tryAcquire() {
        context().checkMayLock(path());
        return context().awaitRead("lock", path(), this::tryAcquireAsync);
    }

    @Override
    @CheckReturnValue
    public Optional<LockHandle> tryAcquire(Duration timeout) throws InterruptedException {
        context().checkMayLock(path());
        return context().await(timeout, () -> tryAcquireAsync(timeout));
    }

    @Override
    public JavaLock asJavaLock() {
        return new JavaLock(this, identity(), queueKey());
    }
}
