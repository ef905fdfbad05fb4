package dev.baton.spring.embedded;

import dev.baton.server.BatonServer;
import dev.baton.server.DataDirectories;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.ServerOptions;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A server embedded in the application. A temporary data directory is deleted when the server stops. */
public final class EmbeddedBatonServer implements AutoCloseable {
    private final BatonServer server;
    private final @Nullable Path temporary;

    private EmbeddedBatonServer(BatonServer server, @Nullable Path temporary) {
        this.server = server;
        this.temporary = temporary;
    }

    /** Starts a server and waits until it serves clients. */
    static EmbeddedBatonServer start(BatonEmbeddedProperties properties) {
        Path given = properties.dataDir();
        return given == null ? startIn(temporaryDirectory(), properties, true) : startIn(given, properties, false);
    }

    private static EmbeddedBatonServer startIn(Path dir, BatonEmbeddedProperties properties, boolean ownDir) {
        Path temporary = ownDir ? dir : null;
        try {
            ServerOptions options = ServerOptions.DEFAULT
                    .withDataDir(dir)
                    .with("clientPortAddress", "127.0.0.1")
                    .withClientPort(properties.port());
            if (ownDir || Files.notExists(dir)) {
                // The developer's database outlives this directory and still holds the fencing tokens of the previous
                // run, so the new tokens must be higher.
                DataDirectories.initialize(List.of(dir));
            }
            return new EmbeddedBatonServer(BatonServer.start(options), temporary);
        } catch (InvalidOptionException e) {
            delete(temporary);
            throw new BatonConfigurationException(
                    "baton.embedded.port",
                    String.valueOf(properties.port()),
                    String.valueOf(e.getMessage()),
                    "Correct the value.",
                    e);
        } catch (RuntimeException | Error e) {
            delete(temporary);
            throw e;
        }
    }

    /** Returns the underlying server, for example to expire a session. */
    public BatonServer server() {
        return server;
    }

    /** Returns the connect string of the server. */
    public String connectString() {
        return server.connectString();
    }

    /** Stops the server and deletes a temporary data directory. */
    @Override
    public void close() {
        server.close();
        delete(temporary);
    }

    private static Path temporaryDirectory() {
        try {
            return Files.createTempDirectory("baton-embedded-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void delete(@Nullable Path root) {
        if (root == null) {
            return;
        }
        try {
            List<Path> deepestFirst;
            try (Stream<Path> paths = Files.walk(root)) {
                deepestFirst = paths.sorted(Comparator.reverseOrder()).toList();
            }
            for (Path path : deepestFirst) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
