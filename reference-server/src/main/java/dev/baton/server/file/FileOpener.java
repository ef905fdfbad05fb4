package dev.baton.server.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.slf4j.LoggerFactory;

/**
 * The storage's only access to the file system. The default methods use real files. Tests override some of them to
 * inject faults, and the simulator overrides all of them.
 */
@FunctionalInterface
public interface FileOpener {
    /** An opener for the real file system. */
    FileOpener REAL = FileChannel::open;

    /** Opens a file for writing or syncing. */
    FileChannel open(Path path, OpenOption... options) throws IOException;

    /** Opens a file for reading. */
    default FileChannel read(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.READ);
    }

    /**
     * Atomically renames a file, replacing any existing file with the new name. The rename is durable after
     * {@link #sync}.
     */
    default void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /**
     * Deletes a file or an empty directory, and returns whether it existed. The deletion is durable after
     * {@link #sync}.
     */
    default boolean delete(Path file) throws IOException {
        return Files.deleteIfExists(file);
    }

    /**
     * Syncs a directory, so that file creations, renames and deletions in it are durable. Does nothing on Windows, where
     * Java cannot open a directory.
     */
    default void sync(Path dir) throws IOException {
        if (!isPosix(dir)) {
            return;
        }
        try (FileChannel channel = FileChannel.open(dir, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Returns the files and directories in a directory, in any order. */
    default List<Path> list(Path dir) throws IOException {
        List<Path> all = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(dir)) {
            entries.forEach(all::add);
        }
        return all;
    }

    default boolean exists(Path path) {
        return Files.exists(path);
    }

    default boolean isFile(Path path) {
        return Files.isRegularFile(path);
    }

    /** Creates a directory and its parents if they are missing. Only the owner can read them. */
    default void createDirectories(Path dir) throws IOException {
        if (Files.isDirectory(dir)) {
            return;
        }
        Path parent = Objects.requireNonNull(
                dir.toAbsolutePath().getParent(), "cannot create a directory that has no parent");
        createDirectories(parent);
        if (isPosix(dir)) {
            Files.createDirectories(
                    dir, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } else {
            Files.createDirectories(dir);
        }
        // Without this sync, a power failure could lose the directory, along with all the synced files in it.
        if (Files.isReadable(parent)) {
            sync(parent);
        }
    }

    /**
     * Restricts the permissions of an open file to its owner, or logs a warning if that is not permitted. The file may
     * belong to a previous user of the volume, and some network file systems have fixed permissions.
     */
    default void restrict(Path file) throws IOException {
        if (!isPosix(file)) {
            return;
        }
        try {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        } catch (FileSystemException e) {
            LoggerFactory.getLogger(FileOpener.class)
                    .warn("cannot restrict a file to its owner, so it keeps its permissions cause={}", e.getMessage());
        }
    }

    /**
     * Creates a real, empty file that only its owner can read.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the file exists
     */
    static void createPrivate(Path file) throws IOException {
        if (isPosix(file)) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } else {
            Files.createFile(file);
        }
    }

    private static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Locks a directory so that no other server can use it, until the returned lock is closed. */
    default Closeable lock(Path dir) throws IOException {
        return DirLock.take(dir);
    }

    /** Returns the size of the disk that holds this directory, or 0 if it is unknown. */
    default long totalBytes(Path dir) {
        return dir.toFile().getTotalSpace();
    }

    /** Returns the usable space on the disk that holds this directory. */
    default long freeBytes(Path dir) {
        return dir.toFile().getUsableSpace();
    }

    /** Returns whether a path is a directory to which this process has permission to write. */
    default boolean isWritableDirectory(Path path) {
        return Files.isDirectory(path) && Files.isWritable(path);
    }

    /** Returns whether a file can be created in this directory, by trying it. */
    default boolean canCreateFileIn(Path dir) {
        try {
            Files.delete(Files.createTempFile(dir, "baton-probe", null));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
