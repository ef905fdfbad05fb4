package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;

/** A server that accepts connections but never replies, together with a client that connects to it. */
public final class SilentServer implements AutoCloseable {
    /** Lets calls without an explicit timeout fail soon enough for a test. */
    private static final Duration OPERATION_TIMEOUT = Duration.ofSeconds(2);

    private final ServerSocket socket;
    private final BatonClient client;

    public SilentServer() throws IOException {
        socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        client = BatonClient.connect(
                ClientOptions.of(socket.getInetAddress().getHostAddress() + ":" + socket.getLocalPort())
                        .withOperationTimeout(OPERATION_TIMEOUT));
    }

    public BatonClient client() {
        return client;
    }

    @Override
    public void close() throws IOException {
        socket.close(); // close it first, or the client waits for a reply to its close request
        client.close();
    }
}
