package dev.baton.spring.lock;

import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.lock.JavaLock;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.transaction.SecondLevelCache;
import dev.baton.spring.transaction.ThreadLock;
import dev.baton.spring.transaction.TransactionState;
import java.util.ConcurrentModificationException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A registry lock, which adapts a JDK-style lock to Spring's conventions and transactions. */
final class RegistryLock implements FencedRegistryLock {
    private static final Logger LOG = LoggerFactory.getLogger(RegistryLock.class);

    private final Mutex mutex;
    private final JavaLock lock;
    private final ThreadLock ofThread;
    private final LockObservations observations;
    private final ActiveLocks active;

    RegistryLock(Mutex mutex, LockObservations observations, ActiveLocks active) {
        this.active = active;
        this.mutex = mutex;
        this.observations = observations;
        this.lock = mutex.asJavaLock();
        this.ofThread = new ThreadLock(mutex.path());
    }

    private interface Acquisition<E extends Exception> {
        boolean run() throws E;
    }

    /** Acquires the lock and records it as an active lock. */
    private <E extends Exception> boolean acquire(Acquisition<E> acquisition) throws E {
        // Spring has no callback after it has reset the connection of an ended transaction, so the release cannot wait.
        if (TransactionState.outsideTests() == TransactionState.ENDED && ofThread.holdCount() == 0) {
            throw TransactionState.ENDED.refusal("the lock " + mutex.path());
        }
        // Observe the wait only inside another observation. This excludes Spring Integration's leader initiators, which
        // reacquire their lock constantly.
        LockObservations inner = observations.current() == null ? LockObservations.NONE : observations;
        String path = mutex.path();
        boolean taken = active.waitFor(path, () -> inner.acquire(path, acquisition::run, result -> result));
        ofThread.setHoldCount(taken ? ofThread.holdCount() + 1 : 0);
        SecondLevelCache.bypassIfLocked();
        if (taken && !active.isHeld(lock.handle())) {
            LockHandle handle = lock.handle();
            active.held(path, handle, inner.startHold(path, handle, null));
            handle.lost().thenRun(() -> active.released(handle));
        }
        return taken;
    }

    /** Releases one hold on the lock. The final release also removes it from the active locks. */
    private void releaseOnce() {
        LockHandle handle = lock.handle();
        try {
            lock.unlock();
        } finally {
            if (handle.state() == LockState.RELEASED) {
                active.released(handle);
            }
        }
    }

    @Override
    public void lock() {
        acquire(() -> {
            lock.lock();
            return true;
        });
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        acquire(() -> {
            lock.lockInterruptibly();
            return true;
        });
    }

    @Override
    public boolean tryLock() {
        return acquire(lock::tryLock);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return acquire(() -> lock.tryLock(time, unit));
    }

    @Override
    public void unlock() {
        LockHandle handle = handle();
        ofThread.setHoldCount(ofThread.holdCount() - 1);
        TransactionState state = TransactionState.current();
        if (state == TransactionState.OPEN || state == TransactionState.READ_ONLY) {
            TransactionSynchronizationManager.registerSynchronization(new ReleaseAfterTransaction());
            requireNeverLost();
            return;
        }
        try {
            releaseOnce();
        } catch (LockLostException e) {
            throw lost(handle);
        }
    }

    /** Releases the lock after the transaction completes, and prevents the commit if the lock was lost. */
    private final class ReleaseAfterTransaction implements TransactionSynchronization {
        @Override
        public void beforeCommit(boolean readOnly) {
            requireNeverLost();
        }

        @Override
        public void afterCompletion(int status) {
            try {
                releaseOnce();
            } catch (LockLostException e) {
                if (status != STATUS_ROLLED_BACK) {
                    LOG.warn("the lock was lost during the commit path={}", mutex.path(), e);
                }
            }
        }
    }

    private void requireNeverLost() {
        if (lock.wasLost()) {
            throw lost(lock.handle());
        }
    }

    private ConcurrentModificationException lost(LockHandle handle) {
        return new ConcurrentModificationException("the lock " + mutex.path()
                + " was lost while a thread held it, so another holder may have run at the same time. Its last"
                + " fencing token was " + handle.fencingToken());
    }

    @Override
    public long fencingToken() {
        return handle().fencingToken();
    }

    @Override
    public LockHandle handle() {
        return lock.handle();
    }

    @Override
    public String toString() {
        return "FencedRegistryLock[" + mutex.path() + "]";
    }
}
