package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.ConnectionDiagnostics;
import dev.baton.client.CreateOptions;
import dev.baton.client.error.Applied;
import dev.baton.client.error.AuthFailedException;
import dev.baton.client.error.BadVersionException;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.error.UnimplementedException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.Watcher;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import dev.baton.data.CreateMode;
import dev.baton.data.WatcherType;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.recipes.internal.statemachine.SessionEvents;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Helpers of the recipes for futures, paths and errors. */
public final class RecipeUtils {
    private static final long REQUEST_NANOS_MIN = 1_000_000;
    private static final long REQUEST_NANOS_MAX = 15_000_000_000L;

    private RecipeUtils() {}

    /** Returns the path, if a recipe can use it. */
    public static String path(String path) {
        String defect = path.equals(ZnodePath.ROOT) ? "the root cannot be used" : ZnodePath.defectOf(path);
        if (defect != null) {
            throw new IllegalArgumentException("invalid path '" + path + "': " + defect);
        }
        return path;
    }

    /** Returns the name, if it can be one segment of a path. */
    public static String name(String what, String name) {
        String defect = name.indexOf('/') >= 0 ? "it has a slash" : ZnodePath.defectOf("/" + name);
        if (name.isEmpty() || defect != null) {
            throw new IllegalArgumentException("invalid " + what + " '" + name + "': " + defect);
        }
        return name;
    }

    /** Returns the timeout, if it is positive. */
    public static Duration positive(Duration timeout) {
        positiveOrNull("timeout", timeout);
        return timeout;
    }

    /** Rejects an option that is present and not positive. */
    public static void positiveOrNull(String name, @Nullable Duration value) {
        if (value != null && (value.isNegative() || value.isZero())) {
            throw new IllegalArgumentException(name + " is " + value + "; it must be positive");
        }
    }

    /** Returns whether no later request of the client can succeed. */
    public static boolean isFinal(Throwable error) {
        return error instanceof ClientClosedException || error instanceof AuthFailedException;
    }

    /** Returns what the failure of a request means for a state machine. */
    public static NodeFailure failureOf(Throwable error) {
        if (error instanceof NoNodeException
                || error instanceof NodeExistsException
                || error instanceof BadVersionException) {
            return NodeFailure.CONFLICT;
        }
        if (error instanceof BatonException known) {
            if (known.applied() == Applied.UNKNOWN) {
                return NodeFailure.OUTCOME_UNKNOWN;
            }
            return known.retryable() ? NodeFailure.TRANSIENT : NodeFailure.REFUSED;
        }
        return NodeFailure.REFUSED;
    }

    /** Returns the event for a change of the client's state. */
    public static Consumer<SessionEvents> eventOf(ConnectionStateChange change) {
        return switch (change.state()) {
            case CONNECTED -> events -> events.sessionUp(change.newSessionId());
            case CONNECTING, SUSPENDED, READ_ONLY -> SessionEvents::sessionDown;
            case LOST -> events -> events.sessionLost(change.oldSessionId());
            case AUTH_FAILED, CLOSED -> SessionEvents::clientClosed;
        };
    }

    /** Returns the event for the present state of a client. Add the listener for later changes first. */
    public static Consumer<SessionEvents> firstEventOf(BatonClient client) {
        ConnectionState state = client.state();
        long session = client.sessionId();
        if (state.isFinal()) {
            return SessionEvents::clientClosed;
        }
        return state == ConnectionState.CONNECTED && session != 0
                ? events -> events.sessionUp(session)
                : SessionEvents::sessionDown;
    }

    /**
     * Sends a read, directly behind a sync if that is needed. The reply of the read counts only if the sync succeeds.
     */
    public static <T> CompletableFuture<T> afterSync(
            boolean needed, BatonClient client, String path, Supplier<CompletableFuture<T>> read) {
        if (!needed) {
            return read.get();
        }
        CompletableFuture<Void> synced = client.syncAsync(path);
        CompletableFuture<T> reply = read.get();
        return synced.thenCompose(done -> reply);
    }

