package dev.baton.recipes.lock;

import dev.baton.client.error.ErrorContext;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.internal.node.RecipeUtils;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * A distributed lock for code that uses the JDK's interface, see {@link FencedLock#asJavaLock()}. A thread owns the
 * lock, and the lock is reentrant. Thread-safe.
 *
 * <ul>
 *   <li><b>Several objects for one lock</b> of a client are equivalent. A thread that has locked one of them also holds
 *       the others, and can unlock any of them. Only a {@link CohortLock} is always separate.
 *   <li><b>The lock is lost while a thread holds it:</b> this thread acquires the lock anew with its next call. The new
 *       fencing token is larger. If {@code tryLock} then returns false, the thread holds the lock no longer. Otherwise its
 *       last {@link #unlock()} reports the loss.
 * </ul>
 */
public final class JavaLock implements Lock {
    /** The timeout of one acquisition; {@code lock()} repeats it without an end. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofDays(1);

    /** The locks that the current thread holds, by the identity of the lock. */
    private static final ThreadLocal<Map<Object, Hold>> HOLDS = ThreadLocal.withInitial(HashMap::new);

    private final FencedLock lock;
    private final Object identity;

    /** A lock that a thread has acquired and not yet released as often. */
    private static final class Hold {
        LockHandle handle;
        int count = 1;
        boolean wasLost;

        Hold(LockHandle handle) {
            this.handle = handle;
        }

        boolean isOrWasLost() {
            return wasLost || handle.state() == LockState.LOST;
        }
    }

    private interface Attempt {
        Optional<LockHandle> run() throws InterruptedException;
    }

    JavaLock(FencedLock lock) {
        this.lock = lock;
        this.identity = identityOf(lock);
    }

    private static Object identityOf(FencedLock lock) {
        if (lock instanceof QueueLock one) {
            return one.identity();
        }
        return lock instanceof MultiLock several
                ? several.locks().stream().map(JavaLock::identityOf).toList()
                : lock;
    }

    /** Acquires the lock and waits for it without a limit. An interrupt does not end the wait. */
    @Override
    public void lock() {
        acquireUninterruptibly(this::waitForLock);
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        acquire(this::waitForLock);
    }

    /** Acquires the lock if it is free. Waits for the replies of the server, also if the thread is interrupted. */
    @Override
    public boolean tryLock() {
        return acquireUninterruptibly(lock::tryAcquire);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        long nanos = unit.toNanos(time);
        return acquire(() -> lock.tryAcquire(Duration.ofNanos(Math.max(0, nanos))));
    }

    private Optional<LockHandle> waitForLock() throws InterruptedException {
        while (true) {
            Optional<LockHandle> acquired = lock.tryAcquire(ATTEMPT_TIMEOUT);
            if (acquired.isPresent()) {
                return acquired;
            }
        }
    }

    private boolean acquireUninterruptibly(Attempt attempt) {
        boolean interrupted = Thread.interrupted();
        try {
            while (true) {
                try {
                    return acquire(attempt);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private boolean acquire(Attempt attempt) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        Hold hold = HOLDS.get().get(identity);
        if (hold != null && hold.handle.state() != LockState.LOST) {
            hold.count++;
            return true;
        }
        Optional<LockHandle> acquired = attempt.run();
        if (acquired.isEmpty()) {
            forget();
        } else if (hold == null) {
            HOLDS.get().put(identity, new Hold(acquired.get()));
        } else {
            hold.handle = acquired.get();
            hold.wasLost = true;
            hold.count++;
        }
        return acquired.isPresent();
    }

    /**
     * Releases the lock once.
     *
     * @throws IllegalMonitorStateException if this thread does not hold the lock
     * @throws LockLostException if this is the last release, and the lock was lost at any time since this thread first
     *     acquired it. The lock counts as released
     */
    @Override
    public void unlock() {
        Hold hold = hold();
        hold.count--;
        if (hold.count > 0) {
            return;
        }
        forget();
        boolean lost = hold.isOrWasLost();
        hold.handle.release();
        if (lost) {
            throw RecipeUtils.withStackTrace(
                    new LockLostException(new ErrorContext("unlock", lock.path(), 0), "lost before its release"));
        }
    }

    /**
     * Returns the handle of the lock that this thread holds, for its fencing token and state. Do not release it:
     * {@link #unlock()} does.
     *
     * @throws IllegalMonitorStateException if this thread does not hold the lock
     */
    public LockHandle handle() {
        return hold().handle;
    }

    /**
     * Returns whether the lock was lost at any time since this thread first acquired it.
     *
     * @throws IllegalMonitorStateException if this thread does not hold the lock
     */
    public boolean wasLost() {
        return hold().isOrWasLost();
    }

    /** Throws an exception: a distributed lock has no conditions. */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("a distributed lock has no conditions");
    }

    private Hold hold() {
        Hold hold = HOLDS.get().get(identity);
        if (hold == null) {
            forget();
            throw new IllegalMonitorStateException("this thread does not hold " + lock.path()
                    + ": it has not acquired it, or it has lost it and tryLock returned false");
        }
        return hold;
    }

    /** Forgets the hold of this thread, if there is one. */
    private void forget() {
        Map<Object, Hold> holds = HOLDS.get();
        holds.remove(identity);
        if (holds.isEmpty()) {
            HOLDS.remove();
        }
    }

    @Override
    public String toString() {
        return "Lock[" + lock.path() + "]";
    }
}
