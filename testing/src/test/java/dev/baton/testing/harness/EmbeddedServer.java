package dev.baton.testing.harness;

import dev.baton.server.config.ConfigLoader;
import dev.baton.testing.EmbeddedBaton;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * A Baton server in this JVM. It gets the same options as a process with the same configuration file, without the cost
 * of starting a JVM.
 */
final class EmbeddedServer implements RunningServer {
    private static final int OUTPUT_CHARS_MAX = 200_000;

    private final @Nullable EmbeddedBaton server;
    private final String before;

    private EmbeddedServer(@Nullable EmbeddedBaton server, String before) {
        this.server = server;
        this.before = before;
    }

    /**
     * Starts a server.
     *
     * @param config its configuration file
     * @param properties its system properties
     * @param before the log output of this server's earlier runs
     */
    static EmbeddedServer start(Path config, Map<String, String> properties, String before) {
        Properties system = new Properties();
        system.putAll(properties);
        try {
            return new EmbeddedServer(
                    EmbeddedBaton.start(
                            defaults -> ConfigLoader.load(config, system, false).options()),
                    before);
        } catch (RuntimeException e) {
            return new EmbeddedServer(null, before + "the server cannot start: " + e + "\n");
        }
    }

    @Override
    public boolean alive() {
        return server != null && server.isRunning();
    }

    @Override
    public long pid() {
        throw new IllegalStateException("The server runs in this JVM. Use ServerSettings.inOwnProcess().");
    }

    @Override
    public void kill() {
        if (server != null) {
            server.kill();
            server.close();
        }
    }

    @Override
    public void stop() {
        if (server != null) {
            server.close();
        }
    }

    @Override
    public void pause() {
        running().pause();
    }

    @Override
    public void resume() {
        running().resume();
    }

    private EmbeddedBaton running() {
        if (server == null) {
            throw new IllegalStateException("the server could not start");
        }
        return server;
    }

    @Override
    public String output() {
        String text = server == null ? before : before + server.log();
        return text.substring(Math.max(0, text.length() - OUTPUT_CHARS_MAX));
    }
}
