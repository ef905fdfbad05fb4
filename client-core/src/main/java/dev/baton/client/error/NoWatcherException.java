package dev.baton.client.error;

import dev.baton.data.ErrorCode;
import java.io.Serial;

/** Thrown on an attempt to remove a watch that does not exist. */
public final class NoWatcherException extends ServerErrorException {
    @Serial
    private static final long serialVersionUID = 1L;

    NoWatcherException(ErrorContext context, int opIndex) {
        super(ErrorCode.NO_WATCHER, "the watch does not exist", context, opIndex);
    }
}
