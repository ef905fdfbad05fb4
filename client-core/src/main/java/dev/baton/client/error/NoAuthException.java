package dev.baton.client.error;

import dev.baton.data.ErrorCode;
import java.io.Serial;

/** Thrown when a znode's ACL does not grant the client permission for the operation. */
public final class NoAuthException extends ServerErrorException {
    @Serial
    private static final long serialVersionUID = 1L;

    NoAuthException(ErrorContext context, int opIndex) {
        super(
                ErrorCode.NO_AUTH,
                "permission denied by the ACL; add credentials with addAuth, or change the ACL",
                context,
                opIndex);
    }
}
