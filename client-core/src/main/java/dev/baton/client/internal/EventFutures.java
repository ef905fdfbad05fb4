package dev.baton.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Hands out the futures for an event that may never happen, such as the loss of a lock. Thread-safe.
 *
 * <p>Each caller normally gets its own future, so that it can cancel it without affecting others. Such a future stays in
 * memory until it completes, and a loop around {@code lost().isDone()} abandons one in every iteration. Once
 * {@value #PENDING_MAX} are pending, further callers therefore share a future that none of them can complete.
 *
 * @param <T> the type of the event
 */
public final class EventFutures<T> {
    static final int PENDING_MAX = 256;

    private final Supplier<CompletableFuture<T>> factory;
    private final AtomicInteger pending = new AtomicInteger();
    private volatile @Nullable Shared<T> shared;

    /** Creates an instance whose factory returns a new, independent future for each call. */
    public EventFutures(Supplier<CompletableFuture<T>> factory) {
        this.factory = factory;
    }

    /** Returns a future for one caller. */
    public CompletableFuture<T> get() {
        if (pending.get() < PENDING_MAX) {
            CompletableFuture<T> own = factory.get();
            pending.incrementAndGet();
            CallbackFuture.sourceOf(own).whenComplete((value, error) -> pending.decrementAndGet());
            return own;
        }
        Shared<T> current = shared;
        // Some events, such as an election, happen more than once. Racing callers merely create one future each.
        if (current == null || current.source.isDone()) {
            current = new Shared<>(factory);
            shared = current;
        }
        return current;
    }

    /** Returns the given future, or an independent one for the same event if it is shared. */
    static <T> CompletableFuture<T> unshared(CompletableFuture<T> future) {
        return future instanceof Shared<T> common ? common.factory.get() : future;
    }

    private static final class Shared<T> extends CompletableFuture<T> {
        final Supplier<CompletableFuture<T>> factory;
        final CompletableFuture<T> source;

        Shared(Supplier<CompletableFuture<T>> factory) {
            this.factory = factory;
            CompletableFuture<T> event = factory.get();
            source = CallbackFuture.sourceOf(event);
            event.whenComplete((value, error) -> {
                if (error == null) {
                    super.complete(value);
                } else {
                    super.completeExceptionally(error);
                }
            });
        }

        @Override
        public boolean complete(T value) {
            return false;
        }

        @Override
        public boolean completeExceptionally(Throwable error) {
            return false;
        }

        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            return isCancelled();
        }

        @Override
        public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
            return Futures.copyOf(this).orTimeout(timeout, unit);
        }

        @Override
        public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
            return Futures.copyOf(this).completeOnTimeout(value, timeout, unit);
        }
    }
}
