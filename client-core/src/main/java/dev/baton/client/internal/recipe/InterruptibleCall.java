package dev.baton.client.internal.recipe;

import dev.baton.client.internal.TaskThread;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A task that runs once on a pooled thread and can be interrupted without affecting the pool's next task. */
final class InterruptibleCall<T extends @Nullable Object> {
    private final Callable<T> code;
    private final TaskThread thread;
    private volatile boolean stopped;

    InterruptibleCall(Callable<T> code, Executor interrupter) {
        this.code = code;
        this.thread = new TaskThread(interrupter);
    }

    T run() throws Exception {
        // Register the thread before checking the stop flag. stop() uses the opposite order, so a stopped task either
        // never starts or is interrupted.
        thread.enter();
        try {
            if (stopped) {
                throw new CancellationException();
            }
            return code.call();
        } finally {
            thread.leave();
            Thread.interrupted(); // clear the interrupt flag, which the task itself may have set
        }
    }

    /** Interrupts the task, or prevents it from starting. Does not block. */
    void stop() {
        stopped = true;
        thread.interrupt();
    }
}
