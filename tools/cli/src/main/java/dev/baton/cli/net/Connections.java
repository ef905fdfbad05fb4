package dev.baton.cli.net;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Opens connections that are closed when their thread is interrupted. A command need not wait for every server, but on
 * exit the JVM waits 300 ms for threads that are blocked in system calls.
 */
public final class Connections {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private Connections() {}

    /** Returns an open channel in blocking mode. An interrupt closes it, even during a read. */
    static SocketChannel open(InetSocketAddress address, int timeoutMillis) throws IOException {
        if (address.isUnresolved()) {
            throw new IOException("unknown host " + address.getHostString());
        }
        SocketChannel channel = SocketChannel.open();
        try {
            channel.configureBlocking(false);
            channel.connect(address);
            long start = System.nanoTime();
            while (!channel.finishConnect()) {
                if (System.nanoTime() - start > TimeUnit.MILLISECONDS.toNanos(timeoutMillis)) {
                    throw new SocketTimeoutException("Connect timed out");
                }
                if (Thread.currentThread().isInterrupted()) {
                    throw new InterruptedIOException("interrupted while connecting");
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            channel.configureBlocking(true);
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }
}
