package dev.baton.testing;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.stream.Stream;

/** The small disk of one server, which a test can fill. */
final class MemberDisk {
    private static final int BLOCK_BYTES = 1 << 16;

    private final Path root;
    private final Path filler;

    MemberDisk(Path root) {
        this.root = root;
        this.filler = root.resolve("filler");
    }

    /** Writes a file until no space is left. */
    void fill() throws IOException {
        // Finish with smaller and smaller blocks, to use up the space that a large one does not fit into.
        for (int size = BLOCK_BYTES; size > 0; size /= 2) {
            byte[] block = new byte[size];
            try (OutputStream out =
                    Files.newOutputStream(filler, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
                while (true) {
                    out.write(block);
                }
            } catch (IOException full) {
                if (Files.getFileStore(root).getUsableSpace() >= BLOCK_BYTES) {
                    throw full;
                }
            }
        }
    }

    /** Deletes the file written by {@link #fill}. */
    void free() throws IOException {
        Files.deleteIfExists(filler);
    }

    /** Deletes all files. */
    void erase() throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                if (!file.equals(root)) {
                    Files.delete(file);
                }
            }
        }
    }
}
