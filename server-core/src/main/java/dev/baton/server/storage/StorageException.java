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

    /** Returns the exception for a file whose format number is higher than the highest that this version reads. */
    public static StorageException newerFormat(String file, long format, int supported) {
        return new StorageException(file + " has format " + format + ", but this version reads only formats up to "
                + supported + ". Use the version of Baton that wrote it, or a later one.");
    }
}
