package dev.baton.recipes;

import dev.baton.data.ErrorCode;
import dev.baton.wire.op.OpCode;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/** Imitates a server that lacks one operation: it replies with {@code UNIMPLEMENTED} and closes the connection. */
final class ClosingProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final AtomicInteger closes = new AtomicInteger();
    private final String server;
    private final OpCode unknown;

    private interface Work {
        void run() throws IOException;
    }

    /** Starts a proxy in front of the given server. */
    ClosingProxy(String server, OpCode unknown) throws IOException {
        this.server = server;
        this.unknown = unknown;
        start(() -> {
            while (true) {
                Socket client = listener.accept();
                start(() -> serve(client));
            }
        });
    }

    String connectString() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    int closes() {
        return closes.get();
    }

    private void serve(Socket accepted) throws IOException {
        String[] address = server.split(":", 2);
        try (Socket client = accepted;
                Socket target = new Socket(address[0], Integer.parseInt(address[1]))) {
            client.setTcpNoDelay(true);
            target.setTcpNoDelay(true);
            OutputStream toClient = client.getOutputStream();
            start(() -> {
                while (true) {
                    write(toClient, readFrame(target));
                }
            });
            write(target.getOutputStream(), readFrame(client)); // the handshake has no opcode
            ByteBuffer request;
            while ((request = readFrame(client)).getInt(8) != unknown.code()) {
                write(target.getOutputStream(), request);
            }
            closes.incrementAndGet();
            ByteBuffer reply = ByteBuffer.allocate(20).putInt(16).putInt(request.getInt(4));
            write(toClient, reply.putLong(-1).putInt(ErrorCode.UNIMPLEMENTED.code()));
        }
    }

    private static ByteBuffer readFrame(Socket from) throws IOException {
        DataInputStream in = new DataInputStream(from.getInputStream());
        int length = in.readInt();
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + length).putInt(length);
        in.readFully(frame.array(), Integer.BYTES, length);
        return frame;
    }

    private static void write(OutputStream to, ByteBuffer frame) throws IOException {
        synchronized (to) {
            to.write(frame.array());
        }
    }

    private static void start(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException closed) {
                // Expected: closing the sockets is how the proxy's threads are stopped.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
