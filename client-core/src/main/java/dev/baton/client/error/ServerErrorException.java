package dev.baton.client.error;

import dev.baton.data.ErrorCode;
import java.io.Serial;

/**
 * Thrown when the server rejects a request. The request changed nothing. The error codes that applications
 * handle have their own subclasses; use {@link #code()} to tell the others apart.
 */
public sealed class ServerErrorException extends BatonException
        permits NoNodeException,
                NodeExistsException,
                BadVersionException,
                NotEmptyException,
                NoAuthException,
                UnimplementedException,
                NoWatcherException,
                NotReadOnlyException,
                QuotaExceededException {
    /** The value of {@link #opIndex()} for a request that is not a transaction. */
    public static final int NO_INDEX = -1;

    @Serial
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;
    private final int opIndex;

    ServerErrorException(ErrorCode code, String text, ErrorContext context, int opIndex) {
        super(
                context + (opIndex == NO_INDEX ? "" : " (operation " + opIndex + " of the transaction)") + ": " + text,
                context,
                Applied.NO,
                null);
        this.code = code;
        this.opIndex = opIndex;
    }

    /** Returns the exception for an error code, using the specific subclass if there is one. */
    public static ServerErrorException of(ErrorCode code, ErrorContext context) {
        return of(code, context, NO_INDEX);
    }

    /** Returns the exception for the operation that made a transaction fail. */
    public static ServerErrorException of(ErrorCode code, ErrorContext context, int opIndex) {
        return switch (code) {
            case NO_NODE -> new NoNodeException(context, opIndex);
            case NODE_EXISTS -> new NodeExistsException(context, opIndex);
            case BAD_VERSION -> new BadVersionException(context, opIndex);
            case NOT_EMPTY -> new NotEmptyException(context, opIndex);
            case NO_AUTH -> new NoAuthException(context, opIndex);
            case UNIMPLEMENTED -> new UnimplementedException(context, opIndex);
            case NO_WATCHER -> new NoWatcherException(context, opIndex);
            case NOT_READ_ONLY -> new NotReadOnlyException(context, opIndex);
            case QUOTA_EXCEEDED, SYSTEM_ERROR -> new QuotaExceededException(code, context, opIndex);
            default -> new ServerErrorException(code, describe(code), context, opIndex);
        };
    }

    private static String describe(ErrorCode code) {
        return switch (code) {
            case BAD_ARGUMENTS -> "the server rejected the arguments as invalid";
            case NO_CHILDREN_FOR_EPHEMERALS -> "the parent is ephemeral and cannot have children";
            case INVALID_ACL -> "the ACL is empty or names a scheme or id that the server does not accept";
            case THROTTLED_OP -> "the server is overloaded and rejected the request; retry later";
            default -> "the server replied with " + code + " (" + code.code() + ")";
        };
    }

    /** Returns the error code that the server sent. */
    public final ErrorCode code() {
        return code;
    }

    /**
     * Returns the index of the operation that made a transaction fail, or {@link #NO_INDEX} if the request was not a
     * transaction.
     */
    public final int opIndex() {
        return opIndex;
    }

    @Override
    public final boolean retryable() {
        return switch (code) {
            case NOT_READ_ONLY, THROTTLED_OP, RECONFIG_IN_PROGRESS, NEW_CONFIG_NO_QUORUM -> true;
            default -> false;
        };
    }
}