    /** Returns the result of a call. If the call throws, for example because of user code, returns a failed future. */
    public static <T> CompletableFuture<T> futureOf(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns the context for an error of a recipe. */
    public static ErrorContext context(String verb, String path, BatonClient client) {
        return new ErrorContext(verb, path, client.lastZxid());
    }

    /**
     * Returns the error for a change that was not made before the caller's timeout, even if no single request was late.
     */
    public static DeadlineExceededException deadlineExceeded(ErrorContext context, BatonClient client) {
        return new DeadlineExceededException(context, Applied.NO, false, describeState(client));
    }

    /** Returns the error for a wait for other clients that has ended without its result. */
    public static DeadlineExceededException waitedTooLong(
            String verb, String path, BatonClient client, String missing, Duration timeout) {
        return new DeadlineExceededException(
                context(verb, path, client), missing + " within " + timeout + " (" + describeState(client) + ")");
    }

    /**
     * Describes the state of the client for an error message. If the client is not connected, this includes the last
     * event.
     */
    public static String describeState(BatonClient client) {
        ConnectionState state = client.state();
        List<ConnectionDiagnostics.Entry> timeline = state == ConnectionState.CONNECTED
                ? List.of()
                : client.diagnostics().timeline();
        return "client " + state
                + (timeline.isEmpty()
                        ? ""
                        : "; " + timeline.get(timeline.size() - 1).event());
    }

    /** Completes a future as another one does, with unwrapped failures. A cancellation does not reach the source. */
    public static <T> void forward(CompletableFuture<T> from, CompletableFuture<T> to) {
        from.whenComplete((value, error) -> {
            if (error == null) {
                to.complete(value);
            } else {
                to.completeExceptionally(CallbackFuture.unwrapped(error));
            }
        });
    }

    /** Returns a future that completes as another one does, with unwrapped failures. */
    public static <T> CompletableFuture<T> unwrapFailures(CompletableFuture<T> source) {
        CompletableFuture<T> result = new CompletableFuture<>();
        forward(source, result);
        return result;
    }

    /**
     * Returns the result of a function for the result of a call. Unlike {@code thenApply}, a cancellation ends the
     * call.
     *
     * @param undo receives a result of the call that arrives too late, for example a lock
     */
    public static <T, R> CompletableFuture<R> mapped(
            CompletableFuture<T> call, Function<T, R> function, Consumer<R> undo) {
        return cancelling(call, call.thenApply(function), undo);
    }

    /** Returns a future that completes as a dependent stage of a call does, and whose cancellation ends the call. */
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
        result.whenComplete((value, error) -> {
            if (error != null) {
                call.cancel(false);
            }
        });
        return result;
    }

    /**
     * Runs an action if a future has not completed after a time.
     *
     * @param onTimeout completes the future in its own way
     */
    public static void onTimeout(CompletableFuture<?> future, Duration timeout, Runnable onTimeout) {
        ScheduledFuture<?> timer = RecipeTimer.after(timeout, () -> {
            if (!future.isDone()) {
                onTimeout.run();
            }
        });
        future.whenComplete((value, error) -> timer.cancel(false));
    }

    /** Returns the error with the stack of the caller. Without this, it has none, see {@link BatonException}. */
    public static <E extends BatonException> E withStackTrace(E error) {
        error.fillInStackTrace();
        return error;
    }

    /**
     * Makes a call and waits for its result. Throws failures unwrapped, with the stack of the caller. On the client's
     * callback thread it throws before the call.
     */
    public static <T> T await(BatonClient client, Supplier<CompletableFuture<T>> call) throws InterruptedException {
        return await(client, call, value -> {});
    }

