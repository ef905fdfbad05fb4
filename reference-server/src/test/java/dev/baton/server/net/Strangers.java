package dev.baton.server.net;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Opens connections that seem to come from other hosts. */
public final class Strangers {
    private Strangers() {}

    /** Connects from a loopback address to a port of 127.0.0.1. Skips the test if the address does not exist. */
    public static Socket connect(String from, int port) throws IOException {
        Socket socket = new Socket();
        try {
            // The local port may be one that another test has reserved at 127.0.0.1, to listen on all addresses.
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(from, 0));
        } catch (BindException e) {
            socket.close();
            abort("this machine has only one loopback address");
        }
        socket.connect(new InetSocketAddress("127.0.0.1", port));
        return socket;
    }
}
