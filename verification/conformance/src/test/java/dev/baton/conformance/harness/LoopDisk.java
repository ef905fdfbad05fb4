package dev.baton.conformance.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A small file system of one server. A test can freeze it or fill it. This needs Linux and the rights of root. */
public final class LoopDisk implements AutoCloseable {
    private static final String FILL = "fill";

    private final Path image;
    private final Path directory;

    private LoopDisk(Path image, Path directory) {
        this.image = image;
        this.directory = directory;
    }

    /** Returns a mounted file system, or nothing if this machine does not permit it. */
    public static Optional<LoopDisk> mount(int megabytes) {
        try {
            Path image = Files.createTempFile("baton-disk-", ".img");
            Path directory = Files.createTempDirectory("baton-disk-");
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

    /** Lets all writes and syncs wait until {@link #thaw}. */
    public void freeze() {
        run("fsfreeze", "--freeze", directory.toString());
    }

    /** Ends {@link #freeze}. */
    public void thaw() {
        run("fsfreeze", "--unfreeze", directory.toString());
    }

    /** Uses all free space until {@link #free}. */
    public void fill() {
        // The command fails when no space is left.
        succeeds("dd", "if=/dev/zero", "of=" + directory.resolve(FILL), "bs=1M", "status=none");
    }

    /** Ends {@link #fill}. */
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

    /** Removes the file system. No process may use it. */
    @Override
    public void close() {
        succeeds("umount", "--lazy", directory.toString());
        try {
            delete();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
