package dev.baton.server.file;

import dev.baton.server.storage.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Locks a directory against a second server, in this process or another one. The operating system releases the lock
 * when the process exits.
 */
final class DirLock implements Closeable {
    private final FileChannel guard;
    private final FileChannel lock;

    private DirLock(FileChannel guard, FileChannel lock) {
        this.guard = guard;
        this.lock = lock;
    }

    /** @throws StorageException if another server has locked the directory */
    static DirLock take(Path dir) throws IOException {
        // On POSIX, a process loses its lock when it closes any descriptor of the file. So a second server in this JVM
        // must be refused before it opens baton.lock. The JVM's own table of locks does that, across class loaders.
        FileChannel guard = lock(dir, "baton.guard");
        try {
            return new DirLock(guard, lock(dir, "baton.lock"));
        } catch (IOException | RuntimeException e) {
            guard.close();
            throw e;
        }
    }

    private static FileChannel lock(Path dir, String name) throws IOException {
        Path file = dir.resolve(name);
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            FileOpener.REAL.restrict(file);
            if (tryLock(channel) == null) {
                throw new StorageException("Directory " + dir + " is in use by another server (" + file
                        + " is locked). Give each server its own dataDir, or stop the other one.");
            }
            return channel;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock();
        } catch (OverlappingFileLockException e) {
            return null;
        }
    }

    /** Releases the lock. The files are kept, because deleting them would race with the next server. */
    @Override
    public void close() throws IOException {
        try (guard) {
            lock.close();
        }
    }
}
