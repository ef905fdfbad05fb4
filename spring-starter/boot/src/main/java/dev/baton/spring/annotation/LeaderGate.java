package dev.baton.spring.annotation;

import dev.baton.client.BatonClient;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.Leadership;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Takes part in one election, and lets methods run while this instance leads. The leadership ends only when no method
 * runs any more, unless the session ends.
 */
final class LeaderGate {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition idle = lock.newCondition();
    private final LeaderLatch latch;
    private final LeaderEvents events;

    // guarded by the lock
    private @Nullable Leadership current;
    private int running;

    LeaderGate(BatonClient client, String path, LeaderEvents events) {
        this.events = events;
        latch = LeaderLatch.on(client, path);
        latch.runWhileLeader(this::lead);
    }

    LeaderLatch latch() {
        return latch;
    }

    /** Opens the gate until the leadership ends. Another instance can lead when this method has returned. */
    private void lead(Leadership leadership) throws InterruptedException {
        setCurrent(leadership);
        try {
            events.onGranted(latch);
            // normally the latch interrupts this thread first, but a listener can have cleared the interrupt
            CountDownLatch revoked = new CountDownLatch(1);
            leadership.ended().thenRun(revoked::countDown);
            revoked.await();
        } finally {
            setCurrent(null);
            try {
                events.onRevoked(latch);
            } finally {
                awaitIdle();
            }
        }
    }

    private void setCurrent(@Nullable Leadership leadership) {
        lock.lock();
        try {
            current = leadership;
        } finally {
            lock.unlock();
        }
    }

    private void awaitIdle() {
        lock.lock();
        try {
            while (running > 0) {
                idle.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns the leadership if a method can run now. Then the caller must call {@link #exit} after the method. */
    @Nullable
    Leadership enter() {
        lock.lock();
        try {
            Leadership now = current;
            if (now == null || !now.isHeld()) {
                return null;
            }
            running++;
            return now;
        } finally {
            lock.unlock();
        }
    }

    void exit() {
        lock.lock();
        try {
            running--;
            idle.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Ends the participation. The future completes when no method runs any more. */
    CompletableFuture<Void> closeAsync() {
        return latch.closeAsync();
    }
}
