package dev.baton.recipes.lock;

import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.LockState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports one acquisition, and the later release or loss, to a {@link LockListener}. It merely observes the caller's
 * future and handle, and is not used for locks without a listener. Confined to the event loop.
 */
final class AcquisitionReporter {
    private final String path;
    private final RecipeContext context;
    private final LockListener target;
    private final long startNanos = System.nanoTime();

    private AcquisitionReporter(RecipeContext context, String path, LockListener listener) {
        this.path = path;
        this.context = context;
        this.target = listener;
    }

    /**
     * Starts an acquisition, reports its outcome to the listener, and returns its future.
     *
     * @param ifEmpty the reason to report for an empty result
     */
    static CompletableFuture<Optional<LockHandle>> report(
            RecipeContext context,
            String path,
            LockListener listener,
            GaveUpReason ifEmpty,
            Supplier<CompletableFuture<Optional<LockHandle>>> acquisition) {
        AcquisitionReporter reporter = new AcquisitionReporter(context, path, listener);
        CompletableFuture<Optional<LockHandle>> result = acquisition.get();
        result.whenComplete(
                (taken, error) -> reporter.ended(taken == null ? null : taken.orElse(null), error, ifEmpty));
        return result;
    }

    /** Reports the outcome of an acquisition. Another thread may already have released the lock. */
    private void ended(@Nullable LockHandle handle, @Nullable Throwable error, GaveUpReason ifEmpty) {
        Duration waited = since(startNanos);
        if (handle == null) {
            GaveUpReason reason = error == null ? ifEmpty : reasonOf(CallbackFuture.unwrapped(error));
            tell(listener -> listener.onGaveUp(path, waited, reason));
            return;
        }
        long heldSince = System.nanoTime();

        tell(listener -> listener.onAcquired(path, waited));
        AbstractHandle.of(handle).follow(context::execute, state -> {
            if (state == LockState.RELEASED) {
                Duration held = since(heldSince);
                tell(listener -> listener.onReleased(path, held));
            }
        });
        CallbackFuture.sourceOf(handle.lost()).thenAccept(reason -> {
            Duration held = since(heldSince);
            tell(listener -> listener.onLost(path, held, reason));
        });
    }

    private void tell(Consumer<LockListener> call) {
        context.callback(() -> call.accept(target));
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    private static GaveUpReason reasonOf(Throwable error) {
        if (error instanceof LockTimeoutException || error instanceof TimeoutException) {
            return GaveUpReason.TIMEOUT;
        }
        return error instanceof CancellationException ? GaveUpReason.CANCELLED : GaveUpReason.FAILED;
    }
}
