package dev.baton.client.internal;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Decides which blocking calls a client's own threads may make. The event loop may make none. The callback thread may
 * wait for the server, whose replies reach it directly from the event loop, but not for other clients or other
 * callbacks. Thread-safe.
 */
public final class BlockingPolicy {
    private final BooleanSupplier onEventLoop;
    private final BooleanSupplier onCallbackThread;
    private final HolderCallbacks holders;
    private final BlockedWaits waits = new BlockedWaits();

    public BlockingPolicy(BooleanSupplier onEventLoop, BooleanSupplier onCallbackThread, HolderCallbacks holders) {
        this.onEventLoop = onEventLoop;
        this.onCallbackThread = onCallbackThread;
        this.holders = holders;
    }

    public HolderCallbacks holders() {
        return holders;
    }

    public BlockedWaits waits() {
        return waits;
    }

    /** Returns whether the caller is the event loop or a callback, and so must not wait for the client's callbacks. */
    public boolean isClientThread() {
        return onCallbackThread.getAsBoolean() || onEventLoop.getAsBoolean() || holders.isCurrent();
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
}
