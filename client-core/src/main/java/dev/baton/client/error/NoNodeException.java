package dev.baton.client.error;

import dev.baton.data.ErrorCode;
import java.io.Serial;

/** Thrown when a znode does not exist or, for a create, when its parent does not exist. */
public final class NoNodeException extends ServerErrorException {
    @Serial
    private static final long serialVersionUID = 1L;

    NoNodeException(ErrorContext context, int opIndex) {
        super(ErrorCode.NO_NODE, textFor(context.operation()), context, opIndex);
    }

    private static String textFor(String operation) {
        if (operation.startsWith("create")) {
            return "the parent of the znode does not exist; use CreateOptions.DEFAULT.withParents()";
        }
        return operation.equals("multi")
                ? "the znode, or the parent of a new znode, does not exist. If this operation is a lock's fence,"
                        + " the lock is lost"
                : "the znode does not exist";
    }
}
