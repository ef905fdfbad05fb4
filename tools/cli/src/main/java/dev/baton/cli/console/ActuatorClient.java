package dev.baton.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.net.Problem;
import dev.baton.server.admin.contract.Json;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpRetryException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests about tasks to an application's {@code baton} Actuator endpoint. Every failure is a
 * {@link CommandException} with {@link ExitCode#FAILED}, because the page would offer the ensemble's sign-in for a
 * missing permission. Thread-safe.
 */
final class ActuatorClient {
    static final int RESPONSE_BYTES_MAX = 16 << 20;

    private static final String EXAMPLE = "http://orders:8080/actuator/baton";

    private final String url;
    private final @Nullable String authorization;
    private final Duration timeout;

    private record Response(int status, byte[] body) {}

    /**
     * @param login {@code basic:USER:PASSWORD}, {@code bearer:TOKEN} or null
     * @param timeout the limit for a whole request
     */
    ActuatorClient(String url, @Nullable String login, Duration timeout) {
        // Do not quote the URL, which may contain a password.
        if (!url.matches("https?://[\\w.:\\[\\]-]+(/[\\w.~/-]*)?")) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "Invalid --actuator or BATON_ACTUATOR: expected a URL such as " + EXAMPLE
                            + ", without a query or credentials. Pass those in BATON_ACTUATOR_AUTH.");
        }
        this.url = url.replaceFirst("/+$", "");
        this.authorization = login == null ? null : authorizationOf(login);
        this.timeout = timeout;
    }

    private static String authorizationOf(String login) {
        String secret = login.substring(login.indexOf(':') + 1);
        if (login.startsWith("basic:") && secret.contains(":")) {
            return "Basic " + Base64.getEncoder().encodeToString(secret.getBytes(UTF_8));
        }
        if (login.matches("bearer:\\p{Graph}+")) {
            return "Bearer " + secret;
        }
        throw new CommandException(
                ExitCode.USAGE,
                "Invalid --actuator-auth or BATON_ACTUATOR_AUTH: expected basic:USER:PASSWORD or bearer:TOKEN.");
    }

    String url() {
        return url;
    }

    /** Returns the number of waiting tasks in each queue that has any. */
    Map<?, ?> countTasks() throws InterruptedException {
        if (send("/tasks", null).get("tasks") instanceof Map<?, ?> counts) {
            return counts;
        }
        throw notBaton();
    }

    /** Sends {@code find}, {@code list}, {@code run} or {@code cancel}. */
    Map<String, @Nullable Object> post(String action, Map<String, Object> fields) throws InterruptedException {
        return send("/tasks/" + action, ConsoleServer.toJson(fields));
    }

    /** Returns the exception for a response that the endpoint would not have sent. */
    CommandException notBaton() {
        return failure("did not send the JSON of Baton's endpoint. Check that --actuator looks like " + EXAMPLE
                + ", and that no login page is in front of it.");
    }

    private Map<String, @Nullable Object> send(String path, byte @Nullable [] body) throws InterruptedException {
        Response response = exchangeInTime(path, body);
        Map<String, @Nullable Object> json;
        try {
            json = Json.readObject(new ByteArrayInputStream(response.body()));
        } catch (IOException e) {
            json = Map.of();
        }
        if (response.status() != HttpURLConnection.HTTP_OK) {
            String remedy = remedyFor(response.status(), body != null, json.get("error"));
            throw failure("returned HTTP status " + response.status() + ". " + remedy);
        }
        if (json.isEmpty()) {
            throw notBaton();
        }
        return json;
    }

    private String remedyFor(int status, boolean isPost, @Nullable Object error) {
        return switch (status) {
            case 301, 302, 303, 307, 308 ->
                "The console follows no redirect. Pass the final URL with --actuator, or set BATON_ACTUATOR_AUTH if it leads to a login page.";
            case 400 -> error instanceof String reason ? "It says: " + reason : "See the application's log.";
            case 401, 403 ->
                (authorization == null
                                ? "Set BATON_ACTUATOR_AUTH to basic:USER:PASSWORD or bearer:TOKEN"
                                : "Check the credentials in BATON_ACTUATOR_AUTH and their permissions")
                        + ", and restart the console."
                        + (isPost
                                ? " Spring Security must also exempt "
                                        + URI.create(url).getPath() + "/tasks/* from CSRF protection."
                                : "");
            case 404, 405 ->
                isPost
                        ? "The endpoint is read-only. Protect it, and set management.endpoint.baton.access=unrestricted in the application."
                        : "Add baton to management.endpoints.web.exposure.include in the application, and check that --actuator looks like "
                                + EXAMPLE + ".";
            default -> "See the application's log.";
        };
    }

    private Response exchangeInTime(String path, byte @Nullable [] body) throws InterruptedException {
        // A socket's timeout would not limit a response that trickles in. Interrupting a virtual thread closes its
        // socket.
        FutureTask<Response> exchange = new FutureTask<>(() -> exchange(path, body));
        Thread.startVirtualThread(exchange);
        String caveat =
                path.endsWith("/run") || path.endsWith("/cancel") ? " The change may or may not have been made." : "";
        try {
            return exchange.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw failure(
                    "did not respond within " + timeout.toMillis() + " ms. Allow more time with --timeout." + caveat);
        } catch (ExecutionException e) {
            throw switch (e.getCause()) {
                case CommandException known -> known;
                case ConnectException _, UnknownHostException _ ->
                    failure(
                            "cannot be reached: its host is unknown or refuses the connection. Check that the application is running, and the address in --actuator.");
                case SSLException tls ->
                    failure("cannot be reached: " + Problem.of(tls)
                            + ". The console trusts the certificates in the JVM's trust store.");
                case null, default -> failure("did not respond: " + e.getCause() + "." + caveat);
            };
        } finally {
            exchange.cancel(true);
        }
    }

    private Response exchange(String path, byte @Nullable [] body) throws IOException {
        // A proxy or a redirect could take the credentials somewhere else.
        HttpURLConnection http =
                (HttpURLConnection) URI.create(url + path).toURL().openConnection(Proxy.NO_PROXY);
        http.setInstanceFollowRedirects(false);
        http.setRequestProperty("Accept", "application/json");
        if (authorization != null) {
            http.setRequestProperty("Authorization", authorization);
        }
        try {
            if (body != null) {
                http.setRequestProperty("Content-Type", "application/json");
                http.setDoOutput(true);
                http.setFixedLengthStreamingMode(body.length); // otherwise the JDK repeats a POST that gets no response
                try (OutputStream out = http.getOutputStream()) {
                    out.write(body);
                }
            }
            int status = http.getResponseCode();
            InputStream in =
                    status < HttpURLConnection.HTTP_BAD_REQUEST ? http.getInputStream() : http.getErrorStream();
            byte[] content = in == null ? new byte[0] : in.readNBytes(RESPONSE_BYTES_MAX + 1);
            if (content.length > RESPONSE_BYTES_MAX) {
                throw failure("sent more than " + (RESPONSE_BYTES_MAX >> 20) + " MiB. Search for a single key.");
            }
            return new Response(status, content);
        } catch (HttpRetryException e) {
            return new Response(e.responseCode(), new byte[0]); // this is how the JDK reports a 401 for a POST
        } finally {
            http.disconnect();
        }
    }

    private CommandException failure(String problem) {
        return new CommandException(ExitCode.FAILED, "The application at " + url + " " + problem);
    }
}
