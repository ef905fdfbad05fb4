package dev.baton.server.op;

import dev.baton.server.auth.Identities;
import dev.baton.wire.op.OpRequest;

/**
 * Executes one type of operation.
 *
 * @param <R> the request type
 */
interface Handler<R extends OpRequest> {
    /** The result code for success. Errors use the codes of {@link dev.baton.data.ErrorCode}. */
    int OK = 0;

    /**
     * The result code for a request that must wait because {@link ReplyBuilder#reserve} found no memory for the reply.
     * The handler has changed nothing, and may be called again.
     */
    int NO_ROOM = ReplyBuilder.NO_ROOM;

    /**
     * Executes a request and writes the body of the reply.
     *
     * @param who the connection's identities when it sent the request
     * @return {@link #OK}, {@link #NO_ROOM} or the error; after an error the caller ignores the body
     */
    int handle(R request, Requester requester, Identities who, ReplyBuilder reply);
}
