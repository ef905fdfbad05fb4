package dev.baton.cli.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAccess;
import dev.baton.cli.config.Settings;
import dev.baton.client.AuthInfo;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdminClientTest {
    private static final AuthInfo SUPER = AuthInfo.digest("super", "secret");

    /** The root's ACL determines the permissions, and for requests from another machine it must name the operator. */
    @Test
    void aRefusalNamesTheRemedy() throws IOException {
        HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/commands/", exchange -> {
            boolean anonymous = exchange.getRequestURI().getPath().endsWith("sessions");
            byte[] answer = "{\"error\": \"Not authorized\"}".getBytes(StandardCharsets.US_ASCII);
            exchange.sendResponseHeaders(anonymous ? 401 : 403, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        http.start();
        try {
            AdminClient admin =
                    new AdminClient("http://127.0.0.1:" + http.getAddress().getPort(), null, null, 30_000, null, true);
            assertRefused(() -> admin.get("sessions"));
            assertRefused(() -> admin.post("move_leader"));
        } finally {
            http.stop(0);
        }
    }

    private static void assertRefused(Runnable command) {
        assertThatThrownBy(command::run)
                .hasMessageEndingWith(
                        " rejected the command: Not authorized." + " Pass credentials with --auth or BATON_AUTH.")
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refused -> assertThat(refused.exitCode()).isEqualTo(ExitCode.NO_RIGHT));
    }

    @ParameterizedTest
    @CsvSource({
        "true, http://{host}:8080, 192.0.2.1, false",
        "true, https://{host}:8080, 192.0.2.1, true",
        "true, http://192.0.2.1:8080, 192.0.2.1, true",
        "true, http://{host}:8080, localhost, false",
        "true, http://localhost:8080, localhost, true",
        "false, http://{host}:8080, 192.0.2.1, true"
    })
    void withTlsCredentialsAreSentInPlaintextOnlyOnRequest(boolean tls, String url, String host, boolean sent) {
        ServerAccess access = access(Map.of("BATON_TLS", Boolean.toString(tls), "BATON_ADMIN", url));
        AdminClient admin = AdminClient.of(access, access.adminUrls(host).get(0), Duration.ofSeconds(30))
                .withAuth(SUPER)
                .forMember(1);

        assertThat(admin.maySendCredentials()).isEqualTo(sent);
    }

    private static ServerAccess access(Map<String, String> variables) {
        return new ServerAccess(new Settings(variables, Path.of("/nonexistent"))::find);
    }

    @Test
    void aPasswordInTheUrlIsRefusedWithoutRepeatingIt() {
        assertThatThrownBy(() -> access(Map.of("BATON_ADMIN", "http://super:secret@zk1:8080"))
                        .adminUrls("zk1"))
                .hasMessageContaining("--auth")
                .hasMessageNotContaining("secret");
    }

    /** On Linux, 0.0.0.0 leads to this machine, although the tool takes it for another one. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void withheldCredentialsAreNotSentAndTheRefusalSaysSo() throws IOException {
        List<String> credentials = new CopyOnWriteArrayList<>();
        HttpServer http = serve(401, credentials, "");
        try {
            int port = http.getAddress().getPort();
            ServerAccess access = access(Map.of("BATON_TLS", "true"));
            AdminClient admin = AdminClient.of(access, "http://0.0.0.0:" + port, Duration.ofSeconds(30))
                    .withAuth(SUPER);

            assertThatThrownBy(() -> admin.get("sessions"))
                    .hasMessageContainingAll("credentials were not sent", "--admin https://{host}:" + port);
            assertThat(credentials).containsExactly("null");
        } finally {
            http.stop(0);
        }
    }

    @Test
    void aRedirectIsNotFollowed() throws IOException {
        List<String> credentials = new CopyOnWriteArrayList<>();
        HttpServer http = serve(302, credentials, "/elsewhere");
        try {
            AdminClient admin =
                    new AdminClient("http://127.0.0.1:" + http.getAddress().getPort(), SUPER, null, 30_000, null, true);

            assertThatThrownBy(() -> admin.get("sessions")).hasMessageContaining("HTTP status 302");
            assertThat(credentials).containsExactly("digest super:secret");
        } finally {
            http.stop(0);
        }
    }

    private static HttpServer serve(int status, List<String> credentials, String location) throws IOException {
        HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/", exchange -> {
            credentials.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
            exchange.getResponseHeaders().set("Location", location);
            exchange.sendResponseHeaders(status, -1);
            exchange.close();
        });
        http.start();
        return http;
    }

    @Test
    void aLateAnswerCanBelongToACommandThatHasRun() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            AdminClient admin =
                    new AdminClient("http://127.0.0.1:" + silent.getLocalPort(), null, null, 100, null, true);
            assertThatThrownBy(() -> admin.post("move_leader"))
                    .hasMessageContaining("did not respond within 100 ms. The command may have taken effect");
        }
    }
}
