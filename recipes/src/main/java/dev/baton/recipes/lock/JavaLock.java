package dev.baton.recipes.lock;

import dev.baton.client.error.ErrorContext;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.node.Failures;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * Adapts a distributed lock to the JDK's {@code Lock} interface; see {@link FencedLock#asJavaLock()}. The lock is
 * reentrant and owned by a thread. Thread-safe.
 *
 * <ul>
 *   <li><b>Instances for the same lock and client are interchangeable.</b> A thread that has locked one of them also
 *       holds the others, and can unlock any of them. The exception is {@link CohortLock}, whose instances are always
 *       separate.
 *   <li><b>If the lock is lost while a thread holds it</b>, that thread's next locking call acquires it again, with a
 *       larger fencing token. If that call is {@code tryLock} and returns false, the thread no longer holds the lock.
 *       Otherwise its final {@link #unlock()} reports the loss.
 *   <li><b>A suspended lock counts as lost</b> if a call finds that its {@linkplain LockHandle#remainingLease() lease}
 *       has run out. Until then, the session cannot have expired, so reentrant calls and {@code unlock} succeed. They
 *       send no request, and do not detect that an operator has deleted the znode or killed the session.
 * </ul>
 */
public final class JavaLock implements Lock {
    /** The timeout of one attempt; {@code lock()} retries indefinitely. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofDays(1);

    /** The locks that the current thread holds, by the identity of the lock. */
    private static final ThreadLocal<Map<Object, Hold>> HOLDS = ThreadLocal.withInitial(HashMap::new);

    private final FencedLock lock;
    private final Object identity;

    /** A thread's reentrant hold on a lock. */
    private static final class Hold {
        LockHandle handle;
        int count = 1;
        boolean wasLost;

        Hold(LockHandle handle) {
            this.handle = handle;
        }

        /**
         * Returns whether the lock counts as lost. Once the lease has run out, another client may already hold it, even
         * though this client has not been told yet.
         */
        boolean isLost() {
            return handle.state() == LockState.LOST || handle.remainingLease().isZero();
        }

        boolean isOrWasLost() {
            wasLost |= isLost();
            return wasLost;
        }

        /**
         * Gives up the znode of a lock that counts as lost. The znode may still exist, and would then block this
         * thread's next acquisition.
         */
        void giveUp() {
            wasLost = true;
            if (handle instanceof NodeHandle node) {
                node.held.context().execute(() -> node.held.giveUp(LostReason.UNVERIFIABLE));
            } else {
                handle.release();
            }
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

    /** Acquires the lock, waiting indefinitely. The wait is not interruptible. */
    @Override
    public void lock() {
        acquireUninterruptibly(this::waitForLock);
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        acquire(this::waitForLock);
    }

    /** Acquires the lock if it is free. Waits for the server's replies even if the thread is interrupted. */
    @Override
    public boolean tryLock() {
        return acquireUninterruptibly(() -> lock.tryAcquire(Duration.ZERO));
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
        if (hold != null) {
            if (!hold.isLost()) {
                hold.count++;
                return true;
            }
            hold.giveUp();
        }
        Optional<LockHandle> acquired = attempt.run();
        if (acquired.isEmpty()) {
            forget();
        } else if (hold == null) {
            HOLDS.get().put(identity, new Hold(acquired.get()));
        } else {
            hold.handle = acquired.get();
            hold.count++;
        }
        return acquired.isPresent();
    }

    /**
     * Decrements the hold count, and releases the lock when it reaches zero.
     *
     * @throws IllegalMonitorStateException if this thread does not hold the lock
     * @throws LockLostException if this is the final release and the lock was lost at any time since this thread first
     *     acquired it. The lock still counts as released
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
            throw Failures.withStackTrace(new LockLostException(
                    new ErrorContext("unlock", lock.path(), 0), "the lock was lost before it was released"));
        }
    }

    /**
     * Returns the handle of the lock held by this thread, for access to its fencing token and state. Do not release the
     * handle; call {@link #unlock()} instead.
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

    /** Always throws an exception, because distributed locks do not support conditions. */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("a distributed lock does not support conditions");
    }

    private Hold hold() {
        Hold hold = HOLDS.get().get(identity);
        if (hold == null) {
            forget();
            throw new IllegalMonitorStateException("this thread does not hold " + lock.path()
                    + ": either it never acquired the lock, or it lost the lock and tryLock returned false");
        }
        return hold;
    }

    /** Discards the current thread's hold, if there is one. */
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
