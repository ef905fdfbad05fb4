package dev.baton.cli.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class AdminClientTest {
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
                    new AdminClient("http://127.0.0.1:" + http.getAddress().getPort(), null, null, 30_000);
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

    @Test
    void aLateAnswerCanBelongToACommandThatHasRun() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            AdminClient admin = new AdminClient("http://127.0.0.1:" + silent.getLocalPort(), null, null, 100);
            assertThatThrownBy(() -> admin.post("move_leader"))
                    .hasMessageContaining("did not respond within 100 ms. The command may have taken effect");
        }
    }
}
