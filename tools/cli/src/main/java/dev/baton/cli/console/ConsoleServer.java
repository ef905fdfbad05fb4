package dev.baton.cli.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.output.OutputFormat;
import dev.baton.cli.output.Printer;
import dev.baton.client.AuthInfo;
import dev.baton.server.net.http.ConsoleFiles;
import dev.baton.server.net.http.HeaderText;
import dev.baton.server.net.http.WebPages;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Serves the files of the console, and the commands that its pages send. Only local connections are accepted. One
 * thread runs the commands of {@link EnsembleAnswers}. Files, {@link ClientAnswers} and {@link TaskAnswers} are served by other threads, so
 * that a long purge does not hold up the health verdict.
 */
final class ConsoleServer implements AutoCloseable {
    private static final int OK = 200;
    private static final int BAD_REQUEST = 400;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;
    private static final int BODY_BYTES_MAX = 4 << 20;
    private static final String COMMANDS = "/commands/";
    private static final String KEY = "key";

    /**
     * The maximum number of concurrent requests. A browser opens up to 6 connections, and those of the previous page
     * can linger.
     */
    private static final int REQUESTS_MAX = 16;

    private final HttpServer http;
    private final ExecutorService requests = Executors.newFixedThreadPool(REQUESTS_MAX);
    private final ExecutorService commands = Executors.newSingleThreadExecutor();
    private final WebPages pages = new WebPages(Set.of());
    private final ConsoleFiles files = new ConsoleFiles("/commands");
    private final EnsembleAnswers answers;
    private final TaskAnswers tasks;

    /**
     * The secret that each command must include, or null. It is no cookie, because a browser would send that to every
     * port of localhost, where other users can listen.
     */
    private final @Nullable String key;

    /**
     * @param port the port to listen on, or 0 for any free port
     * @param needsKey whether to admit only those who know the {@link #address}
     */
    ConsoleServer(int port, EnsembleAnswers answers, TaskAnswers tasks, boolean needsKey) throws IOException {
        this.answers = answers;
        this.tasks = tasks;
        this.key = needsKey ? UUID.randomUUID().toString().replace("-", "") : null;
        this.http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        http.createContext("/", this::serve);
        http.setExecutor(requests);
        http.start();
    }

    /** Returns the URL of the start page, including the key. */
    String address() {
        return "http://localhost:" + http.getAddress().getPort() + "/" + (key == null ? "" : "?" + KEY + "=" + key);
    }

    private void serve(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String host = exchange.getRequestHeaders().getFirst("Host");
        // Another site may link to a page, but not to a command.
        String site = path.startsWith(COMMANDS) ? exchange.getRequestHeaders().getFirst(WebPages.FETCH_SITE) : null;
        String foreign =
                pages.problemOf(exchange.getRequestHeaders().getFirst("Origin"), site, host == null ? "" : host, false);
        if (foreign != null) {
            send(exchange, FORBIDDEN, Map.of("error", foreign));
        } else if (path.startsWith(COMMANDS)) {
            Map<String, String> parameters = parameters(exchange.getRequestURI().getRawQuery());
            if (admits(parameters.remove(KEY))) {
                execute(exchange, path.substring(COMMANDS.length()), parameters);
            } else {
                String error = "This console acts with the credentials of the user who started it. Open the address"
                        + " that 'baton console' has printed, including its key, which changes at each start.";
                send(exchange, FORBIDDEN, Map.of("error", error, "needs_key", true));
            }
        } else {
            ConsoleFiles.File file = ConsoleFiles.owns(path) ? files.find(path) : null;
            if (file == null) {
                send(exchange, NOT_FOUND, Map.of("error", "Not found: " + path));
            } else {
                send(exchange, OK, file.type(), file.content());
            }
        }
    }

    private boolean admits(@Nullable String given) {
        return key == null
                || given != null
                        && MessageDigest.isEqual(
                                given.getBytes(StandardCharsets.UTF_8), key.getBytes(StandardCharsets.UTF_8));
    }

