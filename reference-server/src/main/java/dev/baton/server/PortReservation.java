package dev.baton.server;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.data.InternalApi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/**
 * Reserves a free loopback port for a server that is started later, possibly several times. The reservation binds a
 * socket that never listens, so the operating system does not assign the port to another program, but a server can
 * still bind it.
 *
 * <p>This relies on how Linux implements {@code SO_REUSEADDR} (see socket(7)). On systems that never let two sockets
 * bind the same address and port, such as macOS, the port is free when it is chosen, but is not reserved.
 */
@InternalApi
public final class PortReservation implements AutoCloseable {
    private final Socket socket;

    private PortReservation(Socket socket) {
        this.socket = socket;
    }

    /**
     * Reserves a free port until {@link #close()}.
     *
     * @throws UncheckedIOException if there is no free port
     */
    @CheckReturnValue
    public static PortReservation open() {
        Socket socket = new Socket();
        try {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            if (!allowsSecondBind(socket)) {
                // an open socket would keep the server from binding; a closed one still reports its port
                socket.close();
            }
            return new PortReservation(socket);
        } catch (IOException e) {
            try {
                socket.close();
            } catch (IOException again) {
                e.addSuppressed(again);
            }
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private static boolean allowsSecondBind(Socket bound) throws IOException {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(bound.getLocalSocketAddress());
            return true;
        } catch (BindException inUse) {
            return false;
        }
    }

    /** Returns the reserved port. */
    public int port() {
        return socket.getLocalPort();
    }

    /** Releases the port. */
    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }
}
