package dev.baton.client.error;

import dev.baton.data.ErrorCode;
import java.io.Serial;

/** Thrown when an ACL is empty, uses an unknown scheme, or refers to credentials that the client does not have. */
public final class InvalidAclException extends ServerErrorException {
    @Serial
    private static final long serialVersionUID = 1L;

    InvalidAclException(ErrorContext context, int opIndex) {
        super(
                ErrorCode.INVALID_ACL,
                "the ACL is empty or names a scheme or id that the server does not accept",
                context,
                opIndex);
    }
}
