package dev.baton.server.main;

import dev.baton.server.BatonServer;
import dev.baton.server.config.ConfigLoader;
import dev.baton.server.config.ContainerEnvironment;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.LoggerFactory;

/**
 * A training run that loads the classes a server needs, by starting one, sending it requests and closing it. It is run
 * by {@code class-archive.sh} and by the container image build. The JVM then stores these classes in a class data
 * sharing (CDS) archive, from which they load much faster.
 */
final class ClassLoading {
    static final String OPTION = "--load-classes";

    /** The timeout for the training run. It must be limited because the real server's startup waits for that run. */
    private static final int SECONDS_MAX = 30;

    private static final int MILLIS_MAX = 5_000;
    private static final long PAUSE_NANOS = 10_000_000;

    private ClassLoading() {}

    /**
     * Runs the server in a new temporary directory, which the caller must delete.
     *
     * @return the exit code
     */
    static int run() {
        CompletableFuture.delayedExecutor(SECONDS_MAX, TimeUnit.SECONDS)
                .execute(() -> Runtime.getRuntime().halt(1));
        ServerOptions options = ConfigLoader.load(configuration(), true).options();
        LoggerFactory.getLogger(ClassLoading.class).info(StartLine.of(options, null));
        try (BatonServer server = BatonServer.start(options)) {
            // A member rejects clients until it has become the leader.
            while (!succeeds(server, "ls /")) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            return succeeds(server, "create /a b") && succeeds(server, "set /a c") && succeeds(server, "get /a")
                    ? 0
                    : 1;
        }
    }

    /**
     * Writes the configuration file for the training run. It describes an ensemble member, since that loads more
     * classes than a standalone server.
     */
    private static Path configuration() {
        try {
            String dir = Files.createTempDirectory("baton-server-").toString();
            return ContainerEnvironment.prepare(Map.of(
                            "ZOO_CONF_DIR", dir,
                            "ZOO_DATA_DIR", dir,
                            "ZOO_DATA_LOG_DIR", dir,
                            "ZOO_SERVERS", "server.1=127.0.0.1:0:0;127.0.0.1:0",
                            "ZOO_CFG_EXTRA",
                                    "standaloneEnabled=false admin.serverAddress=127.0.0.1 admin.serverPort=0"
                                            + " preAllocSize=64"))
                    .configFile();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean succeeds(BatonServer server, String command) {
        List<String> words = List.of(command.split(" "));
        return ShellCommand.run(server.connectString(), MILLIS_MAX, words, System.out, System.err) == 0;
    }
}
