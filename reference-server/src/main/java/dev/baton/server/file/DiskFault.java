package dev.baton.server.file;

import dev.baton.server.storage.StorageException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Explains to operators why the server cannot use a directory. */
public final class DiskFault {
    private DiskFault() {}

    /** Marks an error that has occurred on a full disk. */
    private static final class FullDiskException extends IOException {
        private static final long serialVersionUID = 1L;

        FullDiskException(IOException cause) {
            super(cause);
        }
    }

    /**
     * Explains an error that has just occurred. It examines the disk immediately, since an operator may be freeing space.
     *
     * @param directories the affected directory, or several if it is not known which one failed
     */
    static StorageException in(FileOpener disk, IOException cause, Path... directories) {
        List<Path> affected = Stream.of(directories).distinct().toList();
        String problem = "The server cannot use "
                + affected.stream().map(Path::toString).collect(Collectors.joining(" or ")) + ": " + cause;
        // The JDK has no type for a full disk, and its message is in the language of the operating system.
        boolean isUnspecific = cause.getClass() == IOException.class || cause.getClass() == FileSystemException.class;
        if (isUnspecific && affected.stream().anyMatch(disk::isFull)) {
            return new StorageException(
                    problem + ". Free up disk space or inodes (check with df -h and df -i), then restart the server.",
                    new FullDiskException(cause));
        }
        return new StorageException(problem + hint(cause), cause);
    }

    /** Returns whether the disk was full when the storage failed. */
    public static boolean isFull(StorageException failure) {
        return failure.getCause() instanceof FullDiskException;
    }

    private static String hint(IOException cause) {
        if (cause.toString().contains("Read-only file system")) {
            return ". Check the kernel log for disk errors, and remount the file system read-write.";
        }
        return cause instanceof AccessDeniedException
                ? ". Make sure that it is owned by the user that runs the server."
                : "";
    }
}
