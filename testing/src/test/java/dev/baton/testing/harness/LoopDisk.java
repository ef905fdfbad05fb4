package dev.baton.testing.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A small file system for one server, which a test can freeze or fill. Requires Linux and root privileges. */
public final class LoopDisk implements AutoCloseable {
    private static final String FILL = "fill";

    private final Path image;
    private final Path directory;

    private LoopDisk(Path image, Path directory) {
        this.image = image;
        this.directory = directory;
    }

    /** Returns a mounted file system, or empty if this machine does not permit mounting one. */
    public static Optional<LoopDisk> mount(int megabytes) {
        try {
            Path image = Files.createTempFile(Leftovers.diskDirectory(), "baton-disk-", ".img");
            Path directory = Files.createTempDirectory(Leftovers.diskDirectory(), "baton-disk-");
            LoopDisk disk = new LoopDisk(image, directory);
            boolean mounted = succeeds("truncate", "-s", megabytes + "M", image.toString())
                    && succeeds("mkfs.ext4", "-q", image.toString())
                    && succeeds("mount", "-o", "loop", image.toString(), directory.toString());
            if (!mounted) {
                disk.delete();
                return Optional.empty();
            }
            return Optional.of(disk);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean succeeds(String... command) {
        return ProcessSignals.run(List.of(command)) == 0;
    }

    private static void run(String... command) {
        if (!succeeds(command)) {
            throw new IllegalStateException("failed: " + List.of(command));
        }
    }

    public Path directory() {
        return directory;
    }

    /** Blocks all writes and syncs until {@link #thaw}. */
    public void freeze() {
        run("fsfreeze", "--freeze", directory.toString());
    }

    /** Undoes {@link #freeze}. */
    public void thaw() {
        run("fsfreeze", "--unfreeze", directory.toString());
    }

    /** Uses all free space until {@link #free}. */
    public void fill() {
        // The command is expected to fail once the disk is full.
        succeeds("dd", "if=/dev/zero", "of=" + directory.resolve(FILL), "bs=1M", "status=none");
    }

    /** Undoes {@link #fill}. */
    public void free() {
        try {
            Files.deleteIfExists(directory.resolve(FILL));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void delete() throws IOException {
        Files.deleteIfExists(directory);
        Files.deleteIfExists(image);
    }

    /** Removes the file system, which must no longer be in use. */
    @Override
    public void close() {
        // A failed test can leave the disk frozen, and it cannot be thawed after it is unmounted.
        succeeds("fsfreeze", "--unfreeze", directory.toString());
        succeeds("umount", "--lazy", directory.toString());
        try {
            delete();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
