package dev.baton.client.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which blocking calls a client's own threads may make. The event loop may make none. A callback may wait for
 * the server, whose replies reach it directly from the event loop, but not for other clients or other callbacks.
 * Thread-safe.
 */
public final class BlockingPolicy {
    private final BooleanSupplier onEventLoop;
    private final BooleanSupplier onCallbackThread;
    private final Executor callbackThread;
    private final Executor workers;

    /** The number of warnings that are waiting for the callback thread; see {@link #makeWayForWarning}. */
    private final AtomicInteger warnings = new AtomicInteger();

    /** Ends the wait that the current callback is blocked in, if any. Written only by the callback thread. */
    private volatile @Nullable Runnable abort;

    /** A wait for a future. */
    @FunctionalInterface
    public interface Wait<T> {
        T get() throws InterruptedException;
    }

    public BlockingPolicy(
            BooleanSupplier onEventLoop, BooleanSupplier onCallbackThread, Executor callbackThread, Executor workers) {
        this.onEventLoop = onEventLoop;
        this.onCallbackThread = onCallbackThread;
        this.callbackThread = callbackThread;
        this.workers = workers;
    }

    /** Returns whether the caller is the client's event loop or callback thread. */
    public boolean isClientThread() {
        return onCallbackThread.getAsBoolean() || onEventLoop.getAsBoolean();
    }

    /** Throws an {@link IllegalStateException} unless the caller may wait for the server. */
    public void checkMayBlock() {
        if (onEventLoop.getAsBoolean()) {
            throw new IllegalStateException("blocking call on the client's event loop, which delivers its result. Use"
                    + " the asynchronous method, or do the work on another thread");
        }
    }

    /** Throws an {@link IllegalStateException} unless the caller may wait for something that a callback might cause. */
    public void checkMayWait() {
        checkMayBlock();
        if (onCallbackThread.getAsBoolean()) {
            throw new IllegalStateException("this call could deadlock on the client's callback thread, because what it"
                    + " waits for may depend on a later callback. Add the listener with an Executor, use the"
                    + " asynchronous method, or do the work on another thread");
        }
    }

    /** Checks a call that waits for other clients up to a timeout. With a timeout of zero, it is a plain request. */
    public void checkMayWait(Duration timeout) {
        if (timeout.isZero()) {
            checkMayBlock();
        } else {
            checkMayWait();
        }
    }

    /**
     * Waits for the server.
     *
     * @param giveUp makes the wait return or throw; called if the caller is a callback that has to {@linkplain
     *     #makeWayForWarning make way}
     */
    public <T> T await(Wait<T> wait, Runnable giveUp) throws InterruptedException {
        if (!onCallbackThread.getAsBoolean()) {
            return wait.get();
        }
        abort = giveUp;
        try {
            if (warnings.get() > 0) {
                giveUp.run();
            }
            return wait.get();
        } finally {
            abort = null;
        }
    }

    /**
     * Waits for a future that completes on the event loop, and returns whether it completed in time. If not, it is
     * cancelled. If it fails, this method throws its exception.
     */
    public boolean completesWithin(CompletableFuture<?> future, Duration timeout) throws InterruptedException {
        CompletableFuture<Boolean> inTime = future.thenApply(value -> true);
        try {
            return await(() -> getWithin(inTime, timeout), () -> inTime.complete(false));
        } finally {
            future.cancel(false);
        }
    }

    private static boolean getWithin(CompletableFuture<Boolean> inTime, Duration timeout) throws InterruptedException {
        try {
            return inTime.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw Futures.failureOf(e);
        }
    }

    /**
     * Ends the blocking calls of all callbacks that are queued so far. Call it before warning a holder that its lease
     * is running out. The server is out of reach then, so those calls would delay the warning until the lock has
     * another holder.
     */
    public void makeWayForWarning() {
        warnings.incrementAndGet();
        callbackThread.execute(warnings::decrementAndGet);
        Runnable waiting = abort;
        if (waiting != null) {
            workers.execute(waiting); // the caller may hold a monitor, and the event loop may be stalled
        }
    }
}
