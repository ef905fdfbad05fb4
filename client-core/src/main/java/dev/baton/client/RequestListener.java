package dev.baton.client;

import dev.baton.client.error.BatonException;
import org.jspecify.annotations.Nullable;

/**
 * A listener that is notified when each of a client's requests completes, for metrics and tracing. Exceptions thrown by
 * the listener are logged and otherwise ignored.
 */
@FunctionalInterface
public interface RequestListener {
    /**
     * Called when a request completes or fails. This method runs on the event loop, before the caller's future
     * completes, so it must be fast and must never block.
     *
     * @param operation the operation, for example {@code getData}
     * @param path the path as the caller specified it, or null. Do not use it as a metric tag: its cardinality is too
     *     high
     * @param elapsedNanos the time since the event loop received the request
     * @param error the failure, or null if the request succeeded
     */
    void onEnd(String operation, @Nullable String path, long elapsedNanos, @Nullable BatonException error);

    /**
     * Called when a request starts. This method runs on the calling thread, so that tracing can capture its context.
     *
     * @return a callback for the completion of this request, or null if none is needed
     */
    default @Nullable Pending onStart(String operation, @Nullable String path) {
        return null;
    }

    /** A callback for the completion of one request. */
    @FunctionalInterface
    interface Pending {
        /**
         * Called when the request completes or fails, on the thread that is about to complete the caller's future.
         *
         * @param error the failure, or null if the request succeeded
         */
        void onEnd(@Nullable BatonException error);
    }
}
