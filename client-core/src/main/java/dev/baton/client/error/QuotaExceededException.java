package dev.baton.client.error;

import dev.baton.data.ErrorCode;
import java.io.Serial;

/**
 * Thrown when a change would exceed a subtree's quota ({@link ErrorCode#QUOTA_EXCEEDED}) or the server's memory limit
 * for znodes ({@link ErrorCode#SYSTEM_ERROR}).
 */
public final class QuotaExceededException extends ServerErrorException {
    @Serial
    private static final long serialVersionUID = 1L;

    QuotaExceededException(ErrorCode code, ErrorContext context, int opIndex) {
        super(
                code,
                code == ErrorCode.QUOTA_EXCEEDED
                        ? "the subtree's quota has been reached; raise it or delete data"
                        : "the server's memory limit for znodes, or for this session's ephemeral znodes, has been"
                                + " reached; delete data or increase the server's heap",
                context,
                opIndex);
    }
}
