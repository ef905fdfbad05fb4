package dev.baton.integration.harness;

import dev.baton.data.ErrorCode;

/** Thrown when an operation fails with an error code. */
public final class OperationRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ErrorCode code;

    public OperationRefusedException(ErrorCode code, Throwable cause) {
        super(code.toString(), cause);
        this.code = code;
    }

    public ErrorCode code() {
        return code;
    }
}
