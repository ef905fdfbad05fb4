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
import io.netty.channel.uring.IoUring;
import io.netty.handler.logging.LoggingHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a server uses the transport that its options select. */
@Timeout(120)
class TransportTest {
    private static final int STARTS = 2;
    private static final int ROUNDS = 50;

    @TempDir
    Path dir;

    @ParameterizedTest
    @CsvSource({"true, IoUringServerSocketChannel", "false, EpollServerSocketChannel"})
    void aServerUsesTheTransportAndReleasesItsPortWhenItEnds(boolean ioUring, String socketClass) throws IOException {
        // This call sets the properties of Netty, so it comes first.
        Transport best = Transport.best(ioUring);
        assumeTrue(ioUring ? IoUring.isAvailable() : Epoll.isAvailable(), "this machine has only " + best);
        List<String> sockets = new CopyOnWriteArrayList<>();
        FaultHooks hooks = new FaultHooks() {
            @Override
            public void onChannel(Channel channel) {
                sockets.add(channel.getClass().getSimpleName());
            }
        };
        int port = 0;
        for (int start = 0; start < STARTS; start++) {
            ServerOptions options =
                    TestServers.options(dir).with(OptionTable.IO_URING, ioUring).withClientPort(port);
            try (BatonServer server = hooks.install(() -> BatonServer.start(options));
                    RawClient client = RawClient.session(server.clientPort())) {
                port = server.clientPort();
                assertThat(client.call(new Exists.Request("/", false)).header().err())
                        .isZero();
                server.kill();
            }
        }

        assertThat(sockets).hasSize(STARTS).containsOnly(socketClass);
    }

    @Test
    void anEventLoopReleasesItsPortsBeforeItsCloseReturns() throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            try (PortReservation port = PortReservation.open();
                    Socket client = new Socket();
                    ServerSocket successor = new ServerSocket()) {
                InetSocketAddress address;
                try (ServerEventLoop eventLoop = ServerEventLoop.create(cause -> {})) {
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
