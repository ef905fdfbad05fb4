package dev.baton.spring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/** An address that accepts no connections. It is bound but does not listen, so no other program can use it. */
public final class ClosedPort implements AutoCloseable {
    private final Socket holder = new Socket();

    public ClosedPort() {
        try {
            holder.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public int port() {
        return holder.getLocalPort();
    }

    public String address() {
        return "127.0.0.1:" + port();
    }

    /** Returns how the operating system, in its language, reports a refused connection. */
    public static String refusal() {
        try (ClosedPort closed = new ClosedPort();
                Socket socket = new Socket()) {
            socket.connect(closed.holder.getLocalSocketAddress());
            throw new AssertionError("a closed port has accepted a connection");
        } catch (IOException e) {
            return e.getMessage();
        }
    }

    @Override
    public void close() {
        try {
            holder.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
