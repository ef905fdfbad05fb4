package dev.baton.recipes.internal.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectFailuresTest {
    private static final int TIMEOUT_MILLIS = 20;

    private final ServerSocket instance = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new ArrayList<>();

    ConnectFailuresTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        instance.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSilentInstanceIsUnreachableWhateverTheMessage(boolean usesChannel) {
        // The operating system does not answer connection attempts while the socket's backlog is full.
        Throwable timeout = catchThrowable(() -> {
            while (true) {
                Socket socket = usesChannel ? SocketChannel.open().socket() : new Socket();
                sockets.add(socket);
                socket.connect(instance.getLocalSocketAddress(), TIMEOUT_MILLIS);
            }
        });
        assertThat(ConnectFailures.isUnreachable(new IOException(timeout))).isTrue();

        // Apache HttpClient replaces the exception in this way.
        Exception reworded = new SocketTimeoutException("Zeitüberschreitung");
        reworded.setStackTrace(timeout.getStackTrace());
        assertThat(ConnectFailures.isUnreachable(reworded)).isTrue();
    }

    @Test
    void aSlowInstanceIsReachable() throws IOException {
        try (Socket socket = new Socket(instance.getInetAddress(), instance.getLocalPort())) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            Throwable timeout = catchThrowable(() -> socket.getInputStream().read());
            assertThat(timeout).isInstanceOf(SocketTimeoutException.class);
            assertThat(ConnectFailures.isUnreachable(timeout)).isFalse();
        }
    }
}
