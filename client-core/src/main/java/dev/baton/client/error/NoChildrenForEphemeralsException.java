package dev.baton.client.error;

import dev.baton.data.ErrorCode;
import java.io.Serial;

/** Thrown on an attempt to create a child of an ephemeral znode, which cannot have children. */
public final class NoChildrenForEphemeralsException extends ServerErrorException {
    @Serial
    private static final long serialVersionUID = 1L;

    NoChildrenForEphemeralsException(ErrorContext context, int opIndex) {
        super(
                ErrorCode.NO_CHILDREN_FOR_EPHEMERALS,
                "the parent is ephemeral and cannot have children",
                context,
                opIndex);
    }
}
