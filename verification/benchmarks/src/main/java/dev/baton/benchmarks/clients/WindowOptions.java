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

/** Options for comparing clients on each server in turn: the length and number of windows, and the directory. */
public final class WindowOptions {
    private static final int FAILED = 1;

    @Option(
            names = "--seconds",
            defaultValue = "2",
            description = "Length of a measurement window in seconds (default: ${DEFAULT-VALUE}).")
    double seconds;

    @Option(
            names = "--rounds",
            defaultValue = "3",
            description = "Measurement windows per client and benchmark (default: ${DEFAULT-VALUE}).")
    int rounds;

    @Option(
            names = "--load",
            defaultValue = "60",
            description = "Seconds of load on a server before its first window (default: ${DEFAULT-VALUE}).")
    double load;

    @Option(
            names = "--warmup",
            defaultValue = "3",
            description = "Warm-up rounds, which are discarded (default: ${DEFAULT-VALUE}).")
    int warmUp;

    @Option(names = "--home", description = "Directory for the servers' files (default: a temporary one).")
    @Nullable
    Path home;

    /** Runs the measurements on a server. */
    public interface OnServer {
        void run(ServerProcess server) throws Exception;
    }

    /** Skips the server warm-up, for measurements that do not depend on the server's speed. */
    public void skipLoad() {
        load = 0;
    }

    /** Returns the length of a measurement window in seconds. */
    public double seconds() {
        return seconds;
    }

    /** Returns the index of the first round. Negative rounds are warm-ups, whose results are discarded. */
    public int firstRound() {
        return -warmUp;
    }

    /** Returns the exclusive upper bound of the round indexes. */
    public int endRound() {
        return rounds;
    }

    /**
     * Starts each kind of server in turn, warms it up, runs the measurements, and stops it.
     *
     * @return the exit code: 0, or 1 if a server failed, in which case the failure is also printed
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
