package dev.baton.client.transport;

import dev.baton.client.internal.SharedThreads;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/** The event loops that all clients of the process share. Each one exists while it has clients. */
final class SharedEventLoops {
    private static final int LOOPS_MAX = 4;
    private static final long END_SECONDS_MAX = 1;
    private static final DefaultThreadFactory THREADS = new DefaultThreadFactory("baton-client-loop", true);
    private static final ReentrantLock LOCK = new ReentrantLock();

    // guarded by LOCK
    private static final List<Shared> RUNNING = new ArrayList<>();

    private static final class Shared {
        final EventLoop loop = newGroup().next();
        int clients;
    }

    /** Creates a group with one event loop, using the only types that both Netty 4.1 and 4.2 have. */
    @SuppressWarnings("deprecation")
    private static EventLoopGroup newGroup() {
        return Epoll.isAvailable() ? new EpollEventLoopGroup(1, THREADS) : new NioEventLoopGroup(1, THREADS);
    }

    private SharedEventLoops() {}

    /** Returns an event loop for a new client, which must pass it to {@link #release} exactly once. */
    static EventLoop acquire() {
        LOCK.lock();
        try {
            int loops = Math.max(1, Math.min(LOOPS_MAX, Runtime.getRuntime().availableProcessors() / 2));
            if (RUNNING.size() < loops || SharedThreads.isSeparate()) {
                RUNNING.add(new Shared());
            }
            Shared chosen = RUNNING.stream()
                    .min(Comparator.comparingInt(shared -> shared.clients))
                    .orElseThrow();
            chosen.clients++;
            SharedThreads.opened();
            return chosen.loop;
        } finally {
            LOCK.unlock();
        }
    }

    /** Releases a client's event loop. The loop shuts down when its last client releases it. */
    static void release(EventLoop loop) {
        LOCK.lock();
        try {
            for (Shared shared : List.copyOf(RUNNING)) {
                if (shared.loop == loop && --shared.clients == 0) {
                    RUNNING.remove(shared);
                    loop.shutdownGracefully(0, END_SECONDS_MAX, TimeUnit.SECONDS);
                }
            }
            SharedThreads.closed();
        } finally {
            LOCK.unlock();
        }
    }

    static Class<? extends SocketChannel> channelType() {
        return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    /**
     * Returns whether event loop timers have microsecond precision. The JDK's selector works in milliseconds and spins
     * for shorter delays.
     */
    static boolean hasPreciseTimers() {
        return Epoll.isAvailable();
    }
}
