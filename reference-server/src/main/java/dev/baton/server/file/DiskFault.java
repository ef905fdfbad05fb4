package dev.baton.server.file;

import dev.baton.server.storage.StorageException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import org.jspecify.annotations.Nullable;

/** Explains to operators why the server cannot use a directory. */
public final class DiskFault {
    private DiskFault() {}

    /** @param directories the affected directory, or several if it is not known which one failed */
    static StorageException in(String directories, IOException cause) {
        return new StorageException("The server cannot use " + directories + ": " + cause + remedy(cause), cause);
    }

    /** Returns whether an error indicates that a disk is full. */
    public static boolean isFull(@Nullable Throwable error) {
        return error instanceof IOException && error.toString().contains("No space left");
    }

    private static String remedy(IOException cause) {
        String text = cause.toString();
        if (isFull(cause)) {
            return ". Free up disk space or inodes (check with df -h and df -i), then restart the server.";
        }
        if (text.contains("Read-only file system")) {
            return ". Check the kernel log for disk errors, and remount the file system read-write.";
        }
        return cause instanceof AccessDeniedException
                ? ". Make sure that it is owned by the user that runs the server."
                : "";
    }
}
