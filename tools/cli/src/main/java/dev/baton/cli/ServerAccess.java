package dev.baton.cli;

import dev.baton.cli.config.Settings;
import dev.baton.cli.config.TlsSettings;
import dev.baton.client.AuthInfo;
import dev.baton.client.ClientOptions;
import dev.baton.client.TlsOptions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Where the servers are, and how to connect to them. Each setting is looked up and checked when it is needed. */
public final class ServerAccess {
    static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final String SERVERS = "localhost:2181";

    /** The maximum reply size. It is large because an operator must be able to list, read and delete any znode. */
    private static final int FRAME_BYTES_MAX = 1 << 30;

    private final Function<String, @Nullable String> settings;

    /** @param settings looks up a setting as {@link Settings#find} does */
    public ServerAccess(Function<String, @Nullable String> settings) {
        this.settings = settings;
    }

    private String find(String name, String otherwise) {
        return Objects.requireNonNullElse(settings.apply(name), otherwise);
    }

    /** Returns the value of a switch. A value such as {@code yes} is an error, so that it cannot turn TLS off. */
    boolean isOn(String name) {
        String value = find(name, "").strip().toLowerCase(Locale.ROOT);
        if (!List.of("true", "false", "").contains(value)) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "Invalid value '" + value + "' for " + Settings.variableOf(name) + " or " + name
                            + "=: expected true or false.");
        }
        return value.equals("true");
    }

    /** Returns the connect string: servers and an optional chroot. */
    public String servers() {
        return find("connect", SERVERS);
    }

    /** Returns the chroot of the connect string without its first slash, or an empty string. */
    public String chroot() {
        return servers().replaceFirst("^([\\w-]+://)?[^/]*/?", "");
    }

    /** Returns an error message if all servers refuse connections, or none can be found; otherwise null. */
    public @Nullable String findRefusal() {
        List<ServerAddress> servers;
        try {
            servers = ServerAddress.parse(servers());
        } catch (CommandException e) {
            return e.getMessage();
        }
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
        String text = settings.apply("timeout");
        try {
            return text == null ? otherwise : Interval.parse(text, "s");
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCode.USAGE, "Invalid --timeout or BATON_TIMEOUT: " + e.getMessage() + ".");
        }
    }

    /** Returns the configured authentication scheme and credentials, or null if there are none. */
    public @Nullable AuthInfo auth() {
        String text = settings.apply("auth");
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
        return auth() != null || isOn("tls") && settings.apply("tls.certificate") != null;
    }

    /** Names that identity without any secret, or returns null if there is none. */
    public @Nullable String login() {
        AuthInfo auth = auth();
        if (auth == null) {
            return hasCredentials() ? "the TLS certificate's owner" : null;
        }
        String[] parts = new String(auth.credentials(), StandardCharsets.UTF_8).split(":", 2);
        return auth.scheme().equals("digest") && parts.length == 2 ? parts[0] : "the user of --auth";
    }

    /** Returns the context for TLS connections, or null without TLS. */
    public @Nullable SSLContext tls() {
        return isOn("tls") ? TlsSettings.context(settings) : null;
    }

    /** Returns the options for a client that connects to these servers with the given credentials. */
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

    /** Returns whether the operator has set a timeout. */
    boolean hasTimeout() {
        return settings.apply("timeout") != null;
    }

    /** Returns the value of {@code --admin} as the operator has given it, or null for the default. */
    public @Nullable String admin() {
        adminUrls(""); // Rejects a value with a password.
        return settings.apply("admin");
    }
}
