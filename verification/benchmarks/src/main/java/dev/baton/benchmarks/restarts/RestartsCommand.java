package dev.baton.benchmarks.restarts;

import dev.baton.benchmarks.load.Frames;
import dev.baton.benchmarks.server.EnsembleProcesses;
import dev.baton.benchmarks.server.ServerKind;
import dev.baton.benchmarks.server.ServerOptions;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.curator.framework.state.SessionConnectionStateErrorPolicy;
import org.apache.curator.framework.state.StandardConnectionStateErrorPolicy;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code restarts} command: counts what an application notices while its servers are restarted. */
@Command(
        name = "restarts",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Restarts the members of an ensemble in turn, and kills the leader at every fourth event, while"
                + " two clients use the recipes.",
        footer = "Exits with 1 if Baton's recipes had an error, a lost or duplicated effect, or a leadership change.")
public final class RestartsCommand implements Callable<Integer> {
    private static final int MEMBERS = 3;

    /** Options that make a server start quickly, which takes most of the time of an event. */
    private static final List<String> SERVER_JVM = List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private enum Library {
        BATON("Baton"),
        CURATOR("Curator"),
        /** Keeps a leadership while the connection is suspended, until the session is lost. */
        CURATOR_SESSION("Curator, tuned");

        final String label;

        Library(String label) {
            this.label = label;
        }

        Application start(String servers, String name, Ledger ledger) throws Exception {
            return switch (this) {
                case BATON -> new BatonApplication(servers, name, ledger);
                case CURATOR -> new CuratorApplication(servers, name, ledger, new StandardConnectionStateErrorPolicy());
                case CURATOR_SESSION ->
                    new CuratorApplication(servers, name, ledger, new SessionConnectionStateErrorPolicy());
            };
        }
    }

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Option(names = "--events", defaultValue = "100", description = "Events per run (default: ${DEFAULT-VALUE}).")
    int events;

    @Option(names = "--servers", split = ",", defaultValue = "baton,apache", description = "Default: ${DEFAULT-VALUE}.")
    List<String> servers = List.of();

    @Option(
            names = "--libraries",
            split = ",",
            defaultValue = "baton,curator,curator_session",
            description = "Default: ${DEFAULT-VALUE}.")
    List<String> libraries = List.of();

    @Option(names = "--home", description = "Parent of the servers' directories (default: a temporary one).")
    @Nullable
    Path home;

    @Override
    public Integer call() throws Exception {
        ServerOptions options = ServerOptions.under(home == null ? Files.createTempDirectory("baton-bench-") : home)
                .withJvmOptions(SERVER_JVM);
        boolean unnoticed = true;
        for (String server : servers) {
            for (String name : libraries) {
                Library library = Library.valueOf(name.toUpperCase(Locale.ROOT));
                boolean clean = run(ServerKind.valueOf(server.toUpperCase(Locale.ROOT)), library, options);
                unnoticed &= clean || library != Library.BATON;
            }
        }
        return unnoticed ? 0 : 1;
    }

    /** Runs one library on a new ensemble, and returns whether the application noticed nothing. */
    private boolean run(ServerKind server, Library library, ServerOptions options) throws Exception {
        try (var ensemble = EnsembleProcesses.withDefaults(server, options, MEMBERS);
                var ledger = new Ledger()) {
            ensemble.awaitServing(Frames.getData("/"));
            String addresses = IntStream.range(0, MEMBERS)
                    .mapToObj(lane -> "127.0.0.1:" + ensemble.port(lane))
                    .collect(Collectors.joining(","));
            try (Application first = library.start(addresses, "first", ledger);
                    Application second = library.start(addresses, "second", ledger)) {
                new RestartRun(ensemble, ledger, List.of(first, second)).run(events);
            }
            ledger.settle();
            return report(library.label + " on " + server.label() + "'s server, " + events + " events", ledger);
        }
    }

    private boolean report(String title, Ledger ledger) {
        PrintWriter terminal = spec.commandLine().getOut();
        terminal.println("| activity | succeeded | errors | lost | duplicated | slowest call, ms | kinds of errors |");
        terminal.println("|---|---:|---:|---:|---:|---:|---|");
        long errors = 0;
        long lost = 0;
        long duplicated = 0;
        long pause = 0;
        for (Activity activity : Activity.values()) {
            Ledger.Row row = ledger.row(activity);
            terminal.printf(
                    Locale.ROOT,
                    "| %s | %d | %d | %d | %d | %d | %s |%n",
                    activity.label,
                    row.succeeded(),
                    row.errorCount(),
                    row.lost(),
                    row.duplicated(),
                    row.longestMillis(),
                    row.errors().isEmpty() ? "" : row.errors());
            errors += row.errorCount();
            lost += row.lost();
            duplicated += row.duplicated();
            // A run of the job takes most of a second by design, which is not a pause.
            pause = activity == Activity.JOB ? pause : Math.max(pause, row.longestMillis());
        }
        long changes = ledger.leadershipChanges();
        terminal.printf(
                Locale.ROOT,
                "%n%s: %d errors, %d lost, %d duplicated, %d leadership changes, longest pause %d ms%n%n",
                title,
                errors,
                lost,
                duplicated,
                changes,
                pause);
        terminal.flush();
        return errors + lost + duplicated + changes == 0;
    }
}
