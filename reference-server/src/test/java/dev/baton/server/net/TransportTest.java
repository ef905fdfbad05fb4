package dev.baton.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.baton.server.BatonServer;
import dev.baton.server.PortReservation;
import dev.baton.server.RawClient;
import dev.baton.server.TestServers;
import dev.baton.server.internal.FaultHooks;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.wire.op.Exists;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.Epoll;
import io.netty.handler.logging.LoggingHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the transport releases ports and connections. */
@Timeout(120)
class TransportTest {
    private static final int STARTS = 2;
    private static final int ROUNDS = 50;
    private static final int RESETS = 300;

    @TempDir
    Path dir;

    @Test
    void aServerUsesEpollOnLinuxAndReleasesItsPortWhenItStops() throws IOException {
        assumeTrue(Epoll.isAvailable(), "this machine has no epoll");
        List<String> sockets = new CopyOnWriteArrayList<>();
        FaultHooks hooks = new FaultHooks() {
            @Override
            public void onChannel(Channel channel) {
                sockets.add(channel.getClass().getSimpleName());
            }
        };
        int port = 0;
        for (int start = 0; start < STARTS; start++) {
            ServerOptions options = TestServers.options(dir).withClientPort(port);
            try (BatonServer server = hooks.install(() -> BatonServer.start(options));
                    RawClient client = RawClient.session(server.clientPort())) {
                port = server.clientPort();
                assertThat(client.call(new Exists.Request("/", false)).header().err())
                        .isZero();
                server.kill();
            }
        }

        assertThat(sockets).hasSize(STARTS).containsOnly("EpollServerSocketChannel");
    }

    @Test
    void connectionsResetDuringTheHandshakeDoNotUseUpTheLimitOfTheirAddress() throws IOException {
        int limit = 10;
        // The handshake timeout would also release the connections, so it must be longer than the test.
        ServerOptions options = TestServers.options(dir)
                .with(OptionTable.MAX_CLIENT_CNXNS, limit)
                .with(OptionTable.HANDSHAKE_TIMEOUT, 3_600_000);
        byte[] handshake = ByteBuffer.allocate(49).putInt(45).array();
        try (BatonServer server = BatonServer.start(options)) {
            for (int i = 0; i < RESETS; i++) {
                try (Socket socket = new Socket("127.0.0.1", server.clientPort())) {
                    socket.setSoLinger(true, 0);
                    socket.getOutputStream().write(handshake, 0, 1 + i % (handshake.length - 1));
                } catch (SocketException refused) {
                    // The server has not seen the earlier resets yet, and has closed this connection.
                }
            }

            List<RawClient> clients = new ArrayList<>();
            try {
                while (clients.size() < limit) {
                    clients.add(RawClient.awaitSession(server.clientPort()));
                }
            } finally {
                for (RawClient client : clients) {
                    client.close();
                }
            }
        }
    }

    @Test
    void anEventLoopReleasesItsPortsBeforeItsCloseReturns() throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            try (PortReservation port = PortReservation.open();
                    Socket client = new Socket();
                    ServerSocket successor = new ServerSocket()) {
                InetSocketAddress address;
                try (ServerEventLoop eventLoop = ServerEventLoop.create(cause -> {}, FaultHooks.NONE)) {
                    ServerBootstrap bootstrap = new ServerBootstrap()
                            .group(eventLoop.group())
                            .channelFactory(eventLoop.serverChannels())
                            .option(ChannelOption.SO_REUSEADDR, true)
                            .childHandler(new LoggingHandler());
                    address = new ListeningSocket(eventLoop, "test", bootstrap)
                            .bind(new Endpoint("127.0.0.1", port.port()))
                            .join();
                    client.connect(address);
                }
                successor.setReuseAddress(true);
                assertThatCode(() -> successor.bind(address)).doesNotThrowAnyException();
            }
        }
    }
}
