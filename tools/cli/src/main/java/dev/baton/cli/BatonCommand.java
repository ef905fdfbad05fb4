package dev.baton.cli;

import dev.baton.cli.config.Settings;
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
import java.io.Console;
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

/** The command {@code baton} with the options of all commands. Each other command receives it in its constructor. */
@Command(
        name = "baton",
        sortOptions = false,
        description = "Operates ensembles of Baton and of Apache ZooKeeper.",
        versionProvider = Version.class,
        synopsisSubcommandLabel = "COMMAND",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:fine",
            "1:the command failed",
            "2:wrong command line",
            "3:no server answers",
            "4:the znode does not exist",
            "5:no right",
            "6:wrong version of a znode or of a server",
            "7:status: a voter is missing, but clients can write"
        })
public final class BatonCommand implements AutoCloseable {
    private static final String SERVERS = "localhost:2181";
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /** How long the client may take for a session before the command looks whether a server listens. */
    private static final Duration FIRST_WAIT = Duration.ofMillis(100);

    /** The longest reply that a client can receive. An operator must be able to list, read and delete each znode. */
    private static final int FRAME_BYTES_MAX = 1 << 30;

    @Option(
            names = {"--connect", "-server"},
            paramLabel = "SERVERS",
            scope = ScopeType.INHERIT,
            order = 101,
            description = "Servers as host:port,host:port/chroot. Default: BATON_CONNECT, or localhost:2181.")
    private @Nullable String connect;

    @Option(
            names = "--admin",
            paramLabel = "URL",
            scope = ScopeType.INHERIT,
            order = 102,
            description = "Admin HTTP of the servers. {host} stands for each host. Default: http://{host}:8080.")
    private @Nullable String admin;

    @Option(
            names = "--auth",
            paramLabel = "SCHEME:CREDENTIALS",
            scope = ScopeType.INHERIT,
            order = 103,
            description = "Identity, for example digest:user:password. BATON_AUTH hides it from other users.")
    private @Nullable String auth;

    @Option(
            names = "--tls",
            scope = ScopeType.INHERIT,
            order = 103,
            description = "Use TLS. BATON_TLS_TRUST, BATON_TLS_CERTIFICATE and BATON_TLS_KEY name files.")
    private boolean tls;

