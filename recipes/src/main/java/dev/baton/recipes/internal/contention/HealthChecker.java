package dev.baton.recipes.internal.contention;

import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.internal.node.RecipeTimer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ScheduledFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs a health check of the user at once and then at intervals, on separate threads. Locks, elections and service
 * discovery share it. A check that throws or takes too long has failed. Thread-safe.
 */
public final class HealthChecker {
    private static final Logger LOG = SafeLogger.of(HealthChecker.class);

    private final BooleanSupplier healthy;
    private final Duration interval;
    private final Duration timeout;
    private final Object subject;
    private final Consumer<Boolean> results;

    // guarded by this
    private @Nullable ScheduledFuture<?> timer;
    private @Nullable Thread asking;
    private boolean late;
    private boolean warned;
    private boolean over;

    /**
     * Creates a checker, which {@link #start} starts.
     *
     * @param check has a function. After its timeout the checker interrupts the thread. The next check begins only
     *     after the late one has returned
     * @param subject the object that depends on the check, for logs
     * @param results receives each result, on a thread that can run user code
     */
    public HealthChecker(HealthCheck check, Object subject, Consumer<Boolean> results) {
        this.healthy = Objects.requireNonNull(check.function());
        this.interval = check.interval();
        this.timeout = check.timeout();
        this.subject = subject;
        this.results = results;
    }

    /** Returns the check, or throws an exception if it has no function to run. */
    public static HealthCheck requirePolling(HealthCheck check) {
        if (check.function() == null) {
            throw new IllegalArgumentException(
                    "only a service instance can report its health itself; use HealthCheck.polling");
        }
        return check;
    }

    /** Starts the checks on another thread. */
    public void start() {
        schedule(Duration.ZERO, this::begin);
    }

    /** Starts no further check and reports nothing more. The checker still interrupts a check that hangs. */
    public synchronized void stop() {
        over = true;
        if (timer != null && asking == null) {
            timer.cancel(false);
        }
    }

    /** Replaces the timer, unless the checker has stopped. */
    private synchronized void schedule(Duration delay, Runnable action) {
        if (over) {
            return;
        }
        if (timer != null) {
            timer.cancel(false);
        }
        timer = RecipeTimer.after(delay, action);
    }

    /**
     * Runs a check on a new thread, since a check that hangs must not stop the timer's thread. Without a new thread the
     * timeout ends the check.
     */
    private void begin() {
        synchronized (this) {
            late = false;
        }
        schedule(timeout, this::tooLate);
        var unused = RecipeTimer.runOnNewThread(this::check);
    }

    private void check() {
        synchronized (this) {
            if (over || late) {
                return;
            }
            asking = Thread.currentThread();
        }
        boolean result = ask();
        if (ended(result)) {
            results.accept(result);
        }
    }

    private boolean ask() {
        try {
            return healthy.getAsBoolean();
        } catch (Throwable e) {
            warn("health check failed of={}", e);
            return false;
        }
    }

    /** Plans the next check. Returns whether the result counts. */
    private synchronized boolean ended(boolean result) {
        asking = null;
        warned &= !result;
        if (over && timer != null) {
            timer.cancel(false);
        }
        schedule(interval, this::begin);
        return !over && !late;
    }

    private void tooLate() {
        boolean reports;
        synchronized (this) {
            late = true;
            reports = !over;
            if (asking == null) {
                // there was no thread for the check
                schedule(interval, this::begin);
            } else {
                // under the monitor, so that the interrupt cannot reach the thread's next task
                asking.interrupt();
            }
        }
        if (reports) {
            warn("health check took longer than " + timeout + " of={}", null);
            results.accept(false);
        }
    }

    /** Logs the first of several failures that follow each other. */
    private void warn(String message, @Nullable Throwable error) {
        synchronized (this) {
            if (warned) {
                return;
            }
            warned = true;
        }
        LOG.warn(message, subject, error);
    }
}
