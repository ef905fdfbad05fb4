package dev.baton.client.error;

import dev.baton.data.ErrorCode;
import java.io.Serial;

/** Thrown when the server does not support an operation. */
public final class UnimplementedException extends ServerErrorException {
    @Serial
    private static final long serialVersionUID = 1L;

    UnimplementedException(ErrorContext context, int opIndex) {
        super(
                ErrorCode.UNIMPLEMENTED,
                "the server does not support this operation; it is too old, or the feature is disabled (TTL"
                        + " znodes need zookeeper.extendedTypesEnabled=true)",
                context,
                opIndex);
    }

    /**
     * Creates an exception that names what the server lacks.
     *
     * @param feature the missing feature, and the version or setting that provides it
     */
    public UnimplementedException(ErrorContext context, String feature) {
        super(ErrorCode.UNIMPLEMENTED, "the server does not support " + feature, context, NO_INDEX);
    }
}
