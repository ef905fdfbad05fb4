package dev.baton.server.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Opens, renames and deletes files. Tests replace it to simulate disks that fail. */
@FunctionalInterface
public interface FileOpener {
    /** Opens real files. */
    FileOpener REAL = FileChannel::open;

    FileChannel open(Path path, OpenOption... options) throws IOException;

    /** Renames a file within its directory and replaces a file that has the new name. Durable after {@link #sync}. */
    default void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Deletes an existing file. Durable after {@link #sync}. */
    default void delete(Path file) throws IOException {
        Files.delete(file);
    }

    /** Makes new, changed and deleted names in a directory durable. */
    default void sync(Path dir) throws IOException {
        DataDir.sync(dir);
    }
}
