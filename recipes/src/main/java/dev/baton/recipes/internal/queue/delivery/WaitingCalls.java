package dev.baton.recipes.internal.queue.delivery;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.Waits;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The calls to {@code take} and {@code poll} of one queue object that wait for an item, oldest first, with their
 * timeouts. Confined to the event loop.
 *
 * @param <R> what a call receives
 * @param <C> the type of the calls
 */
public final class WaitingCalls<R, C extends WaitingCalls.Call<R>> {
    /** One call. */
    public static class Call<R> {
        public final CompletableFuture<Optional<R>> result = new CompletableFuture<>();

        /** The call's place in the order of arrival, which {@link WaitingCalls} assigns. */
        long number;

        /**
         * Ends the call without an item.
         *
         * @param error the error to fail with; null to report an empty queue
         */
        public void stop(@Nullable Throwable error) {
            if (error == null) {
                result.complete(Optional.empty());
            } else {
                result.completeExceptionally(error);
            }
        }
    }

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final Runnable changed;
    private final NavigableSet<C> waiting = new TreeSet<>(Comparator.comparingLong(call -> call.number));

    /** The calls that end as soon as no item is free. */
    private final Set<C> expiring = new LinkedHashSet<>();

    private long calls;
    private boolean closed;

    /**
     * Creates an empty list of calls.
     *
     * @param changed runs in a task of its own after a call has begun to wait, or has ended while waiting
     */
    public WaitingCalls(RecipeContext context, String path, Runnable changed) {
        this.context = context;
        this.client = context.client();
        this.path = path;
        this.changed = changed;
    }

    /** Adds a call {@linkplain RecipeContext#whenRoom when there is room}, and returns its result. */
    public CompletableFuture<Optional<R>> addWhenRoom(C call, Duration timeout) {
        return timeout.isZero()
                ? context.whenRoom(() -> add(call, timeout))
                : Waits.whenRoom(context, timeout, left -> add(call, left), Optional::empty);
    }

    /**
     * Adds a call, and returns its result. A call with a short timeout, or zero, expires only after a sync, so that it
     * cannot miss an item that was put before it.
     */
    public CompletableFuture<Optional<R>> add(C call, Duration timeout) {
        register(call);
        if (timeout.isZero()) {
            client.syncAsync(path).whenComplete((synced, error) -> {
                if (error != null) {
                    call.stop(error);
                } else {
                    enqueue(call);
                    markExpiring(call);
                }
            });
            context.onTimeout(
                    call.result,
                    client.operationTimeout(),
                    () -> call.stop(Failures.deadlineExceeded(Failures.context("poll", path, client), client)));
        } else {
            enqueue(call);
            Runnable finalCheck = () -> client.syncAsync(path).whenComplete((synced, error) -> markExpiring(call));
            Waits.onWaitTimeout(client, call.result, timeout, finalCheck, () -> call.stop(null));
        }
        return call.result;
    }

    private void register(C call) {
        call.number = calls++;
        call.result.whenComplete((item, error) -> {
            expiring.remove(call);
            if (waiting.remove(call)) {
                context.execute(changed);
            }
        });
    }

    private void markExpiring(C call) {
        if (!call.result.isDone()) {
            expiring.add(call);
            context.execute(changed);
        }
    }

    public int size() {
        return waiting.size();
    }

    int expiring() {
        return expiring.size();
    }

    /** Removes the oldest call, so that it can claim an item. */
    public C dequeue() {
        return Objects.requireNonNull(waiting.pollFirst());
    }

    /** Makes a call wait, unless it has ended. After a claim that got it no item, it returns to its old place. */
    public void enqueue(C call) {
        if (closed) {
            call.stop(closedError(path));
        } else if (!call.result.isDone()) {
            waiting.add(call);
            context.execute(changed);
        }
    }

    /**
     * Ends the calls whose time is up, because no item is free. A call that is claiming an item may finish.
     *
     * @param spared how many of the oldest waiting calls have items coming
     */
    public void expire(int spared) {
        if (!expiring.isEmpty()) {
            waiting.stream().skip(spared).filter(expiring::contains).toList().forEach(call -> call.stop(null));
        }
    }

    public void failAll(Throwable error) {
        List.copyOf(waiting).forEach(call -> call.stop(error));
    }

    /** Fails the waiting calls, and all later ones. */
    public void close() {
        closed = true;
        failAll(closedError(path));
    }

    public static IllegalStateException closedError(String path) {
        return new IllegalStateException("this queue instance for " + path + " is closed; create a new one");
    }
}