    private void execute(HttpExchange exchange, String name, Map<String, String> parameters) throws IOException {
        Map<String, @Nullable Object> answer = new LinkedHashMap<>();
        int status = OK;
        try {
            answer.putAll(answer(exchange, name, parameters));
            answer.put("error", null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            status = UNAVAILABLE;
            answer.put("error", "The console is shutting down.");
        } catch (ExecutionException | RuntimeException | IOException e) {
            Throwable failure = e instanceof ExecutionException ? Objects.requireNonNull(e.getCause()) : e;
            status = switch (ExitCode.of(failure)) {
                case ExitCode.USAGE -> BAD_REQUEST;
                case ExitCode.NO_ZNODE, ExitCode.VERSION -> NOT_FOUND;
                case ExitCode.NO_RIGHT -> FORBIDDEN;
                default -> UNAVAILABLE;
            };
            answer.put("error", Objects.requireNonNullElseGet(failure.getMessage(), failure::toString));
        }
        send(exchange, status, answer);
    }

    private Map<String, ? extends @Nullable Object> answer(
            HttpExchange exchange, String name, Map<String, String> parameters)
            throws IOException, InterruptedException, ExecutionException {
        boolean change = exchange.getRequestMethod().equals("POST");
        AuthInfo operator = operator(exchange.getRequestHeaders().getFirst("Authorization"));
        byte[] body = exchange.getRequestBody().readNBytes(BODY_BYTES_MAX + 1);
        if (body.length > BODY_BYTES_MAX) {
            throw new CommandException(ExitCode.USAGE, "The request is larger than " + BODY_BYTES_MAX + " bytes.");
        }
        ConsoleRequest request = new ConsoleRequest(name, change, parameters, body, operator);
        if (TaskAnswers.owns(request)) {
            return tasks.answer(request);
        }
        ClientAnswers.Command command = ClientAnswers.find(request);
        if (command != null) {
            return command.answer(
                    commands.submit(() -> answers.client(operator)).get(), request);
        }
        return commands.submit(() ->
                        change ? answers.change(name, parameters, operator) : answers.read(name, parameters, operator))
                .get();
    }

    private static Map<String, String> parameters(@Nullable String query) {
        Map<String, String> parameters = new LinkedHashMap<>();
        for (String part : query == null ? new String[0] : query.split("&")) {
            int equals = part.indexOf('=');
            if (equals > 0) {
                parameters.put(
                        part.substring(0, equals),
                        URLDecoder.decode(part.substring(equals + 1), StandardCharsets.UTF_8));
            }
        }
        return parameters;
    }

    private static @Nullable AuthInfo operator(@Nullable String header) {
        int space = header == null ? -1 : header.indexOf(' ');
        return header == null || space < 1
                ? null
                : AuthInfo.of(header.substring(0, space), HeaderText.toUtf8(header.substring(space + 1)));
    }

    private static void send(HttpExchange exchange, int status, Map<String, ? extends @Nullable Object> json)
            throws IOException {
        send(exchange, status, "application/json; charset=utf-8", toJson(json));
    }

    static byte[] toJson(Map<String, ? extends @Nullable Object> json) {
        StringWriter text = new StringWriter();
        new Printer(new PrintWriter(text), OutputFormat.JSON).print("", json);
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static void send(HttpExchange exchange, int status, String type, byte[] content) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.getResponseHeaders().set("Content-Security-Policy", ConsoleFiles.POLICY);
        exchange.getResponseHeaders().set("Cache-Control", "no-store");
        exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
        exchange.sendResponseHeaders(status, content.length);
        exchange.getResponseBody().write(content);
        exchange.close();
    }

    @Override
    public void close() {
        http.stop(0);
        requests.shutdownNow();
        commands.shutdownNow();
    }
}
