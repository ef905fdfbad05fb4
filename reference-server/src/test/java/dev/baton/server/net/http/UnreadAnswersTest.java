package dev.baton.server.net.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.server.BatonServer;
import dev.baton.server.RawClient;
import dev.baton.server.TestServers;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.OptionTable;
import dev.baton.wire.op.Create;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that connections which ask for long lists and do not read them cannot use up the server's memory. */
class UnreadAnswersTest {
    private static final String BUSY = "still sending large responses";

    private final List<Socket> sockets = new ArrayList<>();

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    /** Sends a request, and reads only the beginning of the answer. */
    private String ask(int port, String request) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(4096);
        socket.setSoTimeout(60_000);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return new String(socket.getInputStream().readNBytes(2048), StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dump", "GET /commands/znode?path=/ HTTP/1.1\r\nHost: localhost\r\n\r\n"})
    void longAnswersAreRefusedWhileOthersAreUnread(String request, @TempDir Path dir) throws IOException {
        try (BatonServer server = BatonServer.start(TestServers.options(dir)
                        .with(AdminOptions.ENABLED, true)
                        .with(AdminOptions.PORT, 0)
                        .with(OptionTable.FOUR_LETTER_WORDS, List.of("*")));
                RawClient client = RawClient.session(server.clientPort())) {
            for (int i = 0; i < 8; i++) {
                client.call(new Create.Request(
                        "/" + i + "x".repeat(1_000_000), null, Acl.OPEN, CreateMode.EPHEMERAL.flag()));
            }
            int port = request.startsWith("GET") ? server.adminPort() : server.clientPort();

            for (int i = 0; i < 3; i++) {
                assertThat(ask(port, request)).doesNotContain(BUSY);
            }
            assertThat(ask(port, request)).contains(BUSY);
            assertThat(ask(server.clientPort(), "ruok")).isEqualTo("imok");

            closeSockets();
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> !ask(port, request).contains(BUSY));
        }
    }
}
