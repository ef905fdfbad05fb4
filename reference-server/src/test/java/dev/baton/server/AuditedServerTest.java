package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.baton.data.Acl;
import dev.baton.server.driver.AuditLog;
import dev.baton.server.net.http.AllAnswers;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.Create;
import dev.baton.wire.session.ConnectResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which events of a running server are in its audit log. */
@Isolated("It reads the log of all servers.")
@Timeout(120)
class AuditedServerTest {
    private static final int EPHEMERAL = 1;
    private static final int TEXT_FIELDS_MAX = 9;

    @TempDir
    Path dir;

    private ServerOptions options(String format) {
        return TestServers.options(dir)
                .with(OptionTable.AUDIT, true)
                .with(OptionTable.AUDIT_FORMAT, format)
                .with(AdminOptions.ENABLED, true)
                .with(AdminOptions.PORT, 0);
    }

    private static void awaitLine(CapturedLog log, String... parts) {
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(log.messages())
                        .anySatisfy(line -> assertThat(line).contains(parts)));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void containsSessionsAuthenticationsOperatorsStartAndStop() throws IOException {
        try (CapturedLog log = CapturedLog.of(AuditLog.LOGGER)) {
            try (BatonServer server = BatonServer.start(options("text"))) {
                awaitLine(log, "operation=serverStart\tresult=success");
                try (RawClient client = new RawClient(server.clientPort());
                        RawClient thief = new RawClient(server.clientPort())) {
                    ConnectResponse session = client.handshake(0, new byte[16], 30_000);
                    String id = "session=0x" + Long.toHexString(session.sessionId());
                    thief.handshake(session.sessionId(), new byte[16], 30_000);
                    awaitLine(log, id + "\tip=127.0.0.1\toperation=resumeSession\tresult=failure");
                    client.call(new Create.Request("/e1", null, Acl.OPEN, EPHEMERAL));
                    client.call(new Create.Request("/e2", null, Acl.OPEN, EPHEMERAL));
                    client.call(new CloseSession.Request());
                    awaitLine(log, id + "\toperation=sessionClosed\tephemerals=2\tresult=success");
                }
                try (RawClient client = new RawClient(server.clientPort())) {
                    long id = client.handshake(0, new byte[16], 30_000).sessionId();
                    server.expireSession(id);
                    awaitLine(log, "session=0x" + Long.toHexString(id) + "\toperation=sessionExpired\tephemerals=0");
                }
                try (RawClient client = RawClient.session(server.clientPort())) {
                    client.call(new Auth.Request(0, "nosuch", bytes("hidden")));
                    awaitLine(log, "ip=127.0.0.1\toperation=authenticate\tscheme=nosuch\tresult=failure");
                }
                AllAnswers.of(server, "Authorization: digest root:hidden");
                awaitLine(log, "user=root\tip=127.0.0.1\toperation=stat_reset\tresult=success");
                AllAnswers.of(server, "X-Forwarded-For: 10.1.2.3");
                awaitLine(log, "ip=127.0.0.1\toperation=stat_reset\tresult=failure");
            }
            assertThat(log.messages().get(log.messages().size() - 1)).endsWith("operation=serverStop\tresult=invoked");
            assertThat(log.messages()).noneMatch(line -> line.contains("hidden"));
        }
    }

    /** User names and paths come from clients, so they must not be able to inject lines or fields. */
    @ParameterizedTest
    @ValueSource(strings = {"text", "json"})
    void clientsCannotForgeLinesOrFields(String format) throws IOException {
        String forged = "x\r\nsession=0x1\tresult=success\u0085\u2028\u202e\u001b[31m\",\"result\":\"success";
        try (CapturedLog log = CapturedLog.of(AuditLog.LOGGER)) {
            try (BatonServer server = BatonServer.start(options(format));
                    RawClient client = RawClient.session(server.clientPort())) {
                client.call(new Auth.Request(0, "digest", bytes(forged + ":password")));
                client.call(new Create.Request("/no/" + forged, null, Acl.OPEN, 0));
                client.call(new Auth.Request(0, forged, bytes("x")));
                awaitLine(log, "authenticate", "failure");
            }
            List<String> lines = log.messages();
            for (String line : lines) {
                assertThat(line).doesNotContainPattern("[\\x00-\\x08\\x0a-\\x1f\\x7f-\\x9f\\x{2028}\\x{202e}]");
                if (format.equals("text")) {
                    assertThat(line.split("\t")).hasSizeLessThanOrEqualTo(TEXT_FIELDS_MAX);
                    assertThat(line.split("\tresult=", -1)).hasSize(2);
                } else {
                    assertThat(line).doesNotContain("\t");
                }
            }
            if (format.equals("json")) {
                JsonNode failed = new ObjectMapper().readTree(lines.get(lines.size() - 2));
                assertThat(failed.get("scheme").asText()).isEqualTo(forged);
                assertThat(failed.get("result").asText()).isEqualTo("failure");
                assertThat(failed.get("time").asText()).endsWith("Z");
            }
        }
    }
}
