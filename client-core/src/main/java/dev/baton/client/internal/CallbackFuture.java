package dev.baton.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A result for the user. It completes as its source does, but on the callback thread, because code of the user can run
 * after it. Code of the library uses the source, which needs no callback thread.
 *
 * @param <T> the type of the result
 */
public final class CallbackFuture<T> extends CompletableFuture<T> {
    private final CompletableFuture<T> source;

    /** Whether a thread waits for the source, so that the callback thread has nothing to do. */
    private volatile boolean awaited;

    private CallbackFuture(CompletableFuture<T> source) {
        this.source = source;
    }

    /**
     * Returns a future for the user. If the user cancels it or lets it time out, this cancels the source.
     *
     * @param callbacks runs a task on the callback thread, after all earlier tasks
     * @param undo receives a result that arrives after the user has completed the future, for example a lock
     */
    public static <T> CompletableFuture<T> of(
            CompletableFuture<T> source, Executor callbacks, Consumer<? super T> undo) {
        CallbackFuture<T> result = new CallbackFuture<>(source);
        boolean known = source.isDone();
        source.whenComplete((value, error) -> {
            if (known) {
                result.finish(value, error, undo);
            } else if (!result.awaited) {
                callbacks.execute(() -> result.finish(value, error, undo));
            }
        });
        result.whenComplete((value, error) -> source.cancel(false)); // no effect unless the user has completed it
        return result;
    }

    /** Returns the source of a future that was made for the user, and any other future itself. */
    public static <T> CompletableFuture<T> sourceOf(CompletableFuture<T> future) {
        return future instanceof CallbackFuture<T> result ? result.source : future;
    }

    /** Does the same for a thread that waits for the result. No other code may use the future, except to cancel it. */
    public static <T> CompletableFuture<T> awaited(CompletableFuture<T> future) {
        if (future instanceof CallbackFuture<T> result) {
            result.awaited = true;
        }
        return sourceOf(future);
    }

    /** Returns the cause of a {@link CompletionException}, or the error itself. */
    public static Throwable unwrapped(Throwable error) {
        return error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
    }

    private void finish(T value, Throwable error, Consumer<? super T> undo) {
        if (error != null) {
            completeExceptionally(unwrapped(error));
        } else if (!complete(value)) {
            undo.accept(value);
        }
    }
}
