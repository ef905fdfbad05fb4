package dev.baton.benchmarks.load;

import org.jspecify.annotations.Nullable;

/** The failure of a server under load. The results of the run are then worthless. */
public final class LoadFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LoadFailedException(String message) {
        super(message);
    }

    public LoadFailedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
