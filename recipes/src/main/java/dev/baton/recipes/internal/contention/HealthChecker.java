package dev.baton.recipes.internal.contention;

import dev.baton.client.internal.Durations;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.recipes.HealthCheck;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a user's health check on worker threads, first immediately and then periodically. A check fails if it throws an
 * exception or times out. Shared by locks, elections and service discovery. Confined to the event loop.
 */
public final class HealthChecker {
    private static final SafeLogger LOG = SafeLogger.of(HealthChecker.class);

    private final RecipeContext context;
    private final HealthCheck check;
    private final Callable<Boolean> healthy;
    private final Object subject;
    private final Consumer<Boolean> results;
    private Timer next = Timer.NONE;
    private boolean warned;
    private boolean stopped;

    /**
     * Creates a checker. Call {@link #start} to start it.
     *
     * @param check a polling check. Its function is interrupted on timeout, and the next check starts only after it has
     *     returned
     * @param subject the object that depends on the check, for log messages
     */
    public HealthChecker(RecipeContext context, HealthCheck check, Object subject, Consumer<Boolean> results) {
        this.context = context;
        this.check = check;
        this.healthy = Objects.requireNonNull(check.function());
        this.subject = subject;
        this.results = results;
    }

    /** Returns the check, or throws an exception if it has no function to run. */
    public static HealthCheck requirePolling(HealthCheck check) {
        if (check.function() == null) {
            throw new IllegalArgumentException(
                    "only a service instance can report its own health; use HealthCheck.polling");
        }
        return check;
    }

    /** Runs a check, and schedules the next one when it has returned. */
    public void start() {
        CompletableFuture<Boolean> timedOut = new CompletableFuture<>();
        CompletableFuture<Boolean> result = context.offload(
                () -> Objects.requireNonNull(healthy.call(), "the health check returned null"), timedOut);
        context.onTimeout(result, check.timeout(), () -> {
            timedOut.complete(true);
            failed("health check took longer than " + Durations.format(check.timeout()) + " of={}", null);
        });
        result.whenComplete((isHealthy, error) -> {
            if (!timedOut.isDone()) {
                report(isHealthy, error);
            }
            if (!stopped) {
                next = context.scheduleWhileOpen(check.interval(), this::start);
            }
        });
    }

    /** Stops running checks and reporting results. A hanging check is still interrupted when it times out. */
    public void stop() {
        stopped = true;
        next.cancel();
    }

    private void report(Boolean isHealthy, @Nullable Throwable error) {
        if (error != null) {
            failed("health check failed of={}", error);
        } else if (!stopped) {
            warned &= !isHealthy;
            results.accept(isHealthy);
        }
    }

    /** Reports a failure. Only the first of consecutive failures is logged. */
    private void failed(String message, @Nullable Throwable error) {
        if (stopped) {
            return;
        }
        if (!warned) {
            warned = true;
            LOG.warn(message, subject, error);
        }
        results.accept(false);
    }
}
