package dev.baton.server.net.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.baton.server.BatonServer;
import dev.baton.server.RawClient;
import dev.baton.server.TestServers;
import dev.baton.server.admin.CommandTable;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends requests to the machine's own network address, as a kubelet or a load balancer does. */
@Tag("extended")
class RemoteProbesTest {
    @TempDir
    private Path dir;

    private InetAddress address;

    @BeforeEach
    void findAddress() throws SocketException {
        Optional<InetAddress> found = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(each -> each instanceof Inet4Address && !each.isLoopbackAddress())
                .findFirst();
        assumeTrue(found.isPresent(), "this machine has only loopback addresses");
        address = found.get();
    }

    private ServerOptions options() throws IOException {
        return TestServers.options(dir)
                .withConfigFile(Files.writeString(dir.resolve("zoo.cfg"), ""))
                .with(AdminOptions.PORT, 0);
    }

    private HttpCalls.Reply call(BatonServer server, String method, String path) throws IOException {
        return HttpCalls.send(
                address, server.adminPort(), method + " " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
    }

    @Test
    void byDefaultOnlyProbesAreAnswered() throws IOException {
        try (BatonServer server = BatonServer.start(options())) {
            for (String probe : List.of("/commands/ruok", "/health/live", "/health/started", "/health/ready")) {
                assertThat(call(server, "GET", probe).status()).as(probe).isEqualTo(200);
            }
            List<String> others = new ArrayList<>(List.of("/", "/metrics", "/commands", "/commands/ruok/../sysp"));
            CommandTable.all().forEach(command -> others.add("/commands/" + command.name()));
            others.remove("/commands/ruok");
            for (String path : others) {
                for (String method : List.of("GET", "POST")) {
                    HttpCalls.Reply reply = call(server, method, path);
                    assertThat(reply.status()).as(path).isEqualTo(403);
                    assertThat(reply.body()).as(path).contains("admin.serverAddress=0.0.0.0");
                }
            }
            assertThat(HttpCalls.get(server.adminPort(), "/commands/monitor").status())
                    .isEqualTo(200);
        }
    }

    /** A sidecar proxy connects from this machine to that address, and cannot add a header to HTTPS. */
    @Test
    void aRequestToTheNetworkAddressIsRemote() throws IOException {
        try (BatonServer server = BatonServer.start(options().with(AdminOptions.HOST, "0.0.0.0"))) {
            assertThat(call(server, "GET", "/commands/sessions").status()).isEqualTo(401);
            assertThat(call(server, "POST", "/commands/stat_reset").status()).isEqualTo(401);
            assertThat(call(server, "GET", "/commands/monitor").status()).isEqualTo(200);
            assertThat(HttpCalls.get(server.adminPort(), "/commands/sessions").status())
                    .isEqualTo(200);
            assertThat(HttpCalls.post(server.adminPort(), "/commands/stat_reset")
                            .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void aSidecarCannotUseUpTheConnectionsThatAreReservedForProbes() throws IOException {
        ServerOptions options =
                options().with(OptionTable.CLIENT_PORT_ADDRESS, "0.0.0.0").with(OptionTable.MAX_CNXNS, 1);
        List<Socket> sidecar = new ArrayList<>();
        try (BatonServer server = BatonServer.start(options);
                RawClient only = RawClient.session(server.clientPort())) {
            while (sidecar.size() < 10) {
                sidecar.add(new Socket(address, server.clientPort(), InetAddress.getLoopbackAddress(), 0));
            }
            try (RawClient probe = new RawClient(server.clientPort())) {
                probe.send("srvr".getBytes(StandardCharsets.US_ASCII));
                assertThat(probe.readToEnd()).asString().contains("Mode: standalone");
            }
        } finally {
            for (Socket socket : sidecar) {
                socket.close();
            }
        }
    }

    @Test
    void aProbeIsNotRelayed() throws IOException {
        try (BatonServer server = BatonServer.start(options())) {
            assertThat(call(server, "GET", "/commands/ruok?member=2").status()).isEqualTo(403);
        }
    }

    @Test
    void remoteConnectionsDoNotEvictAnOperator() throws IOException {
        try (BatonServer server = BatonServer.start(options())) {
            // Retries, because on a slow machine the operator's connection can time out during the flood.
            await().atMost(Duration.ofSeconds(60))
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofSeconds(1))
                    .ignoreException(SocketException.class)
                    .untilAsserted(
                            () -> assertThat(localResponseAfterFlood(server)).startsWith("HTTP/1.1 200"));
        }
    }

    private String localResponseAfterFlood(BatonServer server) throws IOException {
        List<Socket> flood = new ArrayList<>();
        try (Socket local = new Socket(InetAddress.getLoopbackAddress(), server.adminPort())) {
            while (flood.size() < 40) {
                flood.add(new Socket(address, server.adminPort()));
            }
            // This response also shows that the server has accepted the earlier connections.
            assertThat(call(server, "GET", "/health/started").status()).isEqualTo(200);
            local.getOutputStream().write("GET /commands/ruok HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            return new String(local.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } finally {
            for (Socket socket : flood) {
                socket.close();
            }
        }
    }

    @Test
    void anExplicitAddressOpensOrClosesThePort() throws IOException {
        try (BatonServer server = BatonServer.start(options().with(AdminOptions.HOST, "0.0.0.0"))) {
            assertThat(call(server, "GET", "/commands/monitor").status()).isEqualTo(200);
        }
        try (BatonServer server = BatonServer.start(options().with(AdminOptions.HOST, "127.0.0.1"))) {
            assertThatThrownBy(() -> call(server, "GET", "/commands/ruok")).isInstanceOf(ConnectException.class);
        }
    }
}
