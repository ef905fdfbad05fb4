package dev.baton.benchmarks.restarts;

import dev.baton.benchmarks.load.Frames;
import dev.baton.benchmarks.server.EnsembleProcesses;
import dev.baton.benchmarks.server.ServerKind;
import dev.baton.benchmarks.server.ServerOptions;
import dev.baton.client.ClientOptions;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.curator.framework.state.ConnectionStateErrorPolicy;
import org.apache.curator.framework.state.SessionConnectionStateErrorPolicy;
import org.apache.curator.framework.state.StandardConnectionStateErrorPolicy;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code restarts} command: counts what an application notices while its servers restart or die. */
@Command(
        name = "restarts",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Restarts the members of an ensemble in turn, and kills the leader at every fourth event, while"
                + " two clients use the recipes.",
        footer = "Exits with 1 if Baton's recipes had an error, an unprocessed item, a lost or duplicated effect,"
                + " a leadership change or an interrupted task.")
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

        Application start(String servers, Duration session, String name, Ledger ledger) throws Exception {
            return this == BATON
                    ? new BatonApplication(ClientOptions.of(servers).withSessionTimeout(session), name, ledger)
                    : new CuratorApplication(servers, name, ledger, policy());
        }

        AutoCloseable startLongTasks(String servers, Duration session, String root, Ledger ledger) {
            return this == BATON
                    ? BatonApplication.startLongTasks(
                            ClientOptions.of(servers).withSessionTimeout(session), root, ledger)
                    : CuratorApplication.startLongTasks(servers, root, ledger, policy());
        }

        private ConnectionStateErrorPolicy policy() {
            return this == CURATOR ? new StandardConnectionStateErrorPolicy() : new SessionConnectionStateErrorPolicy();
        }

        /** Returns five seconds more than the session timeout. Curator asks for 60 s, and the servers grant 40 s. */
        Duration downtime(Duration session) {
            return this == BATON ? session.plusSeconds(5) : Duration.ofSeconds(45);
        }
    }

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Option(names = "--events", defaultValue = "100", description = "Events per run (default: ${DEFAULT-VALUE}).")
    int events;

    @Option(
            names = "--silent",
            description = "Let members die silently instead, for longer than a session timeout: followers and, on"
                    + " Baton's server, the leader at every third event. Needs ss and permission to run nft.")
    boolean silent;

    @Option(
            names = "--session",
            defaultValue = "20",
            description = "Session timeout of Baton's clients, in seconds (default: ${DEFAULT-VALUE}).")
    int sessionSeconds;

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
        Duration session = Duration.ofSeconds(sessionSeconds);
        try (var ensemble = EnsembleProcesses.withDefaults(server, options, MEMBERS);
                var ledger = new Ledger()) {
            ensemble.awaitServing(Frames.getData("/"));
            // A silent Apache leader cannot be hidden, so it stays alive. Leave out its address, which is the first,
            // or all clients would soon gather there and miss the remaining deaths.
            boolean sparesLeader = silent && server == ServerKind.APACHE;
            String addresses = IntStream.range(sparesLeader ? 1 : 0, MEMBERS)
                    .mapToObj(lane -> "127.0.0.1:" + ensemble.port(lane))
                    .collect(Collectors.joining(","));
            try (Application first = library.start(addresses, session, "first", ledger);
                    Application second = library.start(addresses, session, "second", ledger)) {
                var run = new RestartRun(ensemble, ledger, List.of(first, second));
                if (silent) {
                    // The long tasks get their own clients, because an idle client has the shortest lease.
                    AutoCloseable third = library.startLongTasks(addresses, session, "/third", ledger);
                    AutoCloseable fourth = library.startLongTasks(addresses, session, "/fourth", ledger);
                    try (third;
                            fourth) {
                        run.runDeaths(
                                events,
                                !sparesLeader,
                                library.downtime(session),
                                spec.commandLine().getOut());
                    }
                } else {
                    run.runRestarts(events);
                }
            }
            ledger.settle();
            return report(
                    library.label + " on " + server.label() + "'s server, " + events + (silent ? " deaths" : " events"),
                    ledger);
        }
    }

    private boolean report(String title, Ledger ledger) {
        PrintWriter terminal = spec.commandLine().getOut();
        terminal.println(
                "| activity | succeeded | errors | lost or unprocessed | duplicated | slowest call, ms | kinds of errors |");
        terminal.println("|---|---:|---:|---:|---:|---:|---|");
        long errors = 0;
        long unprocessed = ledger.row(Activity.QUEUE).lost();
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
            lost += activity == Activity.QUEUE ? 0 : row.lost();
            duplicated += row.duplicated();
            // A run of the job takes most of a second by design, which is not a pause.
            pause = activity == Activity.JOB ? pause : Math.max(pause, row.longestMillis());
        }
        long changes = ledger.leadershipChanges();
        terminal.printf(
                Locale.ROOT,
                "%n%s: %d errors, %d unprocessed, %d lost, %d duplicated, %d leadership changes, longest pause %d ms%s%n%n",
                title,
                errors,
                unprocessed,
                lost,
                duplicated,
                changes,
                pause,
                silent ? ", " + ledger.tasksInterrupted() + " of " + ledger.tasksStarted() + " tasks interrupted" : "");
        terminal.flush();
        return errors + unprocessed + lost + duplicated + changes + ledger.tasksInterrupted() == 0;
    }
}
