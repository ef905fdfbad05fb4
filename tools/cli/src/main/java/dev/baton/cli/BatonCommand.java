package dev.baton.cli;

import dev.baton.cli.config.Settings;
import dev.baton.cli.output.OutputFormat;
import dev.baton.cli.output.Printer;
import dev.baton.client.BatonClient;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * The top-level {@code baton} command, which holds the global options. Each subcommand receives it in its constructor,
 * and gets its output and its connection from it.
 */
@Command(
        name = "baton",
        sortOptions = false,
        description = "Inspects and manages Baton and Apache ZooKeeper ensembles.",
        versionProvider = Version.class,
        synopsisSubcommandLabel = "COMMAND",
        optionListHeading = "%nOptions for all commands:%n",
        footer = {"", "Run 'baton COMMAND --help' for the options and examples of a command."},
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:the command failed",
            "2:invalid command line",
            "3:no server is reachable",
            "4:the znode does not exist",
            "5:permission denied",
            "6:znode version mismatch, or the server does not support the command",
            "7:a member is down or unreachable, so the ensemble is degraded or the output is incomplete"
        })
public final class BatonCommand implements AutoCloseable {
    @Option(
            names = {"--connect", "-server"},
            paramLabel = "SERVERS",
            scope = ScopeType.INHERIT,
            order = 101,
            description = "Connect string: host:port,host:port/chroot. Default: BATON_CONNECT, or localhost:2181.")
    private @Nullable String connect;

    @Option(
            names = "--admin",
            paramLabel = "URL",
            scope = ScopeType.INHERIT,
            order = 102,
            description =
                    "URL of the servers' admin HTTP API. {host} is replaced with each member's host. Default: http://{host}:8080.")
    private @Nullable String admin;

    @Option(
            names = "--auth",
            paramLabel = "SCHEME:CREDENTIALS",
            scope = ScopeType.INHERIT,
            order = 103,
            description =
                    "Credentials, such as digest:user:password. Use BATON_AUTH to keep them out of the process list.")
    private @Nullable String auth;

    @Option(
            names = "--tls",
            scope = ScopeType.INHERIT,
            order = 103,
            description = "Use TLS, with the files in BATON_TLS_TRUST, BATON_TLS_CERTIFICATE and BATON_TLS_KEY.")
    private boolean tls;

    @Option(
            names = "--allow-stale",
            scope = ScopeType.INHERIT,
            order = 103,
            description = "Allow reads from a server in read-only mode, which has no quorum. The data may be stale.")
    private boolean allowStale;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            scope = ScopeType.INHERIT,
            order = 104,
            description = "Output format: table, json, ndjson or yaml. Default: table.")
    private @Nullable OutputFormat format;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            scope = ScopeType.INHERIT,
            order = 105,
            description = "How long to wait for a server, such as 30s or 2m. Default: 10s.")
    private @Nullable String timeout;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            order = 107,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // read by picocli through reflection
    private boolean help;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            order = 106,
            description = "Show the version.")
    @SuppressWarnings("UnusedVariable") // read by picocli through reflection
    private boolean version;

    private final Settings settings;
    private final @Nullable BatonCommand shell;
    private final ServerAccess access = new ServerAccess(this::find);
    private final Output output;
    private final EventPrinter events;
    private final Connection connection;

    public BatonCommand(Settings settings, PrintWriter out, PrintWriter err) {
        this(settings, new Output(settings, out, err), null);
    }

    private BatonCommand(Settings settings, Output output, @Nullable BatonCommand shell) {
        this.settings = settings;
        this.shell = shell;
        this.output = output;
        this.events = shell == null ? new EventPrinter(settings.terminal(), output) : shell.events;
        this.connection = new Connection(access, output);
    }

    public Settings settings() {
        return settings;
    }

    /** Returns the parent command for one shell line, which shares this command's options and connection. */
    public BatonCommand forShellLine() {
        return new BatonCommand(settings, output, this);
    }

    /**
     * Returns the beginning of a suggested command that reaches the same servers as this one. It leaves out
     * {@code --auth}, because the output may end up in a build log.
     */
    public String commandPrefix() {
        if (shell != null) {
            return "";
        }
        return "baton " + (connect == null ? "" : "--connect " + Printer.quoted(connect) + " ") + (tls ? "--tls " : "");
    }

    /** Returns a line that asks for the credentials that {@link #commandPrefix} leaves out, if there are any. */
    public String credentialsReminder() {
        return auth == null ? "" : "\nSet BATON_AUTH first, or add your --auth option.";
    }

    /**
     * Looks up a setting in the options, the shell's options, the environment and the configuration file; null if
     * unset.
     */
    public @Nullable String find(String name) {
        String option = switch (name) {
            case "connect" -> connect;
            case "admin" -> admin;
            case "auth" -> auth;
            case "output" -> format == null ? null : format.name();
            case "timeout" -> timeout;
            case "tls" -> tls ? "true" : null;
            case "allow.stale" -> allowStale ? "true" : null;
            default -> null;
        };
        if (option != null) {
            return option;
        }
        return shell == null ? settings.find(name) : shell.find(name);
    }

    /** Returns the printer for the command's results, in the selected output format. */
    public Printer printer() {
        String name = Objects.requireNonNullElse(find("output"), "table");
        try {
            return output.printer(OutputFormat.valueOf(name.toUpperCase(Locale.ROOT)));
        } catch (IllegalArgumentException e) {
            throw new CommandException(
                    ExitCode.USAGE, "Unknown output format '" + name + "': expected table, json, ndjson or yaml.");
        }
    }

    /** Returns why the configuration file cannot be used, or null if it can. */
    public @Nullable String settingsProblem() {
        return settings.problem();
    }

    /** Returns where the servers are, and how to connect to them. */
    public ServerAccess access() {
        return access;
    }

    public Output output() {
        return output;
    }

    public Confirmation confirmation() {
        return new Confirmation(settings.terminal(), output, access);
    }

    /** Returns the watcher that prints events. A shell shares it with its lines. */
    public EventPrinter watcher() {
        return events;
    }

    /**
     * Returns the connected client of this process, or of the shell unless this line specifies other servers,
     * credentials or TLS. {@link #close} closes it.
     *
     * @throws CommandException if no server answers in time
     */
    public BatonClient client() throws InterruptedException {
        if (shell != null && connect == null && auth == null && access.isOn("tls") == shell.access.isOn("tls")) {
            return shell.client();
        }
        return connection.client();
    }

    /** Replaces this process's client with one that connects to other servers. */
    public void connect(String newServers) throws InterruptedException {
        connect = newServers;
        connection.open();
    }

    /** Returns the client if there is one, without connecting. */
    public @Nullable BatonClient openClient() {
        return connection.openClient();
    }

    /** Closes this process's client and its session. */
    @Override
    public void close() {
        connection.close();
    }
}
