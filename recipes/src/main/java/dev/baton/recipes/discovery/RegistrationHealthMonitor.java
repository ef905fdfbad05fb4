package dev.baton.recipes.discovery;

import dev.baton.client.BatonClient;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.internal.contention.HealthChecker;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import java.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;

/**
 * Updates a registration by the results of a {@link HealthCheck}. The check runs on its own thread, and a timer reviews
 * whether the last result is still valid. So an instance whose check hangs does not stay up.
 */
final class RegistrationHealthMonitor {
    private final BatonClient client;
    private final HealthCheck check;
    private final ServiceRegistration registration;
    private final HealthStatus status; // guarded by itself
    private final @Nullable HealthChecker checker;
    private volatile boolean stopped;

    /** Only stop() needs this, so that no timer of a closed registration stays. */
    private volatile @Nullable ScheduledFuture<?> nextReview;

    RegistrationHealthMonitor(BatonClient client, HealthCheck check, ServiceRegistration registration) {
        this.client = client;
        this.check = check;
        this.registration = registration;
        this.status = new HealthStatus(check.interval().plus(check.timeout()).toNanos());
        this.checker = check.function() == null ? null : new HealthChecker(check, registration.path(), this::report);
    }

    void start() {
        if (checker != null) {
            checker.start();
        }
        review();
    }

    void stop() {
        stopped = true;
        if (checker != null) {
            checker.stop();
        }
        cancelIfStopped();
    }

    /** Runs also after each start of a timer, since {@link #stop} can miss that timer. */
    private void cancelIfStopped() {
        if (stopped) {
            RecipeUtils.cancel(nextReview);
        }
    }

    /** Returns whether the application reports its health. */
    boolean isReportedByApplication() {
        return check.function() == null;
    }

    boolean isHealthy() {
        synchronized (status) {
            return status.isHealthy(System.nanoTime());
        }
    }

    void report(boolean healthy) {
        synchronized (status) {
            status.report(healthy, System.nanoTime());
        }
        if (isOver()) {
            stop();
        } else {
            registration.review();
        }
    }

    /** Runs also while the instance is unhealthy, since the server can have refused to write that. */
    private void review() {
        if (isOver()) {
            return;
        }
        registration.review();
        long nanos;
        synchronized (status) {
            nanos = status.nextReviewNanos(System.nanoTime());
        }
        nextReview = RecipeTimer.afterNanos(nanos, this::review);
        cancelIfStopped();
    }

    private boolean isOver() {
        return stopped || client.state().isFinal();
    }
}
