package dev.baton.client.internal;

import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RequestInterruptedException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Future combinators that keep failures unwrapped and propagate cancellation to the underlying work. */
public final class Futures {
    private Futures() {}

    /** Returns the result of a call. If the call throws, for example because of user code, returns a failed future. */
    public static <T> CompletableFuture<T> futureOf(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (Throwable e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Forwards the outcome of one future to another, unwrapping failures. Cancellation does not reach the source. */
    public static <T> void forward(CompletableFuture<T> from, CompletableFuture<T> to) {
        from.whenComplete((value, error) -> {
            if (error == null) {
                to.complete(value);
            } else {
                to.completeExceptionally(CallbackFuture.unwrapped(error));
            }
        });
    }

    /** Returns a future that mirrors the source, with failures unwrapped. */
    public static <T> CompletableFuture<T> unwrapFailures(CompletableFuture<T> source) {
        CompletableFuture<T> result = new CompletableFuture<>();
        forward(source, result);
        return result;
    }

    /**
     * Applies a function to the result of a call. Unlike with {@code thenApply}, cancelling the result cancels the
     * call.
     *
     * @param undo cleans up a result of the call that arrives too late, such as an acquired lock
     */
    public static <T, R> CompletableFuture<R> mapped(
            CompletableFuture<T> call, Function<T, R> function, Consumer<R> undo) {
        return cancelling(call, call.thenApply(function), undo);
    }

    /** Like {@link #mapped(CompletableFuture, Function, Consumer)}, for a result that needs no cleanup. */
    public static <T, R> CompletableFuture<R> mapped(CompletableFuture<T> call, Function<T, R> function) {
        return mapped(call, function, unused -> {});
    }

    /**
     * Runs one call after another. Unlike {@code thenCompose}, a cancellation reaches the call that is running. If the
     * first call succeeds just as the result is cancelled, the second one starts and is cancelled immediately.
     */
    public static <T, R> CompletableFuture<R> composed(
            CompletableFuture<T> first, Function<T, CompletableFuture<R>> second) {
        CompletableFuture<R> result = new CompletableFuture<>();
        result.whenComplete((value, error) -> first.cancel(false));
        forward(
                first.thenCompose(value -> {
                    CompletableFuture<R> next = second.apply(value);
                    result.whenComplete((done, error) -> next.cancel(false));
                    return next;
                }),
                result);
        return result;
    }

    /**
     * Returns a copy of a long-lived future. Unlike with {@link CompletableFuture#copy()}, the original drops its
     * reference to a cancelled copy, so a caller that polls with a timeout does not leak memory.
     */
    public static <T> CompletableFuture<T> copyOf(CompletableFuture<T> shared) {
        CompletableFuture<T> copy = new CompletableFuture<>();
        forward(shared.applyToEither(copy, Function.identity()), copy);
        return copy;
    }

    /** Returns a future that mirrors a dependent stage of a call. Cancelling or completing it cancels the call. */
    public static <R> CompletableFuture<R> cancelling(
            CompletableFuture<?> call, CompletableFuture<R> stage, Consumer<R> undo) {
        CompletableFuture<R> result = new CompletableFuture<>();
        stage.whenComplete((value, error) -> {
            if (error != null) {
                result.completeExceptionally(CallbackFuture.unwrapped(error));
            } else if (!result.complete(value)) {
                undo.accept(value);
            }
        });
        result.whenComplete((value, error) -> call.cancel(false));
        return result;
    }

    /**
     * Waits for a future and rethrows its failure unwrapped, with the caller's stack trace. An interrupt cancels the
     * future. If it has already succeeded, the result is returned with the interrupt flag set, since dropping it could
     * leak a lock or lose an item.
     */
    public static <T> T await(CompletableFuture<T> future) throws InterruptedException {
        CompletableFuture<T> source = CallbackFuture.awaited(future);
        try {
            return source.get();
        } catch (InterruptedException e) {
            if (source.cancel(false) || source.isCompletedExceptionally()) {
                throw e;
            }
            T result = source.join();
            Thread.currentThread().interrupt();
            return result;
        } catch (ExecutionException e) {
            throw failureOf(e);
        }
    }

    /** Returns the exception that a blocking call throws for a failed future. */
    public static RuntimeException failureOf(ExecutionException failure) {
        Throwable cause = CallbackFuture.unwrapped(Objects.requireNonNull(failure.getCause()));
        if (cause instanceof BatonException error) {
            error.fillInStackTrace();
        }
        return cause instanceof RuntimeException error ? error : new IllegalStateException("unexpected failure", cause);
    }

    /**
     * Waits for a future, and returns whether it completed in time. If not, it is cancelled. If it fails, this method
     * throws its exception.
     */
    public static boolean completesWithin(CompletableFuture<?> future, Duration timeout) throws InterruptedException {
        try {
            future.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw failureOf(e);
        } finally {
            future.cancel(false);
        }
    }

    /** Restores the interrupt flag, and returns the exception for an interrupted request. */
    public static RequestInterruptedException interrupted(ErrorContext context, Applied applied) {
        Thread.currentThread().interrupt();
        var error = new RequestInterruptedException(context, applied);
        error.fillInStackTrace();
        return error;
    }
}
