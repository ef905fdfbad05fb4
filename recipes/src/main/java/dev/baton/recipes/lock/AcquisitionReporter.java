package dev.baton.recipes.lock;

import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.LockState;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.OrderedNotifier;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports one acquisition and its end to a {@link LockListener}. It depends only on the future and the handle of the
 * caller, so locks without a listener do not use it.
 */
final class AcquisitionReporter {
    private final String path;
    private final OrderedNotifier<Consumer<LockListener>> calls = new OrderedNotifier<>();
    private final long startNanos = System.nanoTime();

    private AcquisitionReporter(Callbacks callbacks, String path, LockListener listener) {
        this.path = path;
        callbacks.subscribe(calls, call -> call.accept(listener));
    }

    /** Starts an acquisition, and reports it. Returns the future of the acquisition. */
    static CompletableFuture<LockHandle> waiting(
            Callbacks callbacks,
            String path,
            LockListener listener,
            Supplier<CompletableFuture<LockHandle>> acquisition) {
        AcquisitionReporter reporter = new AcquisitionReporter(callbacks, path, listener);
        CompletableFuture<LockHandle> result = acquisition.get();
        result.whenComplete((handle, error) -> reporter.ended(handle, error));
        return result;
    }

    /** Starts an acquisition that does not wait, and reports it. */
    static CompletableFuture<Optional<LockHandle>> immediate(
            Callbacks callbacks,
            String path,
            LockListener listener,
            Supplier<CompletableFuture<Optional<LockHandle>>> acquisition) {
        AcquisitionReporter reporter = new AcquisitionReporter(callbacks, path, listener);
        CompletableFuture<Optional<LockHandle>> result = acquisition.get();
        result.whenComplete((taken, error) -> reporter.ended(taken == null ? null : taken.orElse(null), error));
        return result;
    }

    /**
     * Reports the end of an acquisition. It can run on the event loop, and after another thread has released the lock.
     */
    private void ended(@Nullable LockHandle handle, @Nullable Throwable error) {
        Duration waited = since(startNanos);
        if (handle == null) {
            GaveUpReason reason = error == null ? GaveUpReason.BUSY : reasonOf(CallbackFuture.unwrapped(error));
            tell(listener -> listener.onGaveUp(path, waited, reason));
            return;
        }
        long heldSince = System.nanoTime();
        // first: the handle may be released already
        calls.publish(listener -> listener.onAcquired(path, waited));
        DerivedHandle.follow(handle, state -> {
            if (state == LockState.RELEASED) {
                Duration held = since(heldSince);
                tell(listener -> listener.onReleased(path, held));
            }
        });
        CallbackFuture.sourceOf(handle.lost()).thenAccept(reason -> {
            Duration held = since(heldSince);
            tell(listener -> listener.onLost(path, held, reason));
        });
        calls.deliver();
    }

    private void tell(Consumer<LockListener> call) {
        calls.publish(call);
        calls.deliver();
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
