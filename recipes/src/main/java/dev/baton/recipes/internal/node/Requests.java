package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.error.NotReadOnlyException;
import dev.baton.client.error.RecipeException;
import dev.baton.client.event.Watcher;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ExponentialBackoff;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.WatcherType;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;

/** Request patterns shared by the recipes: reading after a sync, retrying with backoff, and creating parents. */
public final class Requests {
    private static final long REQUEST_NANOS_MIN = 1_000_000;
    private static final long REQUEST_NANOS_MAX = 15_000_000_000L;
    private static final ExponentialBackoff BACKOFF =
            new ExponentialBackoff(Duration.ofMillis(20), Duration.ofMillis(1_280));
    private static final long ROUND_NANOS_MIN = 100_000;
    private static final long ROUND_NANOS_MAX = 20_000_000;
    private static final int ROUNDS_MAX = 16;

    private Requests() {}

    /** Sends a read, optionally pipelined behind a sync. The read's reply counts only if the sync succeeds. */
    public static <T> CompletableFuture<T> afterSync(
            boolean needed, BatonClient client, String path, Supplier<CompletableFuture<T>> read) {
        if (!needed) {
            return read.get();
        }
        CompletableFuture<Void> synced = client.syncAsync(path);
        CompletableFuture<T> reply = read.get();
        return synced.thenCompose(done -> reply);
    }

    /**
     * Like {@link #afterSync}, but with a {@linkplain RecipeContext#quorumSync quorum sync}, which costs a write. A
     * recipe needs this whenever it acts on a read without a subsequent write that would reveal stale state.
     */
    public static <T> CompletableFuture<T> afterQuorumSync(
            BatonClient client, String path, Supplier<CompletableFuture<T>> read) {
        CompletableFuture<Void> synced = RecipeContext.of(client).quorumSync(path);
        CompletableFuture<T> reply = read.get();
        return synced.thenCompose(done -> reply);
    }

    /** Sends a read, after a quorum sync if one is {@code needed}. */
    public static <T> CompletableFuture<T> afterQuorumSyncIf(
            boolean needed, BatonClient client, String path, Supplier<CompletableFuture<T>> read) {
        return needed ? afterQuorumSync(client, path, read) : read.get();
    }

    /**
     * Sends a sync, treating it as successful if the client is connected to a read-only server that the application
     * allows.
     */
    public static CompletableFuture<Void> syncUnlessReadOnly(BatonClient client, String path) {
        return client.syncAsync(path).exceptionally(error -> Failures.ignoring(NotReadOnlyException.class, error));
    }

    /**
     * Retries a request until it succeeds, the server rejects it, or the timeout expires. On failure, the result has
     * the last attempt's error, or an unknown outcome if an earlier attempt may have been applied. A conflict or a
     * recipe's own error is always passed on unchanged, because the caller must interpret it. Use this method only for
     * requests that are safe to retry.
     */
    public static <T> CompletableFuture<T> retry(
            BatonClient client, Duration timeout, Supplier<CompletableFuture<T>> request) {
        return retry(client, timeout, left -> request.get());
    }

    /**
     * Retries a request for a caller that is waiting, so that the timeout also limits each attempt.
     *
     * @param request receives the time that is left
     */
    public static <T> CompletableFuture<T> retry(
            BatonClient client, Duration timeout, Function<Duration, CompletableFuture<T>> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        attempt(RecipeContext.of(client), System.nanoTime() + RecipeContext.nanos(timeout), 1, false, request, result);
        return result;
    }

