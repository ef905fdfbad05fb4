package dev.baton.recipes.lock;

import dev.baton.client.error.ErrorContext;
import dev.baton.recipes.DistributedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.internal.node.Failures;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/**
 * Makes a distributed lock reentrant and owned by a thread, as {@link JavaLock} describes.
 *
 * @param <H> the type of the distributed lock's handles
 */
abstract class ThreadOwnedLock<H extends DistributedLease> implements Lock {
    /** The timeout of one attempt; {@code lock()} retries indefinitely. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofDays(1);

    /** The locks that the current thread holds, by the identity of the lock. */
    private static final ThreadLocal<Map<Object, Hold<?>>> HOLDS = ThreadLocal.withInitial(HashMap::new);

    private final String path;
    private final Object identity;
    private final List<Object> queueKeys;

    /** A thread's reentrant hold on a lock. */
    private static final class Hold<H extends DistributedLease> {
        final ThreadOwnedLock<H> lock;
        H handle;
        int count = 1;
        boolean wasLost;

        Hold(ThreadOwnedLock<H> lock, H handle) {
            this.lock = lock;
            this.handle = handle;
        }

        /**
         * Returns whether the lock counts as lost. Once the lease has run out, another client may already hold it, even
         * though this client has not been told yet.
         */
        boolean isLost() {
            if (!handle.remainingLease().isZero() || (handle instanceof AbstractHandle own && own.isAwaitedByClose())) {
                return false;
            }
            // The verdict is final, so let the client first find out whether its clock was only stepped.
            if (handle instanceof NodeHandle node) {
                node.context.awaitLeaseAfterClockJump();
            }
            return handle.remainingLease().isZero();
        }

        boolean isOrWasLost() {
            wasLost |= isLost();
            return wasLost;
        }
    }

    private interface Attempt<H> {
        Optional<H> run() throws InterruptedException;
    }

    /**
     * Creates a lock.
     *
     * @param identity a key that is equal for interchangeable locks, which must have the same type of handle
     * @param queueKeys the {@link QueueLock#queueKey} of each lock that an acquisition takes
     */
    ThreadOwnedLock(String path, Object identity, List<Object> queueKeys) {
        this.path = path;
        this.identity = identity;
        this.queueKeys = queueKeys;
    }

    abstract Optional<H> tryAcquire(Duration timeout) throws InterruptedException;

    abstract void release(H handle);

    /**
     * Gives up the znode of a lock that counts as lost. The znode may still exist, and would then block this thread's
     * next acquisition.
     */
    void giveUp(H handle) {
        release(handle);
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
        return acquireUninterruptibly(() -> tryAcquire(Duration.ZERO));
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        long nanos = unit.toNanos(time);
        return acquire(() -> {
            if (nanos > 0) {
                checkNotHeldThroughAnotherView();
            }
            return tryAcquire(Duration.ofNanos(Math.max(0, nanos)));
        });
    }

    private Optional<H> waitForLock() throws InterruptedException {
        checkNotHeldThroughAnotherView();
        while (true) {
            Optional<H> acquired = tryAcquire(ATTEMPT_TIMEOUT);
            if (acquired.isPresent()) {
                return acquired;
            }
        }
    }

    private boolean acquireUninterruptibly(Attempt<H> attempt) {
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

    private boolean acquire(Attempt<H> attempt) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        Hold<H> hold = findHold();
        if (hold != null) {
            if (!hold.isLost()) {
                hold.count++;
                return true;
            }
            hold.wasLost = true;
            giveUp(hold.handle);
        }
        Optional<H> acquired = attempt.run();
        if (acquired.isEmpty()) {
            forget();
        } else if (hold == null) {
            HOLDS.get().put(identity, new Hold<>(this, acquired.get()));
        } else {
            hold.handle = acquired.get();
            hold.count++;
        }
        return acquired.isPresent();
    }

    /**
     * Rejects a wait behind this thread's own znode. That includes a second read lock, because a writer may be waiting
     * between the two.
     */
    private void checkNotHeldThroughAnotherView() {
        for (Hold<?> other : HOLDS.get().values()) {
            if (!other.lock.identity.equals(identity) && !Collections.disjoint(queueKeys, other.lock.queueKeys)) {
                throw new IllegalStateException("cannot lock " + path + ": this thread already holds " + other.lock.path
                        + " through a different Lock, and could wait for itself forever. Unlock that one first. To go"
                        + " from a write lock to a read lock, acquire a handle and pass it to"
                        + " DistributedReadWriteLock.downgrade()");
            }
        }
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
        Hold<H> hold = hold();
        hold.count--;
        if (hold.count > 0) {
            return;
        }
        forget();
        boolean lost = hold.isOrWasLost();
        release(hold.handle);
        if (lost) {
            throw Failures.withStackTrace(new LockLostException(
                    new ErrorContext("unlock", path, 0), "the lock was lost before it was released"));
        }
    }

    final H currentHandle() {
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

    @SuppressWarnings("unchecked") // locks with the same identity have the same type of handle
    private @Nullable Hold<H> findHold() {
        return (Hold<H>) HOLDS.get().get(identity);
    }

    private Hold<H> hold() {
        Hold<H> hold = findHold();
        if (hold == null) {
            forget();
            throw new IllegalMonitorStateException("this thread does not hold " + path
                    + ": either it never acquired the lock, or it lost the lock and tryLock returned false");
        }
        return hold;
    }

    /** Discards the current thread's hold, if there is one. */
    private void forget() {
        Map<Object, Hold<?>> holds = HOLDS.get();
        holds.remove(identity);
        if (holds.isEmpty()) {
            HOLDS.remove();
        }
    }

    @Override
    public String toString() {
        return "Lock[" + path + "]";
    }
}
