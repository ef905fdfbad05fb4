package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.storage.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DirLockTest {
    /**
     * A file that is writable but refuses chmod, even for root. It stands in for a file owned by another user in the
     * same group.
     */
    private static final Path NO_CHMOD = Path.of("/proc/self/comm");

    /** Another process sees only the operating system's lock, which Linux lists. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aRefusedServerInTheSameJvmLeavesTheDirectoryLocked(@TempDir Path dir) throws IOException {
        Closeable first = DirLock.take(dir);
        try (first) {
            assertThatThrownBy(() -> DirLock.take(dir)).isInstanceOf(StorageException.class);

            Object inode = Files.getAttribute(dir.resolve("baton.lock"), "unix:ino");
            assertThat(Files.readString(Path.of("/proc/locks"))).contains(":" + inode + " ");
        }
        DirLock.take(dir).close();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void locksAFileWhosePermissionsCannotBeChanged(@TempDir Path dir) throws IOException {
        Path link = Files.createSymbolicLink(dir.resolve("baton.lock"), NO_CHMOD);
        Closeable lock = DirLock.take(dir);
        try {
            assertThatThrownBy(() -> DirLock.take(dir)).isInstanceOf(StorageException.class);
        } finally {
            lock.close();
            Files.delete(link);
        }
    }
}
