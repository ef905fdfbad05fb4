package dev.baton.cli.net;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAccess;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.output.Printer;
import dev.baton.client.AuthInfo;
import dev.baton.server.admin.AdminError;
import dev.baton.server.admin.contract.Fields;
import dev.baton.server.admin.contract.Json;
import dev.baton.server.admin.contract.MemberSummary;
import dev.baton.server.admin.contract.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands to a server's admin HTTP endpoint.
 *
 * @param url the base URL, without a path, for example {@code http://zk1:8080}
 * @param auth the operator's credentials, or null
 * @param tls the TLS context for an {@code https} URL, or null to use the JDK's default trust store
 * @param member the server ID of the member that is to execute the commands, or null for whichever server receives
 *     them. Baton servers relay a command to that member; Apache ZooKeeper ignores this
 * @param isTyped whether the operator has given this very URL, rather than a pattern with {@code {host}}
 */
public record AdminClient(
        String url,
        @Nullable AuthInfo auth,
        @Nullable SSLContext tls,
        int timeoutMillis,
        @Nullable Long member,
        boolean isTyped) {
    /** A command may take minutes, but a host that is up accepts the connection within seconds. */
    private static final int CONNECT_MILLIS_MAX = 5_000;

    /** Thrown when the server has responded to a command with an error. */
    public static final class Rejection extends CommandException {
        private static final long serialVersionUID = 1;

        private final AdminError error;

        private Rejection(AdminError error, String message) {
            super(exitCodeOf(error), message);
            this.error = error;
        }

        public AdminError error() {
            return error;
        }
    }

    /**
     * Returns a client without credentials for one of the {@link ServerAccess#adminUrls}.
     *
     * @param wait the timeout, unless the operator has set one
     */
    public static AdminClient of(ServerAccess access, String url, Duration wait) {
        // Only a URL without {host} is the same for every host.
        boolean isTyped = access.adminUrls("").contains(url);
        return new AdminClient(
                url, null, access.tls(), (int) access.timeout(wait).toMillis(), null, isTyped);
    }

    /** Returns a copy with an operator's credentials, which it sends if it {@linkplain #maySendCredentials may}. */
    public AdminClient withAuth(@Nullable AuthInfo operator) {
        return new AdminClient(url, operator, tls, timeoutMillis, member, isTyped);
    }

    /** Returns a copy whose commands run on a specific member, even if the URL belongs to a load balancer. */
    public AdminClient forMember(long id) {
        return new AdminClient(url, auth, tls, timeoutMillis, id, isTyped);
    }

    /**
     * Returns whether credentials would travel no less safely than the operator has chosen. An operator who uses TLS does
     * not expect them to go to an unverified program, even on this machine, except at a URL that says so explicitly.
     */
    public boolean maySendCredentials() {
        return tls == null || isHttps() || isTyped;
    }

    private boolean isHttps() {
        return url.startsWith("https:");
    }

    /** Returns the host and the port of the URL. */
    public ServerAddress address() {
        try {
            // Unlike URI, URL accepts the underscores that are common in the names of containers.
            URL target = URI.create(url).toURL();
            return new ServerAddress(
                    target.getHost().replaceAll("[\\[\\]]", ""),
                    target.getPort() < 0 ? target.getDefaultPort() : target.getPort());
        } catch (IOException e) {
            throw new IllegalArgumentException("Cannot parse --admin '" + url + "': " + e.getMessage(), e);
        }
    }

    /** Returns whether the port accepts connections. */
    public boolean isListening() {
        try {
            knock();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void knock() throws IOException {
        ServerAddress address = address();
        Connections.open(
                        new InetSocketAddress(address.host(), address.port()),
                        Math.min(timeoutMillis, CONNECT_MILLIS_MAX))
                .close();
    }

    /** Sends a read-only command for a caller that has another way to go on if it fails. */
    public Optional<Map<String, @Nullable Object>> tryGet(String command) {
        try {
            return Optional.of(get(command));
        } catch (CommandException e) {
            return Optional.empty();
        }
    }

    /** Sends a read-only command. */
    public Map<String, @Nullable Object> get(String command) {
        return send("GET", command);
    }

    /** Sends a read-only command whose answer has a record. */
    public <R extends Record> R get(String command, Class<R> type) {
        return read(get(command), type);
    }

    /** Sends a modifying command. */
    public Map<String, @Nullable Object> post(String command) {
        return send("POST", command);
    }

    /** Sends a modifying command whose answer has a record. */
    public <R extends Record> R post(String command, Class<R> type) {
        return read(post(command), type);
    }

    private <R extends Record> R read(Map<String, @Nullable Object> answer, Class<R> type) {
        try {
            return Fields.to(type, answer);
        } catch (IllegalArgumentException e) {
            throw new CommandException(
                    ExitCode.VERSION,
                    "Cannot read the answer of " + url + ": " + e.getMessage()
                            + ". Check --admin, and use a version of this tool that is no older than the server.");
        }
    }

    /** Returns the value of each option of a Baton server. */
    public Map<String, String> settings() {
        Map<String, String> values = new HashMap<>();
        get("settings", Settings.class).settings().forEach(setting -> values.put(setting.name(), setting.value()));
        return values;
    }

    /** Returns the server's time, with a precision of one second, or null if the response does not include it. */
    public @Nullable Instant clock() {
        try {
            // The Date header of a relayed response would show the clock of the wrong member.
            if (member != null) {
                return Instant.ofEpochMilli(
                        get("member_summary", MemberSummary.class).timeMillis());
            }
        } catch (CommandException e) {
            if (e.exitCode() != ExitCode.VERSION) {
                return null;
            }
        }
        try {
            HttpURLConnection http = open("GET", "ruok");
            long date = http.getDate();
            http.disconnect();
            return date == 0 ? null : Instant.ofEpochMilli(date);
        } catch (IOException e) {
            return null;
        }
    }

    /**
     * Prepares a request. The caller reads the response.
     *
     * @throws ConnectException if the host is unknown or unreachable, refuses the connection, or does not respond
     */
    public HttpURLConnection open(String method, String command) throws IOException {
        // If the command already has a member parameter, it takes precedence over the one appended here, because the
        // server uses the first value.
        String query = member == null ? "" : (command.contains("?") ? "&" : "?") + "member=" + member;
        URL target = URI.create(url + "/commands/" + command + query).toURL();
        // Check first that the host responds, because the connection below cannot be interrupted.
        try {
            knock();
        } catch (IOException e) {
            throw (ConnectException) new ConnectException(e.getMessage()).initCause(e);
        }
        // Use HttpURLConnection, because the JDK's newer HttpClient needs a fifth of a second for its first request.
        HttpURLConnection http = (HttpURLConnection) target.openConnection(Proxy.NO_PROXY);
        // Like a proxy, a redirect could take the credentials somewhere else.
        http.setInstanceFollowRedirects(false);
        if (tls != null && http instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(tls.getSocketFactory());
        }
        http.setRequestMethod(method);
        http.setConnectTimeout(timeoutMillis);
        http.setReadTimeout(timeoutMillis);
        if (auth != null && maySendCredentials()) {
            http.setRequestProperty(
                    "Authorization", auth.scheme() + " " + new String(auth.credentials(), StandardCharsets.UTF_8));
        }
        return http;
    }

    /**
     * Sends a command.
     *
     * @param command the command's name and parameters, for example {@code move_leader?to=3}
     * @throws CommandException if the server does not respond or rejects the command
     */
    private Map<String, @Nullable Object> send(String method, String command) {
        try {
            HttpURLConnection http = open(method, command);
            int status = awaitStatus(http);
            boolean succeeded = status < HttpURLConnection.HTTP_MULT_CHOICE;
            InputStream body = succeeded ? http.getInputStream() : http.getErrorStream();
            Map<String, @Nullable Object> answer;
            try (InputStream in = body == null ? InputStream.nullInputStream() : body) {
                answer = Json.readObject(in);
            } catch (IOException e) {
                if (succeeded) {
                    throw e;
                }
                // A proxy refuses a request with a page of its own.
                answer = Map.of();
            }
            if (!succeeded || answer.get("error") != null) {
                throw rejectionOf(status, answer);
            }
            return answer;
        } catch (IOException e) {
            throw new CommandException(ExitCode.NOT_CONNECTED, explain(e));
        }
    }

    private Rejection rejectionOf(int status, Map<String, @Nullable Object> answer) {
        String reason =
                answer.get("error") instanceof String text ? Printer.oneLine(text.strip()) : "HTTP status " + status;
        // Apache ZooKeeper sends no error code, and before 3.9 it refuses an unknown command with status 200.
        boolean isUnknownToApache = status == HttpURLConnection.HTTP_OK && reason.startsWith("Unknown command");
        AdminError error = AdminError.ofLabel(String.valueOf(answer.get(AdminError.FIELD)))
                .orElse(isUnknownToApache ? AdminError.UNKNOWN_COMMAND : AdminError.ofStatus(status));
        boolean needsCredentials = error == AdminError.UNAUTHORIZED || error == AdminError.FORBIDDEN;
        return new Rejection(
                error,
                url + " rejected the command: " + reason.replaceFirst("\\.?$", ".")
                        + (needsCredentials ? " " + adviceOnCredentials() : ""));
    }

    /** Returns what the operator can do if the server demands other credentials. */
    public String adviceOnCredentials() {
        if (auth == null) {
            return "Pass credentials with --auth or BATON_AUTH.";
        }
        return maySendCredentials()
                ? "Check the user and password in --auth or BATON_AUTH."
                : "Your credentials were not sent, because you use TLS and this URL does not, so any program could be"
                        + " listening there. If you trust it and the way to it, pass --admin " + url
                        + " or set BATON_ADMIN. Otherwise enable HTTPS on the admin port, and pass --admin https://{host}:"
                        + address().port() + ".";
    }

    /** Returns the message for a failed connection, with its remedy. */
    public String explain(IOException failure) {
        String remedy = "Set its address with --admin, or run this command on a member's machine.";
        if (!(failure instanceof ConnectException)) {
            remedy = isHttps()
                    ? "For TLS, check --tls, BATON_TLS_TRUST and BATON_TLS_CERTIFICATE."
                    : "If it requires TLS, pass an https URL with --admin.";
        }
        return "Cannot reach the admin HTTP API at " + url + ": " + Problem.of(failure) + ". " + remedy;
    }

    private int awaitStatus(HttpURLConnection http) throws IOException {
        try {
            return http.getResponseCode();
        } catch (SocketTimeoutException e) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED,
                    url + " did not respond within " + timeoutMillis + " ms."
                            + (http.getRequestMethod().equals("POST")
                                    ? " The command may have taken effect, so check before you retry."
                                    : "")
                            + " Allow more time with --timeout.");
        }
    }

    private static int exitCodeOf(AdminError error) {
        return switch (error) {
            case UNAUTHORIZED, FORBIDDEN, PROBES_ONLY, CROSS_SITE -> ExitCode.NO_RIGHT;
            case NOT_FOUND, UNKNOWN_COMMAND, WRONG_METHOD -> ExitCode.VERSION;
            case BAD_REQUEST -> ExitCode.USAGE;
            case TOO_LARGE, TOO_MANY_REQUESTS, FAILED, DISCONNECTED, UNAVAILABLE -> ExitCode.FAILED;
        };
    }
}
