package dev.baton.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.server.admin.contract.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.AbstractThrowableAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class ActuatorClientTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String COUNTS = "{\"tasks\":{\"orders\":2}}";
    private static final Map<String, Object> TASK = Map.of("queue", "orders", "key", "order-42");

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private volatile HttpHandler application = responding(200, COUNTS);
    private HttpServer server;
    private String url;

    private record Request(String line, String authorization, Map<String, Object> body) {}

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
        server.createContext("/", exchange -> {
            requests.add(requestOf(exchange));
            application.handle(exchange);
        });
        server.start();
        url = "http://127.0.0.1:" + server.getAddress().getPort() + "/actuator/baton";
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @ParameterizedTest
    @CsvSource({"basic:desk:s:cr€t, Basic ZGVzazpzOmNy4oKsdA==", "bearer:a.b-c, Bearer a.b-c", ","})
    void sendsItsOwnCredentials(String login, String header) throws InterruptedException {
        assertThat(new ActuatorClient(url + "/", login, PATIENCE).countTasks()).isEqualTo(Map.of("orders", 2L));

        assertThat(requests).containsExactly(new Request("GET /actuator/baton/tasks", header, Map.of()));
    }

    @Test
    void aKeyStaysText() throws InterruptedException {
        Map<String, Object> fields = Map.of("queue", "../env?a=b#c", "key", "\",\"limit\":1}\n\\ ü😀\u001b");

        client().post("find", fields);

        assertThat(requests)
                .singleElement()
                .extracting(Request::line, Request::body)
                .containsExactly("POST /actuator/baton/tasks/find", fields);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://desk:secret@app/baton",
                "http://app/baton?token=secret",
                "app:8080/secret",
                "file:/secret"
            })
    void refusesAUrlWithoutQuotingIt(String invalid) {
        assertThatThrownBy(() -> new ActuatorClient(invalid, null, PATIENCE))
                .hasMessageContaining("expected a URL")
                .hasMessageNotContaining("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"https://my_app.example/manage/baton", "http://[::1]:8080/actuator/baton"})
    void acceptsAnOrdinaryUrl(String valid) {
        assertThat(new ActuatorClient(valid, null, PATIENCE).url()).isEqualTo(valid);
    }

    @ParameterizedTest
    @ValueSource(strings = {"desk:secret", "basic:secret", "bearer:secret\n", "digest:desk:secret"})
    void refusesCredentialsWithoutQuotingThem(String invalid) {
        assertThatThrownBy(() -> new ActuatorClient(url, invalid, PATIENCE))
                .hasMessageContaining("expected basic:USER:PASSWORD")
                .hasMessageNotContaining("secret");
    }

    @ParameterizedTest
    @CsvSource({
        "401, '', Check the credentials, Check the credentials",
        "403, '', their permissions, exempt /actuator/baton/tasks/* from CSRF",
        "404, '', exposure.include, access=unrestricted",
        "405, '', exposure.include, access=unrestricted",
        "400, '{\"error\":\"no outbox\"}', no outbox, no outbox",
        "500, <html>, log, log",
        "302, '', no redirect, no redirect",
        "307, '', no redirect, no redirect",
        "200, <html>, login page, login page"
    })
    void explainsAFailure(int status, String body, String forGet, String forPost) {
        application = responding(status, body);

        assertThatFails(client()::countTasks).hasMessageContaining(forGet);
        assertThatFails(() -> client().post("list", TASK)).hasMessageContaining(forPost);
        assertThat(requests).hasSize(2);
    }

    @Test
    void otherJsonIsNotAnEmptyList() {
        application = responding(200, "{\"status\":\"UP\"}");

        assertThatFails(client()::countTasks).hasMessageContaining("did not send the JSON of Baton's endpoint");
    }

    @Test
    void explainsARefusedConnection() throws IOException {
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress("127.0.0.1", 0));
            url = "http://127.0.0.1:" + notListening.getLocalPort();

            assertThatFails(client()::countTasks).hasMessageContaining("Check that the application is running");
        }
    }

    @Test
    void limitsTheSizeOfAResponse() {
        application = responding(200, " ".repeat(ActuatorClient.RESPONSE_BYTES_MAX) + COUNTS);

        assertThatFails(client()::countTasks).hasMessageContaining("more than 16 MiB");
    }

    @Test
    void givesUpOnAResponseThatNeverEnds() {
        application = exchange -> exchange.sendResponseHeaders(200, 0);

        assertThatFails(new ActuatorClient(url, null, Duration.ofMillis(200))::countTasks)
                .hasMessageContaining("within 200 ms");
    }

    @Test
    void doesNotRepeatAChange() {
        application = HttpExchange::close;

        assertThatFails(() -> client().post("cancel", TASK)).hasMessageContaining("may or may not have been made");
        assertThat(requests).hasSize(1);
    }

    @Test
    void usesNoProxy() throws InterruptedException {
        List<URI> lookups = new CopyOnWriteArrayList<>();
        ProxySelector before = ProxySelector.getDefault();
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI target) {
                lookups.add(target);
                return List.of(Proxy.NO_PROXY);
            }

            @Override
            public void connectFailed(URI target, SocketAddress proxy, IOException failure) {}
        });
        try {
            client().countTasks();
        } finally {
            ProxySelector.setDefault(before);
        }

        assertThat(lookups)
                .noneMatch(target -> target.getPort() == server.getAddress().getPort());
    }

    private ActuatorClient client() {
        return new ActuatorClient(url, "basic:desk:secret", PATIENCE);
    }

    /** Any other exit code could make the page offer the ensemble's sign-in. */
    private static AbstractThrowableAssert<?, ? extends Throwable> assertThatFails(ThrowingCallable call) {
        return assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        CommandException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.FAILED))
                .hasMessageNotContaining("secret");
    }

    private static Request requestOf(HttpExchange exchange) throws IOException {
        String method = exchange.getRequestMethod();
        return new Request(
                method + " " + exchange.getRequestURI(),
                exchange.getRequestHeaders().getFirst("Authorization"),
                method.equals("POST") ? Json.readObject(exchange.getRequestBody()) : Map.of());
    }

    private static HttpHandler responding(int status, String body) {
        return exchange -> {
            try (exchange) {
                exchange.getResponseHeaders().set("Location", "/elsewhere");
                exchange.getResponseHeaders().set("WWW-Authenticate", "Basic realm=\"shop\"");
                exchange.sendResponseHeaders(status, 0);
                exchange.getResponseBody().write(body.getBytes(UTF_8));
            }
        };
    }
}
