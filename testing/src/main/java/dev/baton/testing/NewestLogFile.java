package dev.baton.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Corrupts the newest transaction log file of a stopped server. */
final class NewestLogFile {
    private static final String PREFIX = "log.";
    private static final int HEX = 16;
    private static final int BYTES = 8;

    private NewestLogFile() {}

    /**
     * Inverts some bytes in the middle of the newest log file.
     *
     * @param dataDir the server's data directory
     * @throws IllegalStateException if there is no log file
     */
    static void corrupt(Path dataDir) {
        try {
            Path file = find(dataDir.resolve("version-2"));
            byte[] content = Files.readAllBytes(file);
            int middle = usedBytes(content) / 2;
            for (int i = middle; i < Math.min(middle + BYTES, content.length); i++) {
                content[i] = (byte) ~content[i];
            }
            Files.write(file, content);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot change the log in " + dataDir + ": " + e.getMessage(), e);
        }
    }

    private static Path find(Path dir) throws IOException {
        try (Stream<Path> files = Files.list(dir)) {
            return files.filter(file -> file.getFileName().toString().matches("log\\.[0-9a-f]{1,16}"))
                    .max(Comparator.comparingLong(NewestLogFile::zxid))
                    .orElseThrow(() -> new IllegalStateException("there is no log file in " + dir));
        }
    }

    private static long zxid(Path file) {
        return Long.parseUnsignedLong(file.getFileName().toString().substring(PREFIX.length()), HEX);
    }

    /** Returns the length without the zeros that the server preallocates. */
    private static int usedBytes(byte[] content) {
        int end = content.length;
        while (end > 0 && content[end - 1] == 0) {
            end--;
        }
        return end;
    }
}
