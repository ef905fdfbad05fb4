package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.GetData;
import dev.baton.wire.session.ReplyHeader;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks the transport's part in getting away from a silent server, which the state machine's tests cannot see. */
@Tag("extended")
@Timeout(120)
class SilentSocketsTest {
    /** Timeouts so long that a client which waits for one of them fails the test. */
    private static ClientOptions options(String servers) {
        return ClientOptions.of(servers)
                .withShuffledServers(false)
                .withSessionTimeout(Duration.ofMinutes(5))
                .withConnectTimeout(Duration.ofMinutes(1));
    }

    @Test
    void aFrozenServerDoesNotHideTheOthersBehindItsName() throws Exception {
        try (FakeServer live = new FakeServer(FakeServer::wellBehaved);
                ServerSocket frozen = onSecondLoopbackAddress(live.port());
                BatonClient client = BatonClient.connect(options("zk.example:" + live.port())
                        .withNameResolver(
                                host -> List.of(frozen.getInetAddress(), InetAddress.getByName("127.0.0.1"))))) {
            assertThat(client.getData("/x").data()).hasSize(3);
        }
    }

    private static ServerSocket onSecondLoopbackAddress(int port) throws IOException {
        try {
            return new ServerSocket(port, 50, InetAddress.getByName("127.0.0.2"));
        } catch (BindException e) {
            return abort("this machine has only one loopback address");
        }
    }

    @Test
    void aServerThatHasRefusedIsTriedAgainWhileOthersHang() throws Exception {
        InetAddress loopback = InetAddress.getByName("127.0.0.1");
        int port;
        try (ServerSocket stopped = new ServerSocket(0, 1, loopback)) {
            port = stopped.getLocalPort();
        }
        CountDownLatch allTried = new CountDownLatch(4);
        CompletableFuture<List<InetAddress>> hanging = new CompletableFuture<>();
        NameResolver resolver = host -> {
            allTried.countDown();
            return hanging.join();
        };
        BatonClient client =
                BatonClient.connect(options("a,b,c,127.0.0.1:" + port + ",d").withNameResolver(resolver));
        try (client) {
            await().until(() -> allTried.getCount() == 0);
            try (ServerSocket restarted = new ServerSocket(port, 1, loopback)) {
                restarted.setSoTimeout(15_000);
                try (Socket connection = restarted.accept()) {
                    assertThat(connection.getInputStream().read()).isNotNegative();
                }
            }
        } finally {
            hanging.complete(List.of());
        }
    }

    @Test
    void aReplyThatTricklesInIsNotSilence() throws Exception {
        FakeServer.Script trickling = connection -> {
            connection.handshake();
            WireWriter reply = new WireWriter();
            int mark = reply.beginFrame();
            new ReplyHeader(connection.readFrame().readInt(), 1, 0).writeTo(reply);
            new GetData.Response(new byte[7], FakeServer.STAT).writeTo(reply);
            reply.endFrame(mark);
            for (byte next : reply.toByteArray()) { // takes five seconds
                await().pollDelay(Duration.ofMillis(50)).until(() -> true);
                connection.sendRaw(new byte[] {next});
            }
            connection.serveReads();
        };
        try (FakeServer slow = new FakeServer(trickling);
                BatonClient client = BatonClient.connect(options(slow.address() + ",192.0.2.1:2181"))) {
            assertThat(client.getData("/x").data()).hasSize(7);
            assertThat(slow.accepted).hasValue(1);
        }
    }
}
