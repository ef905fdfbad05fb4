package dev.baton.benchmarks.scale;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.baton.benchmarks.load.BenchNodes;
import dev.baton.benchmarks.load.LoadFailedException;
import dev.baton.benchmarks.server.ServerOptions;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code scale} command: measures the resource use of Baton's server at several sizes. */
@Command(
        name = "scale",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Measures the resource usage of Baton's server at increasing scale.",
        footer = "Exits with 1 if a server failed.")
public final class ScaleCommand implements Callable<Integer> {
    private static final int FAILED = 1;

    /** An upper bound on the file descriptors that the server and this process each need for files and event loops. */
    private static final int RESERVED_DESCRIPTORS = 100;

    enum Part {
        SESSIONS,
        WATCHES,
        ZNODES,
        OBSERVERS
    }

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Option(names = "--parts", split = ",", description = "The dimensions to scale.")
    List<Part> parts = List.of(Part.values());

    @Option(names = "--sessions", split = ",", description = "Comma-separated idle session counts to measure.")
    List<Integer> sessions = List.of(1_000, 10_000, 20_000);

    @Option(
            names = "--connections",
            description = "Maximum number of idle sessions that stay connected. The others reconnect for each ping."
                    + " The default is a little below the limit of file descriptors (ulimit -Hn).")
    int connections = descriptorsMax() - RESERVED_DESCRIPTORS;

    @Option(names = "--watches", split = ",", description = "Watch counts to measure, in multiples of 1000.")
    List<Integer> watches = List.of(1_000_000, 3_000_000, 10_000_000);

    @Option(names = "--znodes", split = ",", description = "Counts of 100-byte znodes, in multiples of 1000.")
    List<Integer> znodes = List.of(1_000_000, 3_000_000, 10_000_000);

    @Option(names = "--observers", split = ",", description = "Observer counts to measure, with three voters.")
    List<Integer> observers = List.of(0, 5, 10);

    @Option(names = "--seconds", description = "Length of each CPU time measurement, in seconds.")
    double seconds = 10;

    @Option(names = "--warmup", description = "Seconds of warm-up before each CPU time measurement.")
    double warmUp = 10;

    @Option(names = "--jvm", description = "JVM options of the servers.")
    String jvm = "-Xmx6g";

    @Option(names = "--home", description = "Directory for the servers' files, instead of a temporary one.")
    @Nullable
    Path home;

    @Override
    public Integer call() throws Exception {
        if (Stream.concat(watches.stream(), znodes.stream())
                .anyMatch(size -> size <= 0 || size % BenchNodes.GROUP_SIZE != 0)) {
            throw new ParameterException(spec.commandLine(), "--watches and --znodes must be multiples of 1000");
        }
        PrintWriter terminal = spec.commandLine().getOut();
        Path directory = home == null ? Files.createTempDirectory("baton-bench-") : home;
        var options = ServerOptions.under(directory)
                .withJvmOptions(List.of(jvm.strip().split("\\s+")));
        var growth = new Growth(options, duration(warmUp), duration(seconds), terminal);
        terminal.println(Growth.HEADER);
        try {
            for (Part part : parts) {
                switch (part) {
                    case SESSIONS -> growth.sessions(ascending(sessions), connections);
                    case WATCHES -> growth.watches(ascending(watches));
                    case ZNODES -> growth.znodes(ascending(znodes));
                    case OBSERVERS -> {
                        growth.observers(ascending(observers), false);
                        growth.observers(ascending(observers), true);
                    }
                }
            }
            return 0;
        } catch (LoadFailedException e) {
            spec.commandLine().getErr().println(e.getMessage());
            return FAILED;
        }
    }

    private static int descriptorsMax() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? (int) Math.min(unix.getMaxFileDescriptorCount(), Integer.MAX_VALUE)
                : Integer.MAX_VALUE;
    }

    private static List<Integer> ascending(List<Integer> sizes) {
        return sizes.stream().sorted().toList();
    }

    private static Duration duration(double seconds) {
        return Duration.ofMillis((long) (seconds * 1000));
    }
}
