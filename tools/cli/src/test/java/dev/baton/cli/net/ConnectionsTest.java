package dev.baton.cli.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.cli.ServerAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ConnectionsTest {
    private static final int TIMEOUT_MILLIS = 60_000;

    /**
     * An interrupt must abort a query to an unresponsive server, or the command would wait for that server before it
     * exits.
     */
    @Test
    void anInterruptEndsTheQuestionToASilentServer() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ServerAddress address = new ServerAddress("127.0.0.1", silent.getLocalPort());
            CompletableFuture<Exception> end = new CompletableFuture<>();
            Thread asking = new Thread(() -> {
                try {
                    FourLetterWord.ask(address, "srvr", null, TIMEOUT_MILLIS);
                } catch (IOException e) {
                    end.complete(e);
                }
            });
            asking.start();
            silent.accept().getInputStream().readNBytes("srvr".length());
            asking.interrupt();
            assertThat(end.get(20, TimeUnit.SECONDS)).isInstanceOf(IOException.class);
            asking.join(Duration.ofSeconds(20).toMillis());
            assertThat(asking.isAlive()).isFalse();
        }
    }

    /**
     * A closed connection must be reported with a reason. A server closes new connections when it has reached its
     * connection limit.
     */
    @Test
    void aClosedConnectionHasAReason() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ServerAddress address = new ServerAddress("127.0.0.1", server.getLocalPort());
            Thread refusing = new Thread(() -> {
                try (Socket client = server.accept()) {
                    client.getInputStream().readNBytes(49);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            refusing.start();
            assertThatThrownBy(() -> ShortSession.open(address, null, TIMEOUT_MILLIS))
                    .hasMessage("the server closed the connection; see its log for the reason");
            refusing.join(Duration.ofSeconds(20).toMillis());
        }
    }

    @Test
    void anUnknownHostIsNamed() {
        InetSocketAddress address = InetSocketAddress.createUnresolved("nowhere.test", 2181);
        assertThatThrownBy(() -> Connections.open(address, TIMEOUT_MILLIS))
                .isInstanceOf(IOException.class)
                .hasMessage("unknown host nowhere.test");
    }
}
