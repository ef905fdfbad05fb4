package dev.baton.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A future handed to the user. It mirrors its source but completes on the callback thread, because user code can be
 * attached to it. Library code uses the source instead, which does not depend on the callback thread.
 *
 * @param <T> the type of the result
 */
public final class CallbackFuture<T> extends CompletableFuture<T> {
    private final CompletableFuture<T> source;

    /** Whether a thread is blocking directly on the source future, in which case the callback thread is bypassed. */
    private volatile boolean awaited;

    /** Ensures that a successful result goes either to the user or to {@code undo}, but never to both. */
    private final AtomicBoolean claimed = new AtomicBoolean();

    private CallbackFuture(CompletableFuture<T> source) {
        this.source = source;
    }

    /**
     * Returns a future for the user. If the user cancels it or lets it time out, the source is cancelled.
     *
     * @param callbacks runs a task on the callback thread, after all earlier tasks
     * @param undo cleans up a result that arrives after the user has completed the future, such as an acquired lock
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
        result.whenComplete((value, error) -> {
            source.cancel(false); // no-op unless the user completed or cancelled the returned future
            // The source may have succeeded while the delivery of its result is stuck behind a blocked callback. Undo
            // that result now, or a lock that the user no longer wants would stay held until the callback thread is
            // free.
            if (!source.isCompletedExceptionally() && !result.awaited && !result.claimed.getAndSet(true)) {
                undo.accept(source.join());
            }
        });
        return result;
    }

    /** Unwraps a {@code CallbackFuture} to its source. Any other future is returned unchanged. */
    public static <T> CompletableFuture<T> sourceOf(CompletableFuture<T> future) {
        return EventFutures.unshared(future) instanceof CallbackFuture<T> result ? result.source : future;
    }

    /**
     * Returns the source of a {@code CallbackFuture}, for a thread that is about to block on the source directly. The
     * {@code CallbackFuture} is then no longer completed on the callback thread, and is useful only for cancelling the
     * call.
     */
    public static <T> CompletableFuture<T> awaited(CompletableFuture<T> future) {
        CompletableFuture<T> own = EventFutures.unshared(future);
        if (own instanceof CallbackFuture<T> result) {
            result.awaited = true;
        }
        return sourceOf(own);
    }

    /** Returns the cause of a {@link CompletionException}, or the error itself. */
    public static Throwable unwrapped(Throwable error) {
        return error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
    }

    private void finish(T value, Throwable error, Consumer<? super T> undo) {
        if (error != null) {
            completeExceptionally(unwrapped(error));
        } else if (!claimed.getAndSet(true) && !complete(value)) {
            undo.accept(value);
        }
    }
}
