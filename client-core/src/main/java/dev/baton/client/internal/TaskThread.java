package dev.baton.client.internal;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the thread that runs a task, so that other threads can interrupt it without blocking, and only while the task
 * is running. Thread-safe.
 *
 * <p>{@link Thread#interrupt()} can block: it closes the {@link java.nio.channels.InterruptibleChannel} that the thread
 * is using, and closing a file channel waits for the current write or sync. The event loop must not call it.
 */
public final class TaskThread {
    private final Executor interrupter;
    private volatile @Nullable Thread thread;

    /** Guarded by this. */
    private boolean interrupted;

    /**
     * Creates a tracker for a task that has not started yet.
     *
     * @param interrupter the executor that calls {@code Thread.interrupt()}, which may block
     */
    public TaskThread(Executor interrupter) {
        this.interrupter = interrupter;
    }

    /** Records that the task is running on the calling thread. */
    public void enter() {
        thread = Thread.currentThread();
    }

    /** Interrupts the task asynchronously, if it is running. */
    public void interrupt() {
        if (thread != null) {
            interrupter.execute(this::interruptNow);
        }
    }

    private synchronized void interruptNow() {
        Thread running = thread;
        if (running != null) {
            interrupted = true;
            running.interrupt();
        }
    }

    /**
     * Records that the task has returned, and clears the interrupt flag if this object has set it. No interrupt arrives
     * afterwards. Must be called on the task's thread.
     */
    public synchronized void leave() {
        thread = null;
        if (interrupted) {
            interrupted = false;
            Thread.interrupted();
        }
    }
}
