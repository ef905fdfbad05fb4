package dev.baton.client;

import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/** A task that runs once on a pooled thread and can be interrupted without affecting the pool's next task. */
final class InterruptibleCall<T extends @Nullable Object> {
    private final Callable<T> code;

    // guarded by this
    private @Nullable Thread worker;
    private boolean stopped;

    InterruptibleCall(Callable<T> code) {
        this.code = code;
    }

    T run() throws Exception {
        synchronized (this) {
            if (stopped) {
                throw new CancellationException();
            }
            worker = Thread.currentThread();
        }
        try {
            return code.call();
        } finally {
            synchronized (this) {
                worker = null;
                Thread.interrupted(); // clear an interrupt that was meant for this task, not for the next one
            }
        }
    }

    /** Interrupts the task, or prevents it from starting. */
    synchronized void stop() {
        stopped = true;
        if (worker != null) {
            worker.interrupt();
        }
    }
}
