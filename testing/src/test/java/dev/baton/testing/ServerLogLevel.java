package dev.baton.testing;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Enables a server log level that the build may have turned off. */
final class ServerLogLevel implements AutoCloseable {
    private final Logger servers = (Logger) LoggerFactory.getLogger("dev.baton.server");
    private final @Nullable Level before = servers.getLevel();

    ServerLogLevel(Level level) {
        servers.setLevel(level);
    }

    @Override
    public void close() {
        servers.setLevel(before);
    }
}
