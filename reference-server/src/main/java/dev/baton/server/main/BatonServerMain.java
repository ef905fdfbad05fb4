package dev.baton.server.main;

import dev.baton.server.BatonServer;
import dev.baton.server.config.ConfigLoader;
import dev.baton.server.config.ContainerEnvironment;
import dev.baton.server.config.LoadedConfig;
import dev.baton.server.config.LoggingFiles;
import dev.baton.server.config.ProcessDefaults;
import dev.baton.server.file.DiskFault;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.start.StartChecks;
import dev.baton.server.storage.StorageException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Starts a server from the command line and waits until it stops. SIGTERM and SIGINT trigger a graceful shutdown, and
 * clients resume their sessions after a restart.
 *
 * <p>The exit code is 1 if the server fails, and 2 if the command line or the configuration is invalid. It is 4 if the
 * server cannot use its data. After a signal, the JVM exits with 143 (SIGTERM) or 130 (SIGINT).
 */
@Command(
        name = "baton-server",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        versionProvider = BatonServerMain.Version.class,
        description = {
            "A coordination server for the ZooKeeper protocol.",
            "Without a configuration file it uses port 2181 of 127.0.0.1 and the data directory ./data.",
            "System properties override options in the file, for example -Dzookeeper.tickTime=2000."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "1:the server failed",
            "2:invalid command line or configuration",
            "3:the JVM ran out of memory",
            "4:the server cannot use its data",
            "143:stopped by SIGTERM"
        })
public final class BatonServerMain implements Callable<Integer> {
    private static final Logger LOG = LoggerFactory.getLogger(BatonServerMain.class);
    private static final String ENVIRONMENT = "--environment";
    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final int WRONG_USE = 2;

    /**
     * The exit code for unusable data. It differs from 3, the JVM's exit code for running out of memory, because a
     * restart helps after running out of memory but not with damaged data.
     */
    private static final int BAD_DATA = 4;

    /** The timeout for a graceful shutdown after a signal. */
    private static final long STOP_MILLIS_MAX = 10_000;

    @Parameters(arity = "0..1", paramLabel = "CONFIG", description = "Configuration file in the format of zoo.cfg.")
    private @Nullable Path config;

    @Option(names = "--strict", description = "Reject unknown options instead of logging a warning.")
    private boolean strict;

    @Option(names = "--print-config", description = "Print the effective configuration and exit.")
    private boolean printConfig;

    @Option(
            names = ENVIRONMENT,
            description = {
                "Read the settings from the ZooKeeper image's variables",
                "(ZOO_TICK_TIME, ZOO_SERVERS, ...), as the container does."
            })
    private boolean environment;

    @Option(
            names = "--write-config",
            description = "Write zoo.cfg and myid from those variables if they are missing, and exit.")
    private boolean writeConfig;

    @Spec
    private @Nullable CommandSpec spec;

