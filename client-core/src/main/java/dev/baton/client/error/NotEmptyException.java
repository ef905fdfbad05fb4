package dev.baton.client.error;

import dev.baton.data.ErrorCode;
import java.io.Serial;

/** Thrown on an attempt to delete a znode that has children. */
public final class NotEmptyException extends ServerErrorException {
    @Serial
    private static final long serialVersionUID = 1L;

    NotEmptyException(ErrorContext context, int opIndex) {
        super(
                ErrorCode.NOT_EMPTY,
                "the znode has children; delete them first, or use DeleteOptions.DEFAULT.withChildren()",
                context,
                opIndex);
    }
}
