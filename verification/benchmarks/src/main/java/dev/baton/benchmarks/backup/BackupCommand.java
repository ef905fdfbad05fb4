package dev.baton.benchmarks.backup;

import dev.baton.benchmarks.load.Frames;
import dev.baton.benchmarks.server.ServerKind;
import dev.baton.benchmarks.server.ServerOptions;
import dev.baton.benchmarks.server.ServerProcess;
import dev.baton.client.BatonClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code backup} command: compares write latency with and without a running backup. */
@Command(
        name = "backup",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Writes at a constant rate, alternately with and without a backup, and compares the latencies.",
        footer = "Exits with 3 if --check is given and the backup raises the median p99 latency by 25 % or more.")
public final class BackupCommand implements Callable<Integer> {
    private static final double RATIO_MAX = 1.25;
    private static final int TOO_SLOW = 3;
    private static final int P99 = 99;

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Option(names = "--writes", defaultValue = "5000", description = "Writes per second (default: ${DEFAULT-VALUE}).")
    int writes;

    @Option(names = "--seconds", defaultValue = "10", description = "Length of a run (default: ${DEFAULT-VALUE}).")
    int seconds;

    @Option(names = "--rounds", defaultValue = "5", description = "Runs of each kind (default: ${DEFAULT-VALUE}).")
    int rounds;

    @Option(
            names = "--znodes",
            defaultValue = "100000",
            description = "Number of znodes in the data tree (default: ${DEFAULT-VALUE}).")
    int znodes;

    @Option(names = "--home", description = "Directory for the server's files (default: a temporary one).")
    @Nullable
    Path home;

    @Option(names = "--check", description = "Exit with 3 if the backup slows writes down too much.")
    boolean check;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter terminal = spec.commandLine().getOut();
        Path directory = home == null ? Files.createTempDirectory("baton-bench") : home;
        List<Double> without = new ArrayList<>();
        List<Double> with = new ArrayList<>();
        try (ServerProcess server = ServerProcess.start(ServerKind.BATON, ServerOptions.under(directory))) {
            server.awaitServing(Frames.getData("/"));
            try (BatonClient client = BatonClient.connect("127.0.0.1:" + server.port())) {
                PacedWrites load = PacedWrites.prepare(client, znodes);
                load.run(writes, Duration.ofSeconds(seconds));
                for (int round = 1; round <= rounds; round++) {
                    without.add(p99(load));
                    Process backup = BackupProcess.start(server.dataDir(), directory.resolve("backup.zip"));
                    with.add(p99(load));
                    if (backup.waitFor() != 0) {
                        throw new IOException("the backup failed");
                    }
                    terminal.printf(
                            "round %d: p99 %.2f ms, with a backup %.2f ms%n",
                            round, without.get(round - 1), with.get(round - 1));
                }
            }
        }
        double ratio = median(with) / median(without);
        terminal.printf(
                "median p99: %.2f ms, with a backup %.2f ms, ratio %.2f%n", median(without), median(with), ratio);
        return check && ratio >= RATIO_MAX ? TOO_SLOW : 0;
    }

    private double p99(PacedWrites load) {
        return load.run(writes, Duration.ofSeconds(seconds)).getValueAtPercentile(P99) / 1e6;
    }

    private static double median(List<Double> values) {
        List<Double> sorted = new ArrayList<>(values);
        Collections.sort(sorted);
        return sorted.get(sorted.size() / 2);
    }
}