    /** Provides the jar's version for {@code --version}. */
    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            String version = BatonServerMain.class.getPackage().getImplementationVersion();
            return new String[] {"baton-server " + (version == null ? "dev" : version)};
        }
    }

    @SuppressWarnings("CatchAndPrintStackTrace")
    public static void main(String[] args) {
        ProcessDefaults.apply();
        ClassPreloader.begin();
        try {
            System.exit(run(args));
        } catch (RuntimeException | Error e) {
            // Halt explicitly, since other threads could otherwise keep the process alive.
            try {
                // Print to standard error, since the logger may be the cause of the failure or may not be configured
                // yet.
                e.printStackTrace();
            } finally {
                Runtime.getRuntime().halt(FAILED);
            }
        }
    }

    /** Runs a command line and returns the exit code. */
    static int run(String... args) {
        BatonServerMain command = new BatonServerMain();
        // Skipping picocli cuts the startup time of an empty server by a quarter.
        if (args.length == 1 && isPlain(args[0])) {
            command.config = Path.of(args[0]);
            return command.call();
        }
        if (args.length == 1 && args[0].equals(ENVIRONMENT)) {
            command.environment = true;
            return command.call();
        }
        if (args.length == 1 && args[0].equals(ClassLoading.OPTION)) {
            return ClassLoading.run();
        }
        return new CommandLine(command).execute(args);
    }

    /** Returns whether an argument can only be the name of the configuration file. */
    private static boolean isPlain(String argument) {
        return !argument.isBlank() && "-@\"'".indexOf(argument.charAt(0)) < 0 && argument.indexOf('\0') < 0;
    }

    @Override
    public Integer call() {
        LoadedConfig loaded;
        try {
            if (writeConfig) {
                // Write the configuration files without loading them, because the caller may still add settings to
                // them.
                ContainerEnvironment.prepare().warnings().forEach(err()::println);
                return OK;
            }
            loaded = load();
            if (printConfig) {
                print(loaded);
                return OK;
            }
        } catch (InvalidOptionException e) {
            err().println(e.getMessage());
            return WRONG_USE;
        }
        if (loaded.options().ensembleConfig().isPresent()) {
            // The patterns in Apache ZooKeeper's logback.xml contain %X{myid}.
            MDC.put("myid", Long.toString(loaded.options().serverId()));
        }
        loaded.warnings().forEach(LOG::warn);
        LoggingFiles.warnings(loaded.options().configFile().orElse(null)).forEach(LOG::warn);
        return serve(loaded);
    }

    private void print(LoadedConfig loaded) {
        Consumer<String> comment = warning -> err().println("# " + warning);
        loaded.warnings().forEach(comment);
        if (strict) {
            StartChecks.checkSecurity(loaded.options(), comment);
            StartChecks.checkProviders(loaded.options(), comment);
        }
        out().print(loaded.options().format());
        out().flush();
    }

    private LoadedConfig load() {
        if (!environment) {
            LoadedConfig loaded = ConfigLoader.load(config, strict);
            return config == null ? onLoopback(loaded) : loaded;
        }
        if (config != null) {
            throw new InvalidOptionException(
                    "Option --environment creates the configuration file. Remove the argument " + config + ".");
        }
        ContainerEnvironment.Prepared prepared = ContainerEnvironment.prepare();
        LoadedConfig loaded = ConfigLoader.load(prepared.configFile(), strict);
        List<String> warnings = new ArrayList<>(prepared.warnings());
        warnings.addAll(loaded.warnings());
        return new LoadedConfig(loaded.options(), warnings);
    }

    /** Keeps a server that nobody has configured from being open to the network. */
    private static LoadedConfig onLoopback(LoadedConfig loaded) {
        ServerOptions options = loaded.options();
        if (options.isSet(OptionTable.CLIENT_PORT_ADDRESS)
                || options.ensembleConfig().isPresent()
                || !options.hasPlainPort()) {
            return loaded;
        }
        List<String> warnings = new ArrayList<>(loaded.warnings());
        warnings.add("Without a configuration file, the server listens only on 127.0.0.1. To admit other machines and"
                + " containers, pass a zoo.cfg, or put -Dzookeeper.clientPortAddress=0.0.0.0 before -jar.");
        return new LoadedConfig(options.with(OptionTable.CLIENT_PORT_ADDRESS, "127.0.0.1"), warnings);
    }

    private int serve(LoadedConfig loaded) {
        LOG.info(StartLine.of(loaded.options(), config));
        String auditFile = loaded.options().get(OptionTable.AUDIT_FILE);
        boolean isJson = loaded.options().get(OptionTable.AUDIT_FORMAT).equals("json");
        if (loaded.options().get(OptionTable.AUDIT) && !auditFile.isEmpty() && !AuditFile.open(auditFile, isJson)) {
            err().println("Option " + OptionTable.AUDIT_FILE + ": the server cannot write the file " + auditFile + ".");
            return WRONG_USE;
        }
        BatonServer server;
        try {
            server = BatonServer.start(loaded.options());
        } catch (InvalidOptionException e) {
            err().println(e.getMessage());
            return WRONG_USE;
        } catch (StorageException e) {
            LOG.error("the server cannot start: {}", e.getMessage());
            return exitCodeOf(e);
        } catch (UncheckedIOException e) {
            LOG.error("the server cannot start: {}", e.getMessage());
            return FAILED;
        }
        AtomicBoolean stopping = new AtomicBoolean();
        Thread closing = new Thread(server::close, "baton-stop");
        closing.setDaemon(true);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            stopping.set(true);
                            stop(closing);
                        },
                        "baton-signal"));
        awaitEnd(server, reason -> {
            if (!stopping.get()) {
                endProcess(reason);
            }
        });
        return OK;
    }

    /** Chooses an exit code that lets systemd restart the server after a full disk, which is a transient problem. */
    static int exitCodeOf(StorageException failure) {
        return DiskFault.isFull(failure) ? FAILED : BAD_DATA;
    }

    /**
     * Blocks until {@code onEnd} has received the reason why the server stopped. If this method returned earlier, a
     * failed server could exit with 0.
     */
    static void awaitEnd(BatonServer server, Consumer<String> onEnd) {
        server.terminated().thenAccept(onEnd).join();
    }

    /** Closes the server, but does not wait indefinitely for an unresponsive disk or thread. */
    private static void stop(Thread closing) {
        closing.start();
        try {
            closing.join(STOP_MILLIS_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (closing.isAlive()) {
            LOG.warn("the server did not shut down in time, exiting anyway waitedMillis={}", STOP_MILLIS_MAX);
        }
    }

    /**
     * Exits the process after the server has terminated on its own. The JVM may be out of memory, so this method runs
     * on the thread that detected the failure, depends on no other thread, and skips shutdown hooks. All acknowledged
     * writes are on disk.
     */
    private static void endProcess(String reason) {
        try {
            LOG.error("server ended reason={}", reason);
        } finally {
            Runtime.getRuntime().halt(FAILED);
        }
    }

    private PrintWriter out() {
        return commandLine().getOut();
    }

    private PrintWriter err() {
        return commandLine().getErr();
    }

    private CommandLine commandLine() {
        return spec == null ? new CommandLine(this) : spec.commandLine();
    }
}
