package dev.baton.client.error;

import dev.baton.data.ErrorCode;
import java.io.Serial;

/** Thrown on an attempt to create a znode that already exists. */
public final class NodeExistsException extends ServerErrorException {
    @Serial
    private static final long serialVersionUID = 1L;

    NodeExistsException(ErrorContext context, int opIndex) {
        super(ErrorCode.NODE_EXISTS, "the znode already exists", context, opIndex);
    }
}
