package dev.baton.bank;

import dev.baton.benchmarks.server.ServerKind;
import dev.baton.benchmarks.server.ServerProcess;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.springframework.boot.logging.LoggingSystem;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Starts the servers, runs a trial for each library and protection, and prints a Markdown table. */
@Command(
        name = "bank",
        subcommands = {LockBenchmark.class, OutboxBenchmark.class},
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Runs a small bank on PostgreSQL, freezes lock holders at random, and counts lost updates.",
        footer = "Exits with 1 if the bank loses an update with Baton's defaults or its table fence.")
public final class BankCommand implements Callable<Integer> {
    static final List<String> SMALL_JVM = List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    /** ZooKeeper expires sessions once per tick, so a short one keeps their timeout close to that of the other locks. */
    private static final Duration TICK = Duration.ofMillis(100);

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Option(names = "--libraries", split = ",", description = "Any of ${COMPLETION-CANDIDATES}.")
    List<Library> libraries = List.of(Library.values());

    @Option(names = "--protections", split = ",", description = "Any of ${COMPLETION-CANDIDATES}.")
    List<Protection> protections = List.of(Protection.values());

    @Option(
            names = "--freezes",
            description = "Freezes per trial. Baton's defaults and its table fence get four times as many.")
    int freezes = 50;

    @Option(names = "--no-idle-timeout", description = "Leaves PostgreSQL's idle_in_transaction_session_timeout off.")
    boolean noIdleTimeout;

    @Option(names = "--logs", description = "The directory for the logs of the tellers.")
    Path logs = Path.of("target", "bank");

    public static void main(String[] args) {
        System.setProperty("logback.configurationFile", "benchmarks-logback.xml");
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE); // or Spring Boot would replace it
        // A frozen process does not react to Ctrl+C.
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        System.exit(new CommandLine(new BankCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    @Override
    public Integer call() throws Exception {
        Servers.Launcher apache =
                options -> ServerProcess.start(ServerKind.APACHE, options.withJvmOptions(SMALL_JVM), TICK);
        return Servers.run(apache, /* durable= */ false, servers -> runTrials(servers) ? 0 : 1);
    }

    /** Returns false if an update was lost with one of Baton's fences. */
    private boolean runTrials(Servers servers) throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        out.println("| Library | Protection | Freezes | Deposits | Stopped | Failed | Stale writes | Lost deposits |");
        out.println("|---|---|---:|---:|---:|---:|---:|---:|");
        boolean safe = true;
        for (Library library : libraries) {
            for (Protection protection :
                    protections.stream().filter(library::supports).toList()) {
                boolean batonsFence = library == Library.BATON
                        && (protection == Protection.DEFAULT || protection == Protection.FENCE);
                int count = batonsFence ? 4 * freezes : freezes;
                Trial.Result result = Trial.run(library, protection, count, !noIdleTimeout, servers, logs);
                safe &= !batonsFence || (result.staleWrites() == 0 && result.lostDeposits() == 0);
                out.printf(
                        Locale.ROOT,
                        "| %s | %s | %d | %,d | %d | %d | %d | %,d |%n",
                        library.label(protection),
                        protection.name().toLowerCase(Locale.ROOT),
                        count,
                        result.deposits(),
                        result.stopped(),
                        result.failed(),
                        result.staleWrites(),
                        result.lostDeposits());
                out.flush();
            }
        }
        return safe;
    }
}
