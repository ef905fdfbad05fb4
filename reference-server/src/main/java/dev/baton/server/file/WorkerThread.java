package dev.baton.server.file;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs file tasks in order on one daemon thread. The thread exists only while there are tasks, plus a short idle time.
 *
 * <p>After a task has failed with an unhandled error, the thread runs no further tasks, because a later one could
 * publish a file that lacks the result of the failed one.
 */
final class WorkerThread implements Worker {
    private static final long KEEP_SECONDS = 30;
    private static final long CLOSE_SECONDS_MAX = 60;

    private final ScheduledThreadPoolExecutor executor;
    private final Consumer<Throwable> onError;
    private volatile boolean failed;

    /** @param onError receives the first error that a task did not handle */
    WorkerThread(String name, Consumer<Throwable> onError) {
        this.onError = onError;
        executor = new ScheduledThreadPoolExecutor(1, work -> daemon(name, work));
        executor.setKeepAliveTime(KEEP_SECONDS, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
    }

    private static Thread daemon(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public void execute(Runnable work) {
        executor.execute(() -> run(work));
    }

    @Override
    public void repeat(long intervalNanos, Runnable work) {
        Future<?> unused = executor.scheduleWithFixedDelay(() -> run(work), 0, intervalNanos, TimeUnit.NANOSECONDS);
    }

    private void run(Runnable work) {
        if (failed) {
            return;
        }
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            failed = true;
            onError.accept(e);
        }
    }

    @Override
    public void awaitQueued() throws IOException {
        try {
            CompletableFuture.runAsync(() -> {}, executor).join();
        } catch (RejectedExecutionException e) {
            throw new IOException("the worker thread is no longer accepting tasks", e);
        }
        if (failed) {
            throw new IOException("the worker thread has failed");
        }
    }

    @Override
    public void close() {
        executor.shutdown();
        boolean interrupted = false;
        while (true) {
            try {
                if (!executor.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                    executor.shutdownNow();
                }
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
