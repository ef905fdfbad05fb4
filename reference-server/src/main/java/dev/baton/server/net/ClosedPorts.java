package dev.baton.server.net;

import io.netty.channel.ServerChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Waits until the operating system has released the ports of closed listening sockets.
 *
 * <p>A process that the JVM is launching holds a copy of every socket until it closes the descriptors that it has
 * inherited. A closed socket keeps listening for that long, so an embedded server could not restart on its port.
 */
final class ClosedPorts {
    /** After this time, a port that is still in use is assumed to belong to another server. */
    private static final long RELEASE_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final Map<InetSocketAddress, Long> deadlines = new ConcurrentHashMap<>();

    /** Records the channel's address when it closes, and returns the channel. */
    ServerChannel track(ServerChannel channel) {
        channel.closeFuture().addListener(closed -> {
            long now = System.nanoTime();
            deadlines.values().removeIf(deadline -> deadline - now < 0);
            if (channel.localAddress() instanceof InetSocketAddress address) {
                deadlines.put(address, now + RELEASE_NANOS_MAX);
            }
        });
        return channel;
    }

    /** Blocks until each recently closed port can be bound again or its deadline has passed. */
    void awaitRelease() {
        deadlines.forEach((address, deadline) -> {
            while (deadline - System.nanoTime() > 0 && !canBind(address)) {
                LockSupport.parkNanos(RETRY_NANOS);
            }
        });
    }

    /**
     * Tests whether a port can be bound. The test socket never listens, so that an inherited copy of it cannot block
     * the port in turn.
     */
    private static boolean canBind(InetSocketAddress address) {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(address);
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }
}