    /**
     * Retries a call's write until the client's operation timeout, but only while it is known not to have been applied.
     *
     * @param write receives a view of the client whose timeout is the time that is left
     */
    public static <T> CompletableFuture<T> retryUnapplied(
            BatonClient client, Function<BatonClient, CompletableFuture<T>> write) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Function<Duration, CompletableFuture<T>> request =
                left -> write.apply(client.withTimeout(left)).whenComplete((value, error) -> {
                    if (error != null && Failures.isOutcomeUnknown(CallbackFuture.unwrapped(error))) {
                        result.completeExceptionally(CallbackFuture.unwrapped(error));
                    }
                });
        long deadlineNanos = System.nanoTime() + client.operationTimeout().toNanos();
        attempt(RecipeContext.of(client), deadlineNanos, 1, false, request, result);
        return result;
    }

    private static <T> void attempt(
            RecipeContext context,
            long deadlineNanos,
            int number,
            boolean mayBeApplied,
            Function<Duration, CompletableFuture<T>> request,
            CompletableFuture<T> result) {
        if (result.isDone()) {
            return; // cancelled during the backoff
        }
        Duration left = Duration.ofNanos(Math.max(REQUEST_NANOS_MIN, deadlineNanos - System.nanoTime()));
        request.apply(left).whenComplete((value, wrapped) -> {
            if (wrapped == null) {
                result.complete(value);
                return;
            }
            Throwable error = CallbackFuture.unwrapped(wrapped);
            boolean again = error instanceof BatonException known && known.retryable() && !result.isDone();
            long pause = backoffNanos(number);
            if (!again || deadlineNanos - System.nanoTime() - pause <= 0) {
                boolean forCaller =
                        error instanceof RecipeException || Failures.failureOf(error) == NodeFailure.CONFLICT;
                result.completeExceptionally(mayBeApplied && !forCaller ? Failures.afterUnknownWrite(error) : error);
                return;
            }
            boolean unknown = mayBeApplied || Failures.isOutcomeUnknown(error);
            context.scheduleNanos(pause, () -> attempt(context, deadlineNanos, number + 1, unknown, request, result));
        });
    }

    /**
     * Returns the timeout for one request of a call that may send several. This is the call's remaining time, capped so
     * that a single unanswered request cannot use all of it.
     */
    public static Duration requestLimit(long leftNanos) {
        return Duration.ofNanos(Math.max(REQUEST_NANOS_MIN, Math.min(REQUEST_NANOS_MAX, leftNanos)));
    }

    /**
     * Removes a watcher that was passed to a read and has not fired. Otherwise the client and the server would keep it
     * until the znode changes. The watcher also disappears with the session, so the client does not retry for longer
     * than that.
     */
    public static void unwatch(BatonClient client, String path, WatcherType type, Watcher watcher) {
        var unused = retry(
                client, client.sessionTimeout().multipliedBy(2), () -> client.removeWatcherAsync(path, type, watcher));
    }

    /**
     * Creates a znode if it does not exist. No create permission is needed if it does: the server checks permissions
     * first, so after a rejection the client checks whether the znode exists.
     */
    public static CompletableFuture<Void> ensureExists(
            BatonClient client, String path, byte[] data, CreateOptions options) {
        return unlessExists(client, path, client.createAsync(path, data, options));
    }

    /** Returns the outcome of a create, treating it as successful if the znode exists. See {@link #ensureExists}. */
    public static CompletableFuture<Void> unlessExists(BatonClient client, String path, CompletableFuture<?> create) {
        return create.<Void>thenApply(created -> null).exceptionallyCompose(error -> {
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
     * Returns the backoff before an attempt, counted from 1. It doubles up to 1.3 s, and half of it is random jitter.
     */
    public static long backoffNanos(int attempt) {
        return BACKOFF.pauseNanos(attempt);
    }

    /**
     * Returns a random backoff after losing a write conflict, of up to 16 times the duration of a write. Every failed
     * write slows down all clients, so longer backoffs benefit everyone.
     *
     * @param roundNanos the duration of the failed write
     */
    public static long contentionNanos(long roundNanos) {
        long round = Math.max(ROUND_NANOS_MIN, Math.min(roundNanos, ROUND_NANOS_MAX));
        return ThreadLocalRandom.current().nextLong(round * ROUNDS_MAX + 1);
    }
}
