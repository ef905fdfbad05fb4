package dev.baton.client.error;

import dev.baton.data.ErrorCode;
import java.io.Serial;

/** Thrown when a change would exceed a subtree's quota or the server's memory limit for znodes. */
public final class QuotaExceededException extends ServerErrorException {
    @Serial
    private static final long serialVersionUID = 1L;

    QuotaExceededException(ErrorContext context, int opIndex) {
        super(
                ErrorCode.QUOTA_EXCEEDED,
                "the subtree's quota or a server memory limit has been reached; raise it or delete data",
                context,
                opIndex);
    }
}
