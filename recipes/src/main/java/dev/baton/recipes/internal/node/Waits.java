package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.error.Applied;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.recipe.RecipeContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The timeout rules that all recipes share. */
public final class Waits {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

    private Waits() {}

    /**
     * Returns the minimum time that a call waits for the server's replies, even if its own timeout is shorter. A
     * timeout is meant to limit the wait for other participants, so a tiny one must not fail an uncontended call.
     * Returns zero while disconnected, because no reply can arrive then.
     */
    public static Duration replyTimeout(BatonClient client) {
        if (client.state() != ConnectionState.CONNECTED) {
            return Duration.ZERO;
        }
        return client.operationTimeout().compareTo(REPLY_TIMEOUT) < 0 ? client.operationTimeout() : REPLY_TIMEOUT;
    }

    /** Returns the longer of a timeout and {@link #replyTimeout}. */
    public static Duration allowingReplies(BatonClient client, Duration timeout) {
        Duration replies = replyTimeout(client);
        return Arguments.positive(timeout).compareTo(replies) < 0 ? replies : timeout;
    }

    /**
     * Starts a wait for other participants {@linkplain RecipeContext#whenRoom when there is room}. The time until then
     * counts toward its timeout.
     *
     * @param wait receives the remaining time
     * @param timedOut returns the result, or throws, if there is no room in time
     */
    public static <T> CompletableFuture<T> whenRoom(
            RecipeContext context,
            Duration timeout,
            Function<Duration, CompletableFuture<T>> wait,
            Supplier<T> timedOut) {
        return context.whenRoom(
                allowingReplies(context.client(), timeout),
                waited -> wait.apply(waited.compareTo(timeout) < 0 ? timeout.minus(waited) : Duration.ofNanos(1)),
                timedOut);
    }

    /**
     * Applies a timeout to a wait for other participants. See {@link #replyTimeout}.
     *
     * @param stopWaiting runs when the timeout expires, if there is still time left for replies; it must complete the
     *     call as soon as a reply shows that the call would have to keep waiting
     * @param giveUp completes the future once the time allowed for replies has also elapsed
     */
    public static void onWaitTimeout(
            BatonClient client, CompletableFuture<?> future, Duration timeout, Runnable stopWaiting, Runnable giveUp) {
        RecipeContext context = RecipeContext.of(client);
        context.onTimeout(future, timeout, () -> {
            Duration replies = replyTimeout(client);
            if (timeout.compareTo(replies) < 0) {
                context.onTimeout(future, replies.minus(timeout), giveUp);
                stopWaiting.run();
            } else {
                giveUp.run();
            }
        });
    }

    /**
     * Returns whether a wait completes before the timeout. If the wait fails, so does the result. Once the result is
     * known or cancelled, the wait is cancelled.
     *
     * @param blocked completes when a reply has shown that there is something to wait for; see {@link #replyTimeout}
     */
    public static CompletableFuture<Boolean> completesWithin(
            BatonClient client, CompletableFuture<?> wait, CompletableFuture<?> blocked, Duration timeout) {
        CompletableFuture<Boolean> result = Futures.unwrapFailures(wait.thenApply(done -> true));
        Runnable giveUp = () -> result.complete(false);
        onWaitTimeout(client, result, timeout, () -> blocked.thenRun(giveUp), giveUp);
        result.whenComplete((inTime, error) -> wait.cancel(false));
        return result;
    }

    /**
     * Blocks until a change is stored, up to the client's operation timeout. The client keeps trying to store the
     * change after a timeout or an interrupt.
     *
     * @return whether the change was stored before the timeout
     */
    public static boolean tryAwaitStored(
            BatonClient client, String operation, String path, Supplier<CompletableFuture<Void>> change) {
        RecipeContext context = RecipeContext.of(client);
        return context.awaitWrite(operation, path, () -> {
            CompletableFuture<Boolean> result = Futures.mapped(CallbackFuture.awaited(change.get()), done -> true);
            context.onTimeout(result, client.operationTimeout(), () -> result.complete(false));
            return result;
        });
    }

    /** Like {@link #tryAwaitStored}, but throws a {@link DeadlineExceededException} after the timeout. */
    public static void awaitStored(
            BatonClient client, String operation, String path, Supplier<CompletableFuture<Void>> change) {
        if (!tryAwaitStored(client, operation, path, change)) {
            throw Failures.withStackTrace(new DeadlineExceededException(
                    Failures.context(operation, path, client),
                    Applied.UNKNOWN,
                    true,
                    "the client keeps trying in the background; " + Failures.describeState(client)));
        }
    }
}
