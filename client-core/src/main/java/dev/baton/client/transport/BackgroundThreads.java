package dev.baton.client.transport;

import dev.baton.client.internal.SharedThreads;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that all clients share besides their event loops: one timer thread, and workers for code that may block.
 * They are daemon threads and exit when idle.
 *
 * <p>Timers do not run on an event loop, because a loop shuts down with its last client and would drop them, and
 * because the lease watchdog must fire even while the loop is stalled.
 */
public final class BackgroundThreads {
    private static final long KEEP_ALIVE_MILLIS = 2_000;
    private static final ScheduledThreadPoolExecutor TIMER = new ScheduledThreadPoolExecutor(1, task -> {
        Thread thread = new Thread(task, "baton-timer");
        thread.setDaemon(true);
        return thread;
    });

    static {
        SharedThreads.add(keep -> TIMER.setKeepAliveTime(keep ? KEEP_ALIVE_MILLIS : 1, TimeUnit.MILLISECONDS));
        TIMER.allowCoreThreadTimeOut(true);
        TIMER.setRemoveOnCancelPolicy(true);
    }

    private BackgroundThreads() {}

    /** Runs an action on the timer thread after a delay. All clients share that thread, so the action must not block. */
    public static ScheduledFuture<?> afterNanos(long delayNanos, Runnable action) {
        return TIMER.schedule(action, Math.max(0, delayNanos), TimeUnit.NANOSECONDS);
    }

    /** Runs an action on a worker thread, and logs what it throws. An action that blocks delays no other. */
    public static void background(Runnable action) {
        CallbackThreadPool.shared().execute(action);
    }
}
