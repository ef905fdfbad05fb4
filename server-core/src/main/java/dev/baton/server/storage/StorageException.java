package dev.baton.server.storage;

import org.jspecify.annotations.Nullable;

/** Indicates that the storage is unusable. The message describes the problem, its location and the remedy. */
public final class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StorageException(String message) {
        super(message);
    }

    public StorageException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
