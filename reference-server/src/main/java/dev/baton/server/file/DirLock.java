package dev.baton.server.file;

import dev.baton.server.storage.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Locks a directory against a second server, in this process or another one. The operating system releases the lock
 * when the process exits.
 */
final class DirLock implements Closeable {
    private static final String NAME = "baton.lock";

    private final FileChannel channel;

    private DirLock(FileChannel channel) {
        this.channel = channel;
    }

    /** @throws StorageException if another server has locked the directory */
    static DirLock take(Path dir) throws IOException {
        Path file = dir.resolve(NAME);
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            FileOpener.REAL.restrict(file);
            FileLock lock = tryLock(channel);
            if (lock == null) {
                throw new StorageException("Directory " + dir + " is in use by another server (" + file
                        + " is locked). Give each server its own dataDir, or stop the other one.");
            }
            return new DirLock(channel);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static @org.jspecify.annotations.Nullable FileLock tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock();
        } catch (OverlappingFileLockException e) {
            return null;
        }
    }

    /** Releases the lock. The file is kept, because deleting it would race with the next server that takes the lock. */
    @Override
    public void close() throws IOException {
        channel.close();
    }
}
