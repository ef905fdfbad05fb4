package dev.baton.client.error;

import dev.baton.data.ErrorCode;
import java.io.Serial;

/**
 * Thrown when the server rejects a request. The request changed nothing. The most common error codes have their own
 * subclasses; use {@link #code()} to tell the others apart.
 */
public sealed class ServerErrorException extends BatonException
        permits NoNodeException,
                NodeExistsException,
                BadVersionException,
                NotEmptyException,
                NoAuthException,
                InvalidAclException,
                NoChildrenForEphemeralsException,
                BadArgumentsException,
                UnimplementedException,
                NoWatcherException,
                NotReadOnlyException,
                QuotaExceededException,
                ThrottledException {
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
            case INVALID_ACL -> new InvalidAclException(context, opIndex);
            case NO_CHILDREN_FOR_EPHEMERALS -> new NoChildrenForEphemeralsException(context, opIndex);
            case BAD_ARGUMENTS -> new BadArgumentsException(context, opIndex);
            case UNIMPLEMENTED -> new UnimplementedException(context, opIndex);
            case NO_WATCHER -> new NoWatcherException(context, opIndex);
            case NOT_READ_ONLY -> new NotReadOnlyException(context, opIndex);
            case QUOTA_EXCEEDED -> new QuotaExceededException(context, opIndex);
            case THROTTLED_OP -> new ThrottledException(context, opIndex);
            default ->
                new ServerErrorException(
                        code, "the server replied with " + code + " (" + code.code() + ")", context, opIndex);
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
