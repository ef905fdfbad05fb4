package dev.baton.client;

import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.session.Completion;
import dev.baton.wire.op.OpResponse;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The future of one request. It completes on the callback thread if it is exposed to user code, and on the event loop
 * otherwise.
 */
final class RequestFuture<T> extends CompletableFuture<T> implements Completion {
    private static final SafeLogger LOG = SafeLogger.of(RequestFuture.class);

    private final Answer<T> answer;
    private final RequestListener.@Nullable Pending pending;
    private final Caller caller;
    private final BooleanSupplier abandoned;

    /** Converts the reply to the result. */
    @FunctionalInterface
    interface Answer<T> {
        /**
         * Converts a reply.
         *
         * @param response the reply, or null if {@code exists} found no znode
         * @throws BatonException if the reply contains an error
         */
        T from(@Nullable OpResponse response, long zxid);
    }

    RequestFuture(
            Answer<T> answer, RequestListener.@Nullable Pending pending, Caller caller, BooleanSupplier abandoned) {
        this.abandoned = abandoned;
        this.answer = answer;
        this.pending = pending;
        this.caller = caller;
    }

    @Override
    public boolean isOnEventLoop() {
        return caller != Caller.USER;
    }

    @Override
    public boolean isLibraryRequest() {
        return caller == Caller.LIBRARY;
    }

    @Override
    public boolean isPlainRequest() {
        return caller == Caller.USER || caller == Caller.WAITING_USER;
    }

    @Override
    public boolean isAbandoned() {
        return abandoned.getAsBoolean();
    }

    @Override
    public void succeed(@Nullable OpResponse response, long zxid) {
        T result;
        try {
            result = answer.from(response, zxid);
        } catch (Throwable e) {
            tell(e instanceof BatonException known ? known : null);
            completeExceptionally(e);
            return;
        }
        tell(null);
        complete(result);
    }

    @Override
    public void fail(BatonException error) {
        tell(error);
        // If the caller has abandoned the call, report a cancellation instead of a retryable error, which would keep
        // the call's retry loops running.
        boolean dropped = error.applied() == Applied.NO && error.retryable() && isAbandoned();
        completeExceptionally(dropped ? new CancellationException("the caller abandoned the request") : error);
    }

    private void tell(@Nullable BatonException error) {
        if (pending == null) {
            return;
        }
        try {
            pending.onEnd(error);
        } catch (Throwable e) {
            LOG.warn("request listener failed: listener={}", pending, e);
        }
    }
}
