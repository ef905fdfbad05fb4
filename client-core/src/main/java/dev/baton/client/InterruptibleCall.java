package dev.baton.client;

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
        // Enter before reading the flag. stop() does the opposite, so a task either does not start or is interrupted.
        thread.enter();
        try {
            if (stopped) {
                throw new CancellationException();
            }
            return code.call();
        } finally {
            thread.leave();
            Thread.interrupted(); // the task may have set the flag itself
        }
    }

    /** Interrupts the task, or prevents it from starting. Does not block. */
    void stop() {
        stopped = true;
        thread.interrupt();
    }
}
