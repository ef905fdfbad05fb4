package dev.baton.cli;

import dev.baton.cli.config.Settings;
import dev.baton.cli.config.Terminal.Stream;
import dev.baton.cli.config.TlsSettings;
import dev.baton.cli.output.OutputFormat;
import dev.baton.cli.output.Printer;
import dev.baton.cli.output.ProgressLine;
import dev.baton.client.AuthInfo;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.TlsOptions;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/**
 * The top-level {@code baton} command, which holds the global options. Each subcommand receives it in its constructor.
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
    /** The help text for the {@code --yes} option of commands that call {@link #confirmIfLarge}. */
    public static final String YES_IF_LARGE_HELP =
            "Do not ask for confirmation. On a terminal, the command asks if it affects more than 100 znodes.";

    private static final int UNCONFIRMED_ZNODES_MAX = 100;
    private static final String SERVERS = "localhost:2181";
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /** How long to wait for a session before checking whether any server is listening. */
    private static final Duration FIRST_WAIT = Duration.ofMillis(100);

    /** The maximum reply size. It is large because an operator must be able to list, read and delete any znode. */
    private static final int FRAME_BYTES_MAX = 1 << 30;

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
    private @Nullable OutputFormat output;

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

    @Spec
    private @Nullable CommandSpec spec;

    private final Settings settings;
    private final @Nullable BatonCommand shell;
    private final Thread commandThread = Thread.currentThread();
    private @Nullable BatonClient client;
    private volatile @Nullable ProgressLine progress;
    private volatile Consumer<String> eventPrinter = this::printLine;
    private volatile boolean printsEvents = true;

    private volatile @Nullable WatchedEvent lastEvent;

    public BatonCommand(Settings settings) {
        this(settings, null);
    }

    private BatonCommand(Settings settings, @Nullable BatonCommand shell) {
        this.settings = settings;
        this.shell = shell;
    }

    /** Returns the parent command for one shell line, which shares this command's options and connection. */
    public BatonCommand forShellLine() {
        return new BatonCommand(settings, this);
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
    private @Nullable String find(String name) {
        String option = switch (name) {
            case "connect" -> connect;
            case "admin" -> admin;
            case "auth" -> auth;
            case "output" -> output == null ? null : output.name();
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

    private String find(String name, String otherwise) {
        String value = find(name);
        return value == null ? otherwise : value;
    }

    /** Returns the value of a switch. A value such as {@code yes} is an error, so that it cannot turn TLS off. */
    private boolean isOn(String name) {
        String value = find(name, "").strip().toLowerCase(Locale.ROOT);
        if (!List.of("true", "false", "").contains(value)) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "Invalid value '" + value + "' for " + Settings.variableOf(name) + " or " + name
                            + "=: expected true or false.");
        }
        return value.equals("true");
    }

    /** Returns the printer for the command's results, in the selected output format. */
    public Printer printer() {
        String name = find("output", "table");
        try {
            return printer(OutputFormat.valueOf(name.toUpperCase(Locale.ROOT)));
        } catch (IllegalArgumentException e) {
            throw new CommandException(
                    ExitCode.USAGE, "Unknown output format '" + name + "': expected table, json, ndjson or yaml.");
        }
    }

    /** Returns a printer for results that are always in the given format, regardless of {@code --output}. */
    public Printer printer(OutputFormat format) {
        endProgress();
        return new Printer(commandLine().getOut(), format, settings.terminal(), settings.allowsColors());
    }

    /** Returns the progress line for long-running work. It is erased as soon as the command prints anything else. */
    public ProgressLine progress() {
        if (shell != null) {
            return shell.progress();
        }
        ProgressLine line = progress;
        if (line == null) {
            line = new ProgressLine(commandLine().getErr(), settings.terminal());
            progress = line;
        }
        return line;
    }

    /**
     * Makes the progress line name the servers if the command prints nothing for a while from now on. Does nothing on
     * other threads, such as those on which the console answers its visitors.
     */
    public void expectResponse() {
        if (Thread.currentThread().equals(commandThread)) {
            progress().expect("a response from " + servers());
        }
    }

    /** Erases the progress line, if there is one. */
    public void endProgress() {
        ProgressLine line = shell == null ? progress : shell.progress;
        if (line != null) {
            line.end();
        }
    }

    /** Returns why the configuration file cannot be used, or null if it can. */
    public @Nullable String settingsProblem() {
        return settings.problem();
    }

    /** Prints an informational line that is not part of the result. */
    public void printNote(String text) {
        endProgress();
        commandLine().getErr().println(printable(text, Stream.ERROR));
        commandLine().getErr().flush();
    }

    /**
     * Asks the operator to confirm a change.
     *
     * @param yes whether the change was already confirmed on the command line
     * @throws CommandException if the operator declines or cannot be asked
     */
    public void confirm(boolean yes, String question) {
        if (yes) {
            return;
        }
        endProgress();
        if (!settings.terminal().isInteractive()) {
            throw new CommandException(
                    ExitCode.USAGE, question + " Cannot ask for confirmation without a terminal: add --yes.");
        }
        commandLine().getErr().print(printable(question, Stream.ERROR) + " [y/N] ");
        commandLine().getErr().flush();
        if (!settings.terminal().readLine().strip().matches("(?i)y(es)?")) {
            throw new CommandException(ExitCode.FAILED, "Cancelled. Nothing was changed.");
        }
        expectResponse();
    }

    /**
     * Asks before a command deletes or overwrites many znodes. Unlike {@link #confirm}, this method proceeds without
     * asking if there is no terminal, because scripts written for ZooKeeper's shell have no {@code --yes}.
     *
     * @throws CommandException if the operator declines
     */
    public void confirmIfLarge(boolean yes, long znodes, String question) {
        if (!yes && znodes > UNCONFIRMED_ZNODES_MAX && settings.terminal().isInteractive()) {
            confirm(false, question);
        }
    }

    /** Sets the printer for watch events, so that they do not garble the line that the operator is typing. */
    public void setEventPrinter(Consumer<String> printer) {
        eventPrinter = text -> printer.accept(printable(text, Stream.OUTPUT));
    }

    /** Returns the watcher that prints events as ZooKeeper's shell does. */
    public Watcher watcher() {
        return shell == null ? this::printEvent : shell.watcher();
    }

    private void printEvent(WatchedEvent event) {
        // Print an event only once if several watches report the same change. Servers before 3.9 send no zxid to detect
        // that by, so all their events are printed.
        boolean isRepeated = event.zxid() > 0 && event.equals(lastEvent);
        lastEvent = event;
        if (printsEvents && !isRepeated) {
            StringBuilder type = new StringBuilder();
            for (String word : event.type().name().split("_", -1)) {
                type.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
            }
            eventPrinter.accept("\nWATCHER::\n\nWatchedEvent state:SyncConnected type:" + type + " path:" + event.path()
                    + " zxid: " + event.zxid());
        }
    }

    /** Sets whether watch events are printed. */
    public void setPrintsEvents(boolean newPrintsEvents) {
        printsEvents = newPrintsEvents;
    }

    /** Prints a plain line, regardless of the output format. */
    public void printLine(String text) {
        endProgress();
        commandLine().getOut().println(printable(text, Stream.OUTPUT));
        commandLine().getOut().flush();
    }

    private String printable(String text, Stream stream) {
        return Printer.printable(text, settings.terminal(), stream);
    }

    /** Returns the connect string: servers and an optional chroot. */
    public String servers() {
        return find("connect", SERVERS);
    }

    /** Returns the chroot of the connect string without its first slash, or an empty string. */
    public String chroot() {
        return servers().replaceFirst("^(zookeeper://)?[^/]*/?", "");
    }

    /** Returns an error message if all servers refuse connections, otherwise null. */
    public @Nullable String findRefusal() {
        List<ServerAddress> servers = ServerAddress.parse(servers());
        return servers.stream().allMatch(ServerAddress::refusesConnections)
                ? "No server is listening at "
                        + servers.stream().map(ServerAddress::toString).collect(Collectors.joining(", "))
                        + ": connection refused."
                : null;
    }

    /** Fails if all servers refuse connections. */
    public void requireListener() {
        String refusal = findRefusal();
        if (refusal != null) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED,
                    refusal + " Start a server, or specify other servers with --connect or BATON_CONNECT.");
        }
    }

    /**
     * Rejects a chroot, for commands that work with paths in the whole tree.
     *
     * @param path the path that the operator specified
     */
    public void refuseChroot(String path) {
        String chroot = chroot();
        if (!chroot.isEmpty()) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "This command does not support a chroot. Remove /" + chroot
                            + " from the connect string and use the full path /" + chroot
                            + (path.equals("/") ? "" : path)
                            + ".");
        }
    }

    /**
     * Returns the candidate URLs of a server's admin HTTP endpoint.
     *
     * @param host the server's name or IP address, without the brackets of an IPv6 address
     */
    public List<String> adminUrls(String host) {
        String urls =
                find("admin", "http://{host}:8080").replace("{host}", host.indexOf(':') < 0 ? host : "[" + host + "]");
        if (urls.contains("@")) {
            // Do not quote the value, which has a password.
            throw new CommandException(
                    ExitCode.USAGE, "Option --admin must not contain '@'. Pass credentials with --auth.");
        }
        for (String url : urls.split(",")) {
            if (!url.matches("https?://[^\\s{}]+")) {
                throw new CommandException(
                        ExitCode.USAGE,
                        "Cannot parse --admin '" + url + "': expected a URL such as http://{host}:8080.");
            }
        }
        return List.of(urls.split(","));
    }

    /** Returns how long to wait for a server: the configured timeout, or else the given default. */
    public Duration timeout(Duration otherwise) {
        String text = find("timeout");
        try {
            return text == null ? otherwise : new Interval.Seconds().convert(text);
        } catch (CommandLine.TypeConversionException e) {
            throw new CommandException(ExitCode.USAGE, "Invalid --timeout or BATON_TIMEOUT: " + e.getMessage() + ".");
        }
    }

    /** Returns the configured authentication scheme and credentials, or null if there are none. */
    public @Nullable AuthInfo auth() {
        String text = find("auth");
        if (text == null) {
            return null;
        }
        int colon = text.indexOf(':');
        if (colon < 1) {
            throw new CommandException(
                    ExitCode.USAGE, "Cannot parse --auth: expected SCHEME:CREDENTIALS, such as digest:user:password.");
        }
        return AuthInfo.of(text.substring(0, colon), text.substring(colon + 1).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns whether the servers see an identity that other users of this machine lack. */
    public boolean hasCredentials() {
        return auth() != null || isOn("tls") && find("tls.certificate") != null;
    }

    /** Returns the context for TLS connections, or null without TLS. */
    public @Nullable SSLContext tls() {
        return isOn("tls") ? TlsSettings.context(this::find) : null;
    }

    /**
     * Returns the connected client of this process, or of the shell unless this line specifies other servers,
     * credentials or TLS. {@link #close} closes it.
     *
     * @throws CommandException if no server answers in time
     */
    public BatonClient client() throws InterruptedException {
        if (shell != null && connect == null && auth == null && isOn("tls") == shell.isOn("tls")) {
            return shell.client();
        }
        if (client == null) {
            connect(servers());
        } else if (client.sessionId() == 0) {
            checkListener(client);
        }
        expectResponse();
        return Objects.requireNonNull(client);
    }

    /** Replaces this process's client with one that connects to other servers. */
    public void connect(String newServers) throws InterruptedException {
        close();
        connect = newServers;
        Duration wait = timeout(CONNECT_TIMEOUT);
        client = BatonClient.connect(clientOptions(auth()));
        checkListener(client);
        expectResponse();
        if (!client.awaitConnected(wait)) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED,
                    "Cannot establish a session with " + newServers + " within " + wait.toMillis() / 1000.0
                            + " s. Run 'baton status' to see why, or specify other"
                            + " servers with --connect or BATON_CONNECT.");
        }
        // Nothing may be left to draw over the prompt of the shell.
        endProgress();
    }

    /** Returns the options for a client that connects to this command's servers with the given credentials. */
    public ClientOptions clientOptions(@Nullable AuthInfo identity) {
        ClientOptions options = ClientOptions.of(servers())
                .withOperationTimeout(timeout(CONNECT_TIMEOUT))
                .withMaxFrameBytes(FRAME_BYTES_MAX)
                .withReadOnlyAllowed(isOn("allow.stale"));
        SSLContext context = tls();
        if (context != null) {
            options = options.withTls(TlsOptions.of(() -> context));
        }
        return identity == null ? options : options.withAuth(identity);
    }

    /**
     * Fails fast if no server is listening, unless the operator has set a timeout in order to wait for one to start.
     */
    private void checkListener(BatonClient connecting) throws InterruptedException {
        if (connecting.awaitConnected(FIRST_WAIT)) {
            return;
        }
        if (find("timeout") == null) {
            requireListener();
        } else {
            String refusal = findRefusal();
            if (refusal != null) {
                printNote(refusal + " Waiting for a server until the timeout.");
            }
        }
    }

    /** Returns the client if there is one, without connecting. */
    public @Nullable BatonClient openClient() {
        return client;
    }

    /** Closes this process's client and its session. */
    @Override
    public void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    private CommandLine commandLine() {
        return spec == null ? new CommandLine(this) : spec.commandLine();
    }
}
