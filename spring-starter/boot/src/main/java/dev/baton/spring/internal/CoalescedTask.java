package dev.baton.spring.internal;

import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task on a separate thread, coalescing requests. All requests that arrive before a run begins share that run. A
 * request that arrives during a run causes one more run. Thread-safe.
 */
public final class CoalescedTask implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(CoalescedTask.class);

    private static final int END_SECONDS = 5;

    private final Runnable task;
    private final long gatherNanos;
    private final long pauseNanos;
    private final ScheduledThreadPoolExecutor thread;
    private @Nullable CompletableFuture<Void> next; // guarded by this
    private long lastBegunNanos; // guarded by this

    /**
     * Creates the task, whose thread runs only while there are requests.
     *
     * @param name the name of the thread
     * @param gather the delay between a request and its run, so that further requests can join
     * @param pause the minimum interval between the starts of two runs
     */
    public CoalescedTask(String name, Duration gather, Duration pause, Runnable task) {
        this.task = task;
        this.gatherNanos = gather.toNanos();
        this.pauseNanos = pause.toNanos();
        this.lastBegunNanos = System.nanoTime() - pauseNanos;
        // The thread must not inherit the class loader or the thread-locals of whoever requests a run.
        RecipeContext context = RecipeContext.withoutClient();
        this.thread = new ScheduledThreadPoolExecutor(1, run -> context.newThread(name, run));
        thread.setKeepAliveTime(1, TimeUnit.SECONDS);
        thread.allowCoreThreadTimeOut(true);
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /**
     * Requests a run that starts after this call. The future completes with the outcome of that run, or is cancelled if
     * the task is closed first.
     */
    public synchronized CompletableFuture<Void> request() {
        CompletableFuture<Void> run = next;
        if (run == null) {
            run = new CompletableFuture<>();
            next = run;
            long pauseLeft = lastBegunNanos + pauseNanos - System.nanoTime();
            try {
                thread.schedule(this::run, Math.max(gatherNanos, pauseLeft), TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException closed) {
                run.cancel(false);
            }
        }
        return run;
    }

    private void run() {
        CompletableFuture<Void> mine;
        synchronized (this) {
            mine = next;
            next = null;
            lastBegunNanos = System.nanoTime();
        }
        if (mine == null) {
            return;
        }
        try {
            task.run();
            mine.complete(null);
        } catch (Throwable e) {
            LOG.warn(
                    "a background task failed thread={}", Thread.currentThread().getName(), e);
            mine.completeExceptionally(e);
        }
    }

    /** Cancels all requests, and waits up to five seconds for the current run to finish. */
    @Override
    public void close() {
        thread.shutdown();
        CompletableFuture<Void> waiting;
        synchronized (this) {
            waiting = next;
        }
        if (waiting != null) {
            waiting.cancel(false);
        }
        boolean interrupted = Thread.interrupted(); // an earlier interrupt must not cut the shutdown short
        try {
            if (!thread.awaitTermination(END_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("a background task is still running after {} s", END_SECONDS);
            }
        } catch (InterruptedException e) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
