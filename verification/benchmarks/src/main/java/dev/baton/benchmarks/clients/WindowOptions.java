package dev.baton.benchmarks.clients;

import dev.baton.benchmarks.load.Frames;
import dev.baton.benchmarks.load.LoadFailedException;
import dev.baton.benchmarks.server.ServerKind;
import dev.baton.benchmarks.server.ServerOptions;
import dev.baton.benchmarks.server.ServerProcess;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of the commands that compare clients on one server after the other: the length and the number of windows,
 * and the directory.
 */
public final class WindowOptions {
    private static final int FAILED = 1;

    @Option(names = "--seconds", defaultValue = "2", description = "Length of a window (default: ${DEFAULT-VALUE}).")
    double seconds;

    @Option(names = "--rounds", defaultValue = "3", description = "Windows for each (default: ${DEFAULT-VALUE}).")
    int rounds;

    @Option(
            names = "--load",
            defaultValue = "60",
            description = "Seconds of load on a server before its first window (default: ${DEFAULT-VALUE}).")
    double load;

    @Option(names = "--warmup", defaultValue = "3", description = "Rounds thrown away (default: ${DEFAULT-VALUE}).")
    int warmUp;

    @Option(names = "--home", description = "Directory for the servers' files (default: a temporary one).")
    @Nullable
    Path home;

    /** Runs the measurements on a server. */
    public interface OnServer {
        void run(ServerProcess server) throws Exception;
    }

    /** Omits the load before the first window, for measurements that do not depend on the server's speed. */
    public void skipLoad() {
        load = 0;
    }

    /** Returns the length of a window in seconds. */
    public double seconds() {
        return seconds;
    }

    /** Returns the number of the first round. The results of rounds below 0 are dropped. */
    public int firstRound() {
        return -warmUp;
    }

    /** Returns the number of the last round plus one. */
    public int endRound() {
        return rounds;
    }

    /**
     * Starts each kind of server in turn, loads it, and stops it again.
     *
     * @return the exit code: 0, or 1 if a server failed; then the method also prints the failure
     */
    public int onEach(List<String> servers, PrintWriter err, OnServer work) throws Exception {
        Path directory = home == null ? Files.createTempDirectory("baton-bench-") : home;
        for (String name : servers) {
            ServerKind kind = ServerKind.valueOf(name.toUpperCase(Locale.ROOT));
            try (ServerProcess server = ServerProcess.start(kind, ServerOptions.under(directory))) {
                server.awaitServing(Frames.getData("/"));
                WarmUpLoad.give(server, load);
                work.run(server);
            } catch (LoadFailedException e) {
                err.println(e.getMessage());
                return FAILED;
            }
        }
        return 0;
    }
}
