package dev.baton.client.error;

import dev.baton.data.ErrorCode;
import java.io.Serial;

/** Thrown when the server is overloaded and did not execute the request. */
public final class ThrottledException extends ServerErrorException {
    @Serial
    private static final long serialVersionUID = 1L;

    ThrottledException(ErrorContext context, int opIndex) {
        super(
                ErrorCode.THROTTLED_OP,
                "the server is overloaded and rejected the request; retry later",
                context,
                opIndex);
    }
}
