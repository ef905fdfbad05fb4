package dev.baton.cli;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;

/** A proxy that sends each connection to the next of some loopback ports. With a single port, it is a tunnel. */
public final class LoadBalancer implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    public LoadBalancer(List<Integer> ports) throws IOException {
        daemon(() -> {
            for (int next = 0; ; next++) {
                Socket in = listener.accept();
                try {
                    Socket out = new Socket(InetAddress.getLoopbackAddress(), ports.get(next % ports.size()));
                    daemon(() -> copy(in, out));
                    daemon(() -> copy(out, in));
                } catch (IOException serverIsDown) {
                    in.close();
                }
            }
        });
    }

    public int port() {
        return listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }

    private static void copy(Socket from, Socket to) throws IOException {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        }
    }

    private interface Io {
        void run() throws IOException;
    }

    private static void daemon(Io work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException closed) {
                // The other direction or the test has closed the socket.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }
}
