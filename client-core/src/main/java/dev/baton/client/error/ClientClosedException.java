package dev.baton.client.error;

import dev.baton.data.InternalApi;
import java.io.Serial;
import org.jspecify.annotations.Nullable;

/** Thrown when the client is closed before the reply arrives. */
public final class ClientClosedException extends BatonException {
    @Serial
    private static final long serialVersionUID = 1L;

    public ClientClosedException(ErrorContext context, Applied applied) {
        this(context, applied, null);
    }

    /** Creates an exception whose cause is the internal error that has stopped the client, if there was one. */
    @InternalApi
    public ClientClosedException(ErrorContext context, Applied applied, @Nullable Throwable cause) {
        super(context + ": the client is closed", context, applied, cause);
    }

    @Override
    public boolean retryable() {
        return false;
    }
}