    @Option(
            names = "--read-only",
            scope = ScopeType.INHERIT,
            order = 103,
            description = "Also read from a server without a quorum, if it allows this. The data can be old.")
    private boolean readOnly;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            scope = ScopeType.INHERIT,
            order = 104,
            description = "One of table, json, ndjson, yaml. Default: table.")
    private @Nullable OutputFormat output;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            scope = ScopeType.INHERIT,
            order = 105,
            description = "How long to wait for a server. Default: 10.")
    private @Nullable Double timeout;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            order = 107,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // picocli reads it
    private boolean help;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            order = 106,
            description = "Show the version.")
    @SuppressWarnings("UnusedVariable") // picocli reads it
    private boolean version;

    @Spec
    private @Nullable CommandSpec spec;

    private final Settings settings;
    private final @Nullable BatonCommand shell;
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

    /** Returns the parent of a command in the shell. It uses the options and the connection of this one. */
    public BatonCommand forShellLine() {
        return new BatonCommand(settings, this);
    }

    /** Returns the shell that this command is a line of, or null. */
    public @Nullable BatonCommand shell() {
        return shell;
    }

    /** Returns the value of an option, of the shell's option, of a variable or of the configuration file, or null. */
    private @Nullable String find(String name) {
        String option = switch (name) {
            case "connect" -> connect;
            case "admin" -> admin;
            case "auth" -> auth;
            case "output" -> output == null ? null : output.name();
            case "timeout" -> timeout == null ? null : timeout.toString();
            case "tls" -> tls ? "true" : null;
            case "read.only" -> readOnly ? "true" : null;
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

    /** Returns the printer for results. */
    public Printer printer() {
        String name = find("output", "table").toUpperCase(Locale.ROOT);
        try {
            return printer(OutputFormat.valueOf(name));
        } catch (IllegalArgumentException e) {
            throw new CommandException(
                    ExitCode.USAGE, "Unknown output format '" + name + "'. Allowed: table, json, ndjson, yaml.");
        }
    }

    /** Returns the printer for results that always have the same format. */
    public Printer printer(OutputFormat format) {
        endProgress();
        return new Printer(commandLine().getOut(), format, settings.terminal(), settings.allowsColours());
    }

    /** Returns the line that shows the progress of long work. Each other output ends its present step. */
    public ProgressLine progress() {
        ProgressLine line = progress;
        if (line == null) {
            line = new ProgressLine(commandLine().getErr(), settings.terminal());
            progress = line;
        }
        return line;
    }

    /** Erases the line of the progress, if there is one. */
    public void endProgress() {
        ProgressLine line = progress;
        if (line != null) {
            line.end();
        }
    }

    /** Prints a line for people, which is no part of the result. */
    public void printNote(String text) {
        endProgress();
        commandLine().getErr().println(text);
        commandLine().getErr().flush();
    }

    /**
     * Asks the operator before a change.
     *
     * @param yes whether the command line says yes already
     * @throws CommandException if the operator does not agree, or cannot be asked
     */
    public void confirm(boolean yes, String question) {
        if (yes) {
            return;
        }
        endProgress();
        Console console = System.console();
        if (console == null) {
            throw new CommandException(ExitCode.USAGE, question + " Without a terminal, add --yes.");
        }
        String answer = console.readLine("%s [y/N] ", question);
        if (answer == null || !answer.strip().toLowerCase(Locale.ROOT).startsWith("y")) {
            throw new CommandException(ExitCode.FAILED, "Nothing has changed.");
        }
    }

    /** Sets what prints events, so that an event does not break the line that the operator types. */
    public void setEventPrinter(Consumer<String> printer) {
        eventPrinter = printer;
    }

    /** Returns the watcher that prints events as ZooKeeper's shell does. */
    public Watcher watcher() {
        return shell == null ? this::printEvent : shell.watcher();
    }

    private void printEvent(WatchedEvent event) {
        // Several watches can report the same change. Servers before 3.9 do not name the transaction.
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

    /** Sets whether events of watches are printed. */
    public void setPrintsEvents(boolean newPrintsEvents) {
        printsEvents = newPrintsEvents;
    }

    /** Prints a line that is the same in all formats. */
    public void printLine(String text) {
        commandLine().getOut().println(text);
        commandLine().getOut().flush();
    }

    /** Returns the connect string: servers and an optional chroot. */
    public String servers() {
        return find("connect", SERVERS);
    }

    /** Returns the chroot of the connect string without its first slash, or an empty text. */
    public String chroot() {
        return servers().replaceFirst("^(zookeeper://)?[^/]*/?", "");
    }

    /** Returns the sentence that says so if each server refuses connections, otherwise null. */
    public @Nullable String findRefusal() {
        List<ServerAddress> servers = ServerAddress.parse(servers());
        return servers.stream().allMatch(ServerAddress::refusesConnections)
                ? "No server listens at "
                        + servers.stream().map(ServerAddress::toString).collect(Collectors.joining(", "))
                        + ": connection refused."
                : null;
    }

    /** Fails if each server refuses connections. */
    public void requireListener() {
        String refusal = findRefusal();
        if (refusal != null) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED,
                    refusal + " Start a server, or name other servers with --connect or BATON_CONNECT.");
        }
    }

    /**
     * Refuses a chroot, for a command that uses paths of the whole tree.
     *
     * @param path the znode that the operator names
     */
    public void refuseChroot(String path) {
        String chroot = chroot();
        if (!chroot.isEmpty()) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "This command does not work below a chroot. Remove /" + chroot
                            + " from the servers, and name the znode /" + chroot + (path.equals("/") ? "" : path)
                            + ".");
        }
    }

    /**
     * Returns the URLs where a server can have its admin HTTP.
     *
     * @param host the server's name or IP address, without the brackets of an IPv6 address
     */
    public List<String> adminUrls(String host) {
        String urls =
                find("admin", "http://{host}:8080").replace("{host}", host.indexOf(':') < 0 ? host : "[" + host + "]");
        for (String url : urls.split(",")) {
            if (!url.matches("https?://[^\\s{}]+")) {
                throw new CommandException(
                        ExitCode.USAGE, "'" + url + "' is no URL. Write --admin as http://{host}:8080.");
            }
        }
        return List.of(urls.split(","));
    }

    /** Returns how long to wait for a server, or the given default. */
    public Duration timeout(Duration otherwise) {
        String seconds = find("timeout");
        try {
            return seconds == null ? otherwise : Duration.ofNanos((long) (Double.parseDouble(seconds) * 1e9));
        } catch (NumberFormatException e) {
            throw new CommandException(
                    ExitCode.USAGE, "'" + seconds + "' is no time in seconds. Correct BATON_TIMEOUT or the option.");
        }
    }

    /** Returns the identity as scheme and credentials, or null. */
    public @Nullable AuthInfo auth() {
        String text = find("auth");
        if (text == null) {
            return null;
        }
        int colon = text.indexOf(':');
        if (colon < 1) {
            throw new CommandException(
                    ExitCode.USAGE, "Option --auth needs a scheme, for example digest:user:password.");
        }
        return AuthInfo.of(text.substring(0, colon), text.substring(colon + 1).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the context for TLS connections, or null without TLS. */
    public @Nullable SSLContext tls() {
        return Boolean.parseBoolean(find("tls")) ? TlsSettings.context(this::find) : null;
    }

    /**
     * Returns the connected client of this process, or of the shell if this line names no other servers or identity.
     * {@link #close} closes it.
     *
     * @throws CommandException if no server answers in time
     */
    public BatonClient client() throws InterruptedException {
        if (shell != null && connect == null && auth == null) {
            return shell.client();
        }
        if (client == null) {
            connect(servers());
        } else if (client.sessionId() == 0) {
            checkListener(client);
        }
        return Objects.requireNonNull(client);
    }

    /** Replaces the client of this process by one of other servers. */
    public void connect(String newServers) throws InterruptedException {
        close();
        connect = newServers;
        Duration wait = timeout(CONNECT_TIMEOUT);
        ClientOptions options = ClientOptions.of(newServers)
                .withOperationTimeout(wait)
                .withMaxFrameBytes(FRAME_BYTES_MAX)
                .withReadOnlyAllowed(Boolean.parseBoolean(find("read.only")));
        SSLContext context = tls();
        if (context != null) {
            options = options.withTls(TlsOptions.of(() -> context));
        }
        AuthInfo identity = auth();
        client = BatonClient.connect(identity == null ? options : options.withAuth(identity));
        checkListener(client);
        if (!client.awaitConnected(wait)) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED,
                    "No server at " + newServers + " has created a session within " + wait.toMillis() / 1000.0
                            + " s. 'baton status' shows why. Name other servers with --connect or BATON_CONNECT.");
        }
    }

    /** Says at once if no server listens. Only an operator who has set a timeout wants to wait for the start of one. */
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

    /** Closes the client of this process, which ends its session. */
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
