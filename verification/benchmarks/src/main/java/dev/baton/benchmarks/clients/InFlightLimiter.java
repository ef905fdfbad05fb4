package dev.baton.benchmarks.clients;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Limits the number of calls that one thread has in flight. The thread is woken only after a quarter of them have
 * completed, because waking it for each one would cost more than the calls being measured.
 */
final class InFlightLimiter {
    private final int size;
    private final int wakeAt;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final Thread issuer = Thread.currentThread();

    InFlightLimiter(int size) {
        this.size = size;
        this.wakeAt = size - Math.max(1, size / 4);
    }

    /** Waits until another call may start. Must be called on the thread that created this limiter. */
    void enter() {
        if (inFlight.get() == size) {
            while (inFlight.get() > wakeAt) {
                LockSupport.park(this);
            }
        }
        inFlight.incrementAndGet();
    }

    /** Records that a call has returned. */
    void leave() {
        int left = inFlight.decrementAndGet();
        if (left == wakeAt || left == 0) {
            LockSupport.unpark(issuer);
        }
    }

    /** Waits until all calls have returned. Must be called on the thread that created this limiter. */
    void drain() {
        while (inFlight.get() > 0) {
            LockSupport.park(this);
        }
    }
}
