package dev.baton.simulation.client;

import dev.baton.client.error.BatonException;
import dev.baton.wire.op.OpResponse;
import org.jspecify.annotations.Nullable;

/** Receives the outcome of a request. */
@FunctionalInterface
public interface ReplyCallback {
    /**
     * Receives the outcome, once.
     *
     * @param response null for a failure, and for an {@code exists} that found no znode
     * @param zxid the zxid in the header of the reply, 0 if there was no reply
     * @param error null for a success
     */
    void take(@Nullable OpResponse response, long zxid, @Nullable BatonException error);
}
