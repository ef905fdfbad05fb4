package dev.baton.conformance.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;

/**
 * An archive of the classes that a server loads at its start. With it, a start needs about half the processor time.
 *
 * <p>Each run of the tests writes one archive for each kind of server that it starts as a process.
 */
final class ClassArchive {
    private static final Path DIRECTORY = Path.of("target", "class-archives");
    private static final Map<ServerKind, Path> READY = new EnumMap<>(ServerKind.class);

    private ClassArchive() {}

    /** Returns the archive for a kind of server. The first call starts a server that writes it. */
    static synchronized Path of(ServerKind kind) {
        return READY.computeIfAbsent(kind, ClassArchive::write);
    }

    private static Path write(ServerKind kind) {
        Path archive = DIRECTORY.resolve(kind + ".jsa").toAbsolutePath();
        try {
            Files.createDirectories(DIRECTORY);
            // The JVM ignores an archive of an earlier build, because the jars have changed.
            Files.deleteIfExists(archive);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ServerUnderTest.writeClassArchive(kind, archive);
        return archive;
    }
}
