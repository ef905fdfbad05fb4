package dev.baton.client.transport;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that clients use besides their event loops: one timer thread for the process, and each application's
 * threads for code that may block. They are daemon threads and exit when idle. The simulator replaces these methods.
 *
 * <p>Timers do not run on an event loop, because a loop shuts down with its last client and would drop them, and
 * because the lease watchdog must fire even while the loop is stalled.
 */
public final class BackgroundThreads {
    private static final long KEEP_ALIVE_MILLIS = 2_000;
    private static final ScheduledThreadPoolExecutor TIMER =
            new ScheduledThreadPoolExecutor(1, task -> ApplicationThreads.newDetachedThread("baton-timer", task));

    static {
        keepIdleTimer(false);
        TIMER.allowCoreThreadTimeOut(true);
        TIMER.setRemoveOnCancelPolicy(true);
    }

    private BackgroundThreads() {}

    /** Sets whether the timer thread stays alive for a while when it is idle, or exits immediately. */
    static void keepIdleTimer(boolean keep) {
        TIMER.setKeepAliveTime(keep ? KEEP_ALIVE_MILLIS : 1, TimeUnit.MILLISECONDS);
    }

    /** Runs an action on the timer thread after a delay. All clients share that thread, so the action must not block. */
    public static ScheduledFuture<?> afterNanos(long delayNanos, Runnable action) {
        return TIMER.schedule(action, Math.max(0, delayNanos), TimeUnit.NANOSECONDS);
    }

    /** Runs an action on a worker thread and logs any exception. The action may block without delaying others. */
    public static void background(ApplicationThreads application, Runnable action) {
        application.workers().execute(action);
    }

    /** Creates a daemon thread for a long-running task of an application, without starting it. */
    public static Thread newThread(ApplicationThreads application, String name, Runnable task) {
        return application.newThread(name, task);
    }
}