    /**
     * Does the same as {@link #await(BatonClient, Supplier)}, and undoes a result that arrives in spite of an
     * interrupt.
     */
    public static <T> T await(BatonClient client, Supplier<CompletableFuture<T>> call, Consumer<T> undo)
            throws InterruptedException {
        refuseOnCallbackThread(client);
        return await(call.get(), undo);
    }

    /** Throws an exception if this thread runs callbacks of the client, or is its event loop. */
    public static void refuseOnCallbackThread(BatonClient client) {
        if (ClientHooks.isCallbackThread(client)) {
            throw new IllegalStateException("blocking call on the client's callback thread: all other callbacks would"
                    + " wait for it. Use the asynchronous method, or do the work on another thread");
        }
    }

    /** Makes a call and returns whether it has completed within a time. If not, the call continues. */
    public static boolean isInTime(BatonClient client, Supplier<? extends CompletableFuture<?>> call, Duration timeout)
            throws InterruptedException {
        positive(timeout);
        return await(client, () -> {
            CompletableFuture<Boolean> result =
                    CallbackFuture.awaited(call.get()).thenApply(done -> true);
            onTimeout(result, timeout, () -> result.complete(false));
            return unwrapFailures(result);
        });
    }

    /**
     * Returns whether a wait ends in time. The result fails as the wait does. When the result is known or cancelled,
     * the wait is cancelled.
     */
    public static CompletableFuture<Boolean> endsInTime(CompletableFuture<?> wait, Duration timeout) {
        CompletableFuture<Boolean> result = unwrapFailures(wait.thenApply(done -> true));
        onTimeout(result, timeout, () -> result.complete(false));
        result.whenComplete((inTime, error) -> wait.cancel(false));
        return result;
    }

    /** Waits for a future that completes without help. Throws failures unwrapped, with the stack of the caller. */
    public static <T> T await(CompletableFuture<T> future) throws InterruptedException {
        return await(future, value -> {});
    }

    /**
     * Does the same as {@link #await(CompletableFuture)}, and undoes a result that arrives in spite of an interrupt.
     */
    public static <T> T await(CompletableFuture<T> future, Consumer<T> undo) throws InterruptedException {
        CompletableFuture<T> source = CallbackFuture.awaited(future);
        try {
            return source.get();
        } catch (InterruptedException e) {
            if (!source.cancel(false) && !source.isCompletedExceptionally()) {
                undo.accept(source.join());
            }
            throw e;
        } catch (ExecutionException e) {
            Throwable cause = CallbackFuture.unwrapped(Objects.requireNonNull(e.getCause()));
            if (cause instanceof BatonException error) {
                error.fillInStackTrace();
                throw error;
            }
            if (cause instanceof RuntimeException error) {
                throw error;
            }
            throw new IllegalStateException("unexpected failure", cause);
        }
    }

    /**
     * Repeats a request until it succeeds, the server refuses it, or the time is over. Then it fails as the last
     * attempt did. Only for requests that can be repeated.
     */
    public static <T> CompletableFuture<T> retry(Duration timeout, Supplier<CompletableFuture<T>> request) {
        return retry(timeout, limit -> request.get());
    }

    /**
     * Does the same for a caller who waits: the time limits each request, too.
     *
     * @param request gets its own timeout
     */
    public static <T> CompletableFuture<T> retry(Duration timeout, Function<Duration, CompletableFuture<T>> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        attempt(System.nanoTime() + RecipeTimer.boundedNanos(timeout), 1, request, result);
        return result;
    }

    /**
     * Returns the timeout for one of several requests of a call: the remaining time, but not so much that a lost
     * request uses it up.
     */
    public static Duration requestLimit(long leftNanos) {
        return Duration.ofNanos(Math.max(REQUEST_NANOS_MIN, Math.min(REQUEST_NANOS_MAX, leftNanos)));
    }

