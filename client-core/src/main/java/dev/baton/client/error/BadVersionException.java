package dev.baton.client.error;

import dev.baton.data.ErrorCode;
import java.io.Serial;

/** Thrown when a znode does not have the expected version, usually because another client has modified it. */
public final class BadVersionException extends ServerErrorException {
    @Serial
    private static final long serialVersionUID = 1L;

    BadVersionException(ErrorContext context, int opIndex) {
        super(
                ErrorCode.BAD_VERSION,
                "the znode does not have the expected version; read it again before you retry",
                context,
                opIndex);
    }
}
