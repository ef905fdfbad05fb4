package dev.baton.testing.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;

/**
 * A class data sharing (CDS) archive of the classes that a server loads at startup. It roughly halves the CPU time of a
 * start.
 *
 * <p>Each extended test run writes one archive for each kind of server that it starts as a process.
 */
public final class ClassArchive {
    private static final Path DIRECTORY = Path.of("target", "class-archives");
    private static final Map<ServerProduct, Path> READY = new EnumMap<>(ServerProduct.class);

    private ClassArchive() {}

    /** Returns the archive for a server product. The first call starts a server to write it. */
    public static synchronized Path of(ServerProduct kind) {
        return READY.computeIfAbsent(kind, ClassArchive::write);
    }

    private static Path write(ServerProduct kind) {
        Path archive = DIRECTORY.resolve(kind + ".jsa").toAbsolutePath();
        try {
            Files.createDirectories(DIRECTORY);
            // Delete any archive from an earlier build. The JVM would ignore it, because the jars have changed.
            Files.deleteIfExists(archive);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ServerUnderTest.writeClassArchive(kind, archive);
        return archive;
    }
}