    /**
     * Removes a watcher that was passed to a read and has not received an event. Otherwise client and server would keep
     * it until the znode changes. The watcher also ends with the session, so the client does not try for longer.
     */
    public static void unwatch(BatonClient client, String path, WatcherType type, Watcher watcher) {
        var unused =
                retry(client.sessionTimeout().multipliedBy(2), () -> client.removeWatcherAsync(path, type, watcher));
    }

    private static <T> void attempt(
            long deadlineNanos,
            int number,
            Function<Duration, CompletableFuture<T>> request,
            CompletableFuture<T> result) {
        request.apply(requestLimit(deadlineNanos - System.nanoTime())).whenComplete((value, wrapped) -> {
            if (wrapped == null) {
                result.complete(value);
                return;
            }
            Throwable error = CallbackFuture.unwrapped(wrapped);
            boolean again = error instanceof BatonException known && known.retryable() && !result.isDone();
            long pause = RecipeTimer.pauseNanos(number);
            if (!again || deadlineNanos - System.nanoTime() - pause <= 0) {
                result.completeExceptionally(error);
                return;
            }
            var unused = RecipeTimer.afterNanos(pause, () -> attempt(deadlineNanos, number + 1, request, result));
        });
    }

    /**
     * Creates a znode if it does not exist. An existing znode needs no right to create it. The server checks the rights
     * first, so after a refusal the client looks whether the znode exists.
     */
    public static CompletableFuture<Void> ensureExists(
            BatonClient client, String path, byte[] data, CreateOptions options) {
        return client.createAsync(path, data, options)
                .<Void>thenApply(created -> null)
                .exceptionallyCompose(error -> {
                    Throwable cause = CallbackFuture.unwrapped(error);
                    if (cause instanceof NodeExistsException) {
                        return CompletableFuture.completedFuture(null);
                    }
                    return cause instanceof NoAuthException
                            ? client.existsAsync(path)
                                    .thenCompose(stat -> stat.isPresent()
                                            ? CompletableFuture.completedFuture(null)
                                            : CompletableFuture.failedFuture(cause))
                            : CompletableFuture.failedFuture(cause);
                });
    }

    /**
     * Creates a container with its missing parents if it does not exist. If the server has no containers, this method
     * creates persistent znodes.
     */
    public static CompletableFuture<Void> ensureContainer(BatonClient client, String path) {
        return ensureExists(
                        client,
                        path,
                        new byte[0],
                        CreateOptions.of(CreateMode.CONTAINER).withParents())
                .exceptionallyCompose(error -> CallbackFuture.unwrapped(error) instanceof UnimplementedException
                        ? ensureExists(client, path, new byte[0], CreateOptions.DEFAULT.withParents())
                        : CompletableFuture.failedFuture(error));
    }

    /** Returns null for an error that does no harm, and throws any other. */
    @SuppressWarnings("NullAway") // a CompletableFuture<Void> completes with null
    public static Void ignoring(Class<? extends BatonException> harmless, Throwable error) {
        Throwable cause = CallbackFuture.unwrapped(error);
        if (harmless.isInstance(cause)) {
            return null;
        }
        throw cause instanceof RuntimeException known ? known : new CompletionException(cause);
    }

    /** Cancels a timer, if there is one. */
    public static void cancel(@Nullable ScheduledFuture<?> timer) {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /**
     * Waits for a change, but not longer than the client's operation timeout. The client continues to make the change
     * after that.
     *
     * @throws DeadlineExceededException if the time is up; the client still makes the change
     */
    public static <T> T awaitChange(BatonClient client, Supplier<CompletableFuture<T>> change, ErrorContext context)
            throws InterruptedException {
        return await(client, () -> {
            CompletableFuture<T> result = unwrapFailures(CallbackFuture.awaited(change.get()));
            onTimeout(
                    result,
                    client.operationTimeout(),
                    () -> result.completeExceptionally(new DeadlineExceededException(
                            context, Applied.UNKNOWN, true, "the client still tries; " + describeState(client))));
            return result;
        });
    }
}
