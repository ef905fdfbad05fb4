package dev.baton.client.error;

import dev.baton.data.ErrorCode;
import java.io.Serial;

/** Thrown when a write is sent to a read-only server, which has lost its quorum. */
public final class NotReadOnlyException extends ServerErrorException {
    @Serial
    private static final long serialVersionUID = 1L;

    NotReadOnlyException(ErrorContext context, int opIndex) {
        super(
                ErrorCode.NOT_READ_ONLY,
                "the server has lost its quorum and is read-only; retry when the client is CONNECTED again",
                context,
                opIndex);
    }
}
