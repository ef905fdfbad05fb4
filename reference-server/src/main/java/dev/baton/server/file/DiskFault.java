package dev.baton.server.file;

import dev.baton.server.storage.StorageException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Explains to operators why the server cannot use a directory. */
public final class DiskFault {
    /** A disk with less space counts as full, because the free space varies and a file system needs some for itself. */
    private static final long FREE_BYTES_MIN = 16L << 20;

    private DiskFault() {}

    /** Marks an error that has occurred on a disk that is full, or may be. */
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
        for (Path directory : affected) {
            String remedy = isUnspecific ? remedyIfFull(disk, directory) : null;
            if (remedy != null) {
                return new StorageException(problem + ". " + remedy, new FullDiskException(cause));
            }
        }
        return new StorageException(problem + hint(cause), cause);
    }

    /** Returns what to do if the disk of a directory, which need not exist yet, may be full, and otherwise null. */
    private static @Nullable String remedyIfFull(FileOpener disk, Path directory) {
        Path existing = directory.toAbsolutePath();
        while (!disk.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (disk.totalBytes(existing) == 0 || !disk.isWritableDirectory(existing)) {
            return null;
        }
        if (disk.freeBytes(existing) < FREE_BYTES_MIN) {
            return "Free up disk space (check with df -h), then restart the server.";
        }
        // Java cannot count the free inodes, so their lack looks the same as a file system that has shut down.
        return disk.canCreateFileIn(existing)
                ? null
                : "The disk has free space, but no file can be created. Either it is failing (check the kernel log), or"
                        + " it has run out of inodes (check with df -i). Repair that, then restart the server.";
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
