package dev.baton.cli.net;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAddress;
import dev.baton.client.AuthInfo;
import dev.baton.server.net.admin.JsonReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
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
 */
public record AdminClient(
        String url,
        @Nullable AuthInfo auth,
        @Nullable SSLContext tls,
        int timeoutMillis,
        @Nullable Long member) {
    /** A command may take minutes, but a host that is up accepts the connection within seconds. */
    private static final int CONNECT_MILLIS_MAX = 5_000;

    /**
     * Creates a client whose commands run on the server that receives them, without being relayed to a specific member.
     */
    public AdminClient(String url, @Nullable AuthInfo auth, @Nullable SSLContext tls, int timeoutMillis) {
        this(url, auth, tls, timeoutMillis, null);
    }

    /** Returns a copy with another operator's credentials. */
    public AdminClient withAuth(AuthInfo operator) {
        return new AdminClient(url, operator, tls, timeoutMillis, member);
    }

    /** Returns a copy whose commands run on a specific member, even if the URL belongs to a load balancer. */
    public AdminClient forMember(long id) {
        return new AdminClient(url, auth, tls, timeoutMillis, id);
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

    /** Sends a modifying command. */
    public Map<String, @Nullable Object> post(String command) {
        return send("POST", command);
    }

    /** Returns the value of each option of a Baton server. */
    public Map<String, String> settings() {
        Map<String, String> values = new HashMap<>();
        objects(get("settings"), "settings")
                .forEach(item -> values.put(String.valueOf(item.get("name")), String.valueOf(item.get("value"))));
        return values;
    }

    /** Returns the objects in an array of a response; none if it has no such array. */
    public static Stream<Map<?, ?>> objects(Map<?, ?> response, String name) {
        return response.get(name) instanceof List<?> items ? items.stream().map(item -> (Map<?, ?>) item) : Stream.of();
    }

    /** Returns the server's time, with a precision of one second, or null if the response does not include it. */
    public @Nullable Instant clock() {
        try {
            // The Date header of a relayed response would show the clock of the wrong member.
            if (member != null && get("member_summary").get("time_millis") instanceof Number millis) {
                return Instant.ofEpochMilli(millis.longValue());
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
        HttpURLConnection http = (HttpURLConnection) target.openConnection();
        if (tls != null && http instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(tls.getSocketFactory());
        }
        http.setRequestMethod(method);
        http.setConnectTimeout(timeoutMillis);
        http.setReadTimeout(timeoutMillis);
        if (auth != null) {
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
            InputStream body =
                    status < HttpURLConnection.HTTP_BAD_REQUEST ? http.getInputStream() : http.getErrorStream();
            Map<String, @Nullable Object> answer;
            try (InputStream in = body == null ? InputStream.nullInputStream() : body) {
                answer = JsonReader.readObject(in);
            } catch (IOException e) {
                if (status < HttpURLConnection.HTTP_BAD_REQUEST) {
                    throw e;
                }
                // A proxy refuses a request with a page of its own.
                answer = Map.of("error", "HTTP status " + status);
            }
            Object error = answer.get("error");
            if (error != null || status >= HttpURLConnection.HTTP_BAD_REQUEST) {
                // A wrong host name or address is rejected with the same status as missing credentials, but credentials
                // would not help.
                boolean needsCredentials = exitCode(status) == ExitCode.NO_RIGHT
                        && !String.valueOf(error).matches(".*admin\\.(allowedHosts|serverAddress).*");
                String advice = auth == null ? " Pass credentials with" : " Check the user and password in";
                String remedy = needsCredentials ? advice + " --auth or BATON_AUTH." : "";
                String reason = String.valueOf(error).strip();
                // Apache ZooKeeper before 3.9 refuses unknown commands with status 200.
                boolean unknown = String.valueOf(error).startsWith("Unknown command");
                throw new CommandException(
                        unknown ? ExitCode.VERSION : exitCode(status),
                        url + " rejected the command: " + reason + (reason.endsWith(".") ? "" : ".") + remedy);
            }
            return answer;
        } catch (IOException e) {
            throw new CommandException(ExitCode.NOT_CONNECTED, explain(e));
        }
    }

    /** Returns the message for a failed connection, with its remedy. */
    public String explain(IOException failure) {
        String remedy = "Set its address with --admin, or run this command on a member's machine.";
        if (!(failure instanceof ConnectException)) {
            remedy = url.startsWith("https:")
                    ? "For TLS, check --tls, BATON_TLS_TRUST and BATON_TLS_CERTIFICATE."
                    : "If it requires TLS, pass an https URL with --admin.";
        }
        return "Cannot reach the admin HTTP API at " + url + ": " + Connections.reasonOf(failure) + ". " + remedy;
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

    private static int exitCode(int status) {
        return switch (status) {
            case HttpURLConnection.HTTP_UNAUTHORIZED, HttpURLConnection.HTTP_FORBIDDEN -> ExitCode.NO_RIGHT;
            case HttpURLConnection.HTTP_NOT_FOUND, HttpURLConnection.HTTP_BAD_METHOD -> ExitCode.VERSION;
            case HttpURLConnection.HTTP_BAD_REQUEST -> ExitCode.USAGE;
            default -> ExitCode.FAILED;
        };
    }
}
