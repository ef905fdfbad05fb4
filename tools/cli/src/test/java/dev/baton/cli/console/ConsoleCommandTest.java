package dev.baton.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.cli.ServerAccess;
import dev.baton.cli.config.Settings;
import dev.baton.cli.main.BatonMain;
import dev.baton.server.BatonServer;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The console must not lend its credentials to other users of the machine. */
@Timeout(120)
class ConsoleCommandTest {
    @TempDir
    Path dir;

    private final StringWriter output = new StringWriter();
    private final Map<String, String> variables = new HashMap<>();
    private BatonServer server;
    private Thread console;

    @BeforeEach
    void start() {
        server = BatonServer.start(ServerOptions.DEFAULT
                .withDataDir(dir)
                .withClientPort(0)
                .with(OptionTable.CLIENT_PORT_ADDRESS, "127.0.0.1")
                .with("forceSync", "no")
                .with("preAllocSize", "64"));
        variables.put("BATON_CONNECT", "127.0.0.1:" + server.clientPort());
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (console != null) {
            console.interrupt();
            console.join();
        }
        server.close();
    }

    @Test
    void withCredentialsEachCommandNeedsThePrintedKey() throws IOException {
        variables.put("BATON_AUTH", "digest:operator:secret");
        assertThat(run("create", "/secret", "hunter2", "auth::cdrwa")).isZero();
        URI address = startConsole();

        for (String guess : List.of("", "&key=", "&key=0", "&" + address.getQuery() + "0")) {
            assertThat(send("GET", address, "znode?path=/secret" + guess))
                    .startsWith("403")
                    .contains("Open the address");
            assertThat(send("POST", address, "write_znode?path=/secret&modified_zxid=0x2" + guess))
                    .startsWith("403");
        }

        assertThat(send("GET", address, "znode?path=/secret&" + address.getQuery()))
                .startsWith("200")
                .containsAnyOf("hunter2", "aHVudGVyMg");
    }

    @Test
    void withoutCredentialsThereIsNoKey() throws IOException {
        URI address = startConsole();

        assertThat(address).hasNoQuery();
        // A browser may still have the key of an earlier console.
        assertThat(send("GET", address, "znode?path=/&key=old")).startsWith("200");
    }

    @Test
    void aClientCertificateCountsAsCredentials() {
        variables.putAll(Map.of("BATON_TLS", "true", "BATON_TLS_TRUST", "ca.pem"));
        assertThat(new ServerAccess(new Settings(variables, dir)::find).hasCredentials())
                .isFalse();

        variables.put("BATON_TLS_CERTIFICATE", "operator.pem");
        assertThat(new ServerAccess(new Settings(variables, dir)::find).hasCredentials())
                .isTrue();
    }

    private int run(String... words) {
        PrintWriter out = new PrintWriter(output, true);
        return BatonMain.run(new Settings(variables, dir), out, out, words);
    }

    private URI startConsole() {
        console = new Thread(() -> run("console", "--port", "0"));
        console.start();
        await().atMost(Duration.ofSeconds(60)).until(() -> output.toString().contains("Ctrl-C"));
        return URI.create(output.toString().replaceFirst("(?s).*The console is at (\\S+).*", "$1"));
    }

    /** Returns the status and the body of the response. */
    private static String send(String method, URI address, String command) throws IOException {
        HttpURLConnection http = (HttpURLConnection)
                address.resolve("/commands/" + command).toURL().openConnection();
        http.setRequestMethod(method);
        int status = http.getResponseCode();
        try (InputStream body = status == 200 ? http.getInputStream() : http.getErrorStream()) {
            return status + " " + new String(Objects.requireNonNull(body).readAllBytes(), UTF_8);
        }
    }
}
