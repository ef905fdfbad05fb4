package dev.baton.client.error;

import dev.baton.data.ErrorCode;
import java.io.Serial;

/** Thrown when the server rejects the arguments of a request. */
public final class BadArgumentsException extends ServerErrorException {
    @Serial
    private static final long serialVersionUID = 1L;

    BadArgumentsException(ErrorContext context, int opIndex) {
        super(ErrorCode.BAD_ARGUMENTS, "the server rejected the arguments as invalid", context, opIndex);
    }
}
