package dev.baton.cli.net;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.client.AuthInfo;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands to the admin HTTP of a server.
 *
 * @param url the address without a path, for example {@code http://zk1:8080}
 * @param auth the identity of the operator, or null
 * @param tls for an address with {@code https}; null for the certificates that the JDK trusts
 */
public record AdminClient(
        String url, @Nullable AuthInfo auth, @Nullable SSLContext tls, int timeoutMillis) {
    /** Returns the same for another operator. */
    public AdminClient withAuth(AuthInfo operator) {
        return new AdminClient(url, operator, tls, timeoutMillis);
    }

    /** Asks for facts. */
    public Map<String, @Nullable Object> get(String command) {
        return send("GET", command);
    }

    /** Changes something. */
    public Map<String, @Nullable Object> post(String command) {
        return send("POST", command);
    }

    /** Returns the clock of the server, which has a precision of a second, or null if the answer does not name it. */
    public @Nullable Instant clock() {
        try {
            HttpURLConnection http = open("GET", "ruok");
            long date = http.getDate();
            http.disconnect();
            return date == 0 ? null : Instant.ofEpochMilli(date);
        } catch (IOException e) {
            return null;
        }
    }

    /** Prepares a request, and fails if the host does not answer. The caller reads the answer. */
    public HttpURLConnection open(String method, String command) throws IOException {
        URL target = URI.create(url + "/commands/" + command).toURL();
        int port = target.getPort() < 0 ? target.getDefaultPort() : target.getPort();
        // Finds out whether the host answers. An interrupt does not end the connection below.
        Connections.open(new InetSocketAddress(target.getHost(), port), timeoutMillis)
                .close();
        // The JDK's newer HTTP client needs a fifth of a second for its first request.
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
     * @param command name and parameters, for example {@code move_leader?to=3}
     * @throws CommandException if the server does not answer or refuses the command
     */
    private Map<String, @Nullable Object> send(String method, String command) {
        try {
            HttpURLConnection http = open(method, command);
            int status = awaitStatus(http);
            InputStream body =
                    status < HttpURLConnection.HTTP_BAD_REQUEST ? http.getInputStream() : http.getErrorStream();
            Map<String, @Nullable Object> answer;
            try (InputStream in = body == null ? InputStream.nullInputStream() : body) {
                answer = Json.readObject(in);
            }
            Object error = answer.get("error");
            if (error != null || status >= HttpURLConnection.HTTP_BAD_REQUEST) {
                String remedy = exitCode(status) == ExitCode.NO_RIGHT
                        ? " Give an identity with --auth, or run this command on the server's machine."
                        : "";
                String reason = String.valueOf(error).strip();
                // Apache ZooKeeper before 3.9 refuses unknown commands with status 200.
                boolean unknown = String.valueOf(error).startsWith("Unknown command");
                throw new CommandException(
                        unknown ? ExitCode.VERSION : exitCode(status),
                        url + " refuses the command: " + reason + (reason.endsWith(".") ? "" : ".") + remedy);
            }
            return answer;
        } catch (IOException e) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED,
                    "The admin HTTP at " + url + " does not answer: " + e.getMessage()
                            + ". Set its address with --admin, or run this command on the server's machine with"
                            + " --connect localhost:2181.");
        }
    }

    private int awaitStatus(HttpURLConnection http) throws IOException {
        try {
            return http.getResponseCode();
        } catch (SocketTimeoutException e) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED,
                    url + " has not answered within " + timeoutMillis + " ms."
                            + (http.getRequestMethod().equals("POST")
                                    ? " The command may have taken effect, so look before you repeat it."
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
