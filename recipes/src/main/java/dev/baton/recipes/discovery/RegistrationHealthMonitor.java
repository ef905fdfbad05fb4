package dev.baton.recipes.discovery;

import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.internal.contention.HealthChecker;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Updates a registration according to the results of a {@link HealthCheck}. A timer checks whether the last result is
 * still valid, so an instance whose check hangs does not stay up. Confined to the event loop, except that any thread
 * may report or read the status, so that a report takes effect before the application's call returns.
 */
final class RegistrationHealthMonitor {
    private final RecipeContext context;
    private final ServiceRegistration registration;
    private final HealthStatus status; // guarded by this
    private final @Nullable HealthChecker checker;
    private Timer nextReview = Timer.NONE;
    private volatile boolean stopped;

    RegistrationHealthMonitor(RecipeContext context, HealthCheck check, ServiceRegistration registration) {
        this.context = context;
        this.registration = registration;
        this.status = new HealthStatus(check.interval().plus(check.timeout()).toNanos());
        this.checker =
                check.function() == null ? null : new HealthChecker(context, check, registration.path(), this::report);
    }

    void start() {
        if (checker != null) {
            checker.start();
        }
        review();
    }

    void stop() {
        stopped = true;
        nextReview.cancel();
        if (checker != null) {
            checker.stop();
        }
    }

    /** Returns whether the application reports its own health instead of being polled. */
    boolean isReportedByApplication() {
        return checker == null;
    }

    synchronized boolean isHealthy() {
        return status.isHealthy(System.nanoTime());
    }

    void report(boolean isHealthy) {
        synchronized (this) {
            status.report(isHealthy, System.nanoTime());
        }
        if (!stopped) {
            registration.review();
        }
    }

    /**
     * Updates the registration from the current health status, and schedules the next update. Updates continue while
     * the instance is unhealthy, because the server may have rejected the write that marked it as such.
     */
    private void review() {
        if (stopped || context.client().state().isFinal()) {
            stop();
            return;
        }
        registration.review();
        nextReview = context.scheduleWhileOpen(Duration.ofNanos(nanosUntilReview()), this::review);
    }

    private synchronized long nanosUntilReview() {
        return status.nextReviewNanos(System.nanoTime());
    }
}
