package dev.baton.benchmarks.restarts;

import dev.baton.benchmarks.load.Frames;
import dev.baton.benchmarks.server.EnsembleProcesses;
import dev.baton.benchmarks.server.ServerKind;
import dev.baton.benchmarks.server.ServerOptions;
import dev.baton.benchmarks.server.TlsPorts;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code fleet} command: counts the sessions that are lost when many TLS clients reconnect at the same time. */
@Command(
        name = "fleet",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Connects many clients with TLS to a new ensemble, and kills its leader.",
        footer = "Exits with 1 if Baton's clients lose more sessions on a server than Apache's.")
public final class FleetCommand implements Callable<Integer> {
    private static final int MEMBERS = 3;

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Option(names = "--clients", defaultValue = "1000", description = "Default: ${DEFAULT-VALUE}.")
    int clients;

    @Option(names = "--runs", defaultValue = "3", description = "Default: ${DEFAULT-VALUE}.")
    int runs;

    @Option(names = "--servers", split = ",", defaultValue = "baton,apache", description = "Default: ${DEFAULT-VALUE}.")
    List<String> servers = List.of();

    @Option(
            names = "--libraries",
            split = ",",
            defaultValue = "baton,apache",
            description = "Default: ${DEFAULT-VALUE}.")
    List<String> libraries = List.of();

    @Option(names = "--home", description = "Parent of the servers' directories (default: a temporary one).")
    @Nullable
    Path home;

    @Override
    public Integer call() throws Exception {
        Path directory = home == null ? Files.createTempDirectory("baton-bench-") : home;
        ServerOptions options = ServerOptions.under(directory).withJvmOptions(List.of("-Xmx1g"));
        PrintWriter terminal = spec.commandLine().getOut();
        terminal.println("| library | server | sessions lost | all connected after, s | CPU time of the servers, s |");
        terminal.println("|---|---|---:|---:|---:|");
        boolean noWorse = true;
        for (String serverName : servers) {
            ServerKind server = ServerKind.valueOf(serverName.toUpperCase(Locale.ROOT));
            Map<Fleet.Library, Integer> lost = new EnumMap<>(Fleet.Library.class);
            for (int run = 0; run < runs; run++) {
                for (String name : libraries) {
                    Fleet.Library library = Fleet.Library.valueOf(name.toUpperCase(Locale.ROOT));
                    lost.merge(library, run(server, library, options), Integer::sum);
                }
            }
            noWorse &= lost.getOrDefault(Fleet.Library.BATON, 0) <= lost.getOrDefault(Fleet.Library.APACHE, 0);
        }
        return noWorse ? 0 : 1;
    }

    /** Runs one library on a new ensemble, prints a row, and returns the number of lost sessions. */
    private int run(ServerKind server, Fleet.Library library, ServerOptions options) throws Exception {
        try (TlsPorts tls = TlsPorts.create(options.home(), MEMBERS);
                var ensemble = EnsembleProcesses.withDefaults(server, options, MEMBERS, tls::settings);
                var fleet = new Fleet(library, tls)) {
            ensemble.awaitServing(Frames.getData("/"));
            fleet.connect(clients);
            int leader = ensemble.leader();
            long cpuBefore = cpuNanosOfOthers(ensemble, leader);
            ensemble.member(leader).kill();
            Duration recovery = fleet.awaitRecovery();
            int lost = fleet.lostSessions();
            PrintWriter terminal = spec.commandLine().getOut();
            terminal.printf(
                    Locale.ROOT,
                    "| %s | %s | %d | %.1f | %.1f |%n",
                    library.label,
                    server.label(),
                    lost,
                    recovery.toMillis() / 1000.0,
                    (cpuNanosOfOthers(ensemble, leader) - cpuBefore) / 1e9);
            terminal.flush();
            return lost;
        }
    }

    private static long cpuNanosOfOthers(EnsembleProcesses ensemble, int member) {
        return IntStream.rangeClosed(1, MEMBERS)
                .filter(id -> id != member)
                .mapToLong(id -> ensemble.member(id).cpuNanos())
                .sum();
    }
}
