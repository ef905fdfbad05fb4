package dev.baton.client.transport;

import dev.baton.client.internal.SafeLogger;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A thread pool, shared by the clients of one application, for tasks that may block: callbacks and DNS lookups. It
 * grows to the number of concurrently running tasks, and a thread exits after a short idle time.
 *
 * <p>It puts a queue in front of a cached thread pool, and requests only one thread at a time. Otherwise a burst of
 * tasks would stall the caller, usually the event loop, while it wakes or starts a thread for each. A thread that takes
 * a task requests another if more tasks are queued, so a blocking task does not delay the others.
 */
final class CallbackThreadPool implements Executor {
    private static final SafeLogger LOG = SafeLogger.of(CallbackThreadPool.class);
    private static final long KEEP_ALIVE_SECONDS = 2;
    private static final AtomicInteger NAMED = new AtomicInteger();

    private final ThreadPoolExecutor threads;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean threadRequested = new AtomicBoolean();

    CallbackThreadPool(ApplicationThreads application) {
        threads = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                0,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                worker -> application.newThread("baton-callback-" + NAMED.incrementAndGet(), worker));
    }

    /** Sets whether threads stay alive for a while when they are idle, or exit immediately. */
    void keepIdle(boolean keep) {
        threads.setKeepAliveTime(keep ? KEEP_ALIVE_SECONDS : 0, TimeUnit.SECONDS);
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        requestThread();
    }

    private void requestThread() {
        if (!threadRequested.compareAndSet(false, true)) {
            return;
        }
        try {
            threads.execute(this::runTasks);
        } catch (OutOfMemoryError e) {
            // No thread could be started, so the task stays queued until another task is submitted or a running one
            // finishes.
            threadRequested.set(false);
            LOG.warn("cannot create a callback thread", e);
        }
    }

    private void runTasks() {
        // Clear the flag before polling, so that a concurrent task either is seen below or requests another thread.
        threadRequested.set(false);
        Runnable task;
        while ((task = tasks.poll()) != null) {
            if (!tasks.isEmpty()) {
                requestThread();
            }
            try {
                task.run();
            } catch (Throwable t) {
                LOG.warn("task failed on a callback thread", t);
            }
            // Clear an interrupt that was meant for the finished task.
            Thread.interrupted();
        }
    }
}
