package dev.baton.spring;

import dev.baton.server.BatonServer;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.nio.file.Path;
import java.time.Duration;

/** A server that a test can stop and restart on the same port. */
public final class TestServer implements AutoCloseable {
    private final Path dir;
    private BatonServer server;

    private TestServer(Path dir, BatonServer server) {
        this.dir = dir;
        this.server = server;
    }

    public static TestServer start(Path dir) {
        return start(dir, 0);
    }

    public static TestServer start(Path dir, int port) {
        return new TestServer(dir, BatonServer.start(options(dir, port)));
    }

    private static ServerOptions options(Path dir, int port) {
        return ServerOptions.DEFAULT
                .withDataDir(dir)
                .withClientPort(port)
                .with(OptionTable.CLIENT_PORT_ADDRESS, "127.0.0.1")
                .with(OptionTable.FORCE_SYNC, false)
                .with(OptionTable.PRE_ALLOC_SIZE, 0)
                .withTickTime(Duration.ofMillis(500))
                .withSessionTimeouts(Duration.ofSeconds(1), Duration.ofSeconds(60));
    }

    /** Ends a session as if it had expired. Returns false if the server does not know it. */
    public boolean expireSession(long sessionId) {
        return server.expireSession(sessionId);
    }

    public int sessionCount() {
        return server.sessionCount();
    }

    public int clientPort() {
        return server.clientPort();
    }

    public String connectString() {
        return server.connectString();
    }

    public void stop() {
        server.close();
    }

    public void restart() {
        server = BatonServer.start(options(dir, server.clientPort()));
    }

    @Override
    public void close() {
        server.close();
    }
}
