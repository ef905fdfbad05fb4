package dev.baton.benchmarks.load;

import org.jspecify.annotations.Nullable;

/** Thrown when a server fails under load, which invalidates the results of the run. */
public final class LoadFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LoadFailedException(String message) {
        super(message);
    }

    public LoadFailedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
