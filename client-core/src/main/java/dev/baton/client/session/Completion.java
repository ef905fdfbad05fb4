package dev.baton.client.session;

import dev.baton.client.error.BatonException;
import dev.baton.wire.op.OpResponse;
import org.jspecify.annotations.Nullable;

/**
 * Receives the result of an {@link Operation}. The state machine never calls this interface itself; its driver calls
 * {@link #succeed} or {@link #fail} exactly once, on the callback thread or on the event loop.
 */
public interface Completion {
    /**
     * Reports that the server has executed the operation.
     *
     * @param response the reply, or null for an exists that found no znode
     * @param zxid the zxid of the reply
     */
    void succeed(@Nullable OpResponse response, long zxid);

    /** Reports that the operation failed, or that its outcome is unknown. */
    void fail(BatonException error);

    /**
     * Returns whether the completion is fast and never blocks. If so, the driver completes it on the event loop, even
     * while other callbacks are queued for the callback thread. The value never changes.
     */
    default boolean isOnEventLoop() {
        return false;
    }

    /**
     * Returns whether a cache or a recipe made the request. Such requests are never rejected, and do not count
     * toward the application's in-flight limit. The value never changes.
     */
    default boolean isLibraryRequest() {
        return false;
    }

    /**
     * Returns whether the application asked for just this request, which is then not a step of a recipe, a cache or a
     * larger write. The value never changes.
     */
    default boolean isPlainRequest() {
        return false;
    }

    /**
     * Returns whether the caller has abandoned the operation. An abandoned operation that has not been sent yet fails
     * without being sent.
     */
    default boolean isAbandoned() {
        return false;
    }
}
