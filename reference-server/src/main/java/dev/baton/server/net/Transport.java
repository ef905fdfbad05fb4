package dev.baton.server.net;

import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.uring.IoUring;
import io.netty.channel.uring.IoUringIoHandler;
import io.netty.channel.uring.IoUringIoHandlerConfig;
import io.netty.channel.uring.IoUringServerSocketChannel;
import io.netty.channel.uring.IoUringSocketChannel;
import java.util.Locale;

/** The interface of the operating system through which an event loop uses its sockets. */
public enum Transport {
    /** Submits the reads and writes of many sockets with one system call. */
    IO_URING,
    EPOLL,
    NIO;

    /** The most operations that one system call submits. */
    private static final int SUBMISSIONS_MAX = 512;

    /** The kernel keeps further completions in a slower list, and Netty logs a warning. Each takes 16 bytes. */
    private static final int COMPLETIONS_MAX = 16_384;

    static {
        // Netty has only system properties for these two. It reads them when it first uses io_uring.
        // A multishot accept takes all waiting connections at once, and with them the storage's last file descriptors.
        System.setProperty("io.netty.iouring.acceptMultiShotEnabled", "false");
        // Otherwise Linux shows an idle server as one that waits for its disk.
        System.setProperty("io.netty.iouring.enterNoIoWaitEnabled", "true");
    }

    /**
     * Returns the fastest transport that this process may use.
     *
     * @throws IllegalStateException if Netty is too old for all of them
     */
    public static Transport best(boolean ioUringWanted) {
        try {
            Class.forName("io.netty.channel.IoHandler");
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(
                    "the server needs Netty 4.2, but the class path has an older version. With Spring Boot 3.5, set the"
                            + " property netty.version of your build to 4.2.18.Final or later.",
                    e);
        }
        // Epoll comes first. If another thread loads it or InetAddress while the library of io_uring loads, both hang.
        Transport fallback = Epoll.isAvailable() ? EPOLL : NIO;
        return ioUringWanted && hasIoUring() ? IO_URING : fallback;
    }

    private static boolean hasIoUring() {
        try {
            // An application can have used io_uring with other settings before it starts a server.
            return IoUring.isAvailable() && !IoUring.isAcceptMultishotEnabled();
        } catch (LinkageError withoutThisPartOfNetty) {
            return false;
        }
    }

    IoHandlerFactory handlers() {
        return switch (this) {
            case IO_URING ->
                IoUringIoHandler.newFactory(new IoUringIoHandlerConfig()
                        .setRingSize(SUBMISSIONS_MAX)
                        .setCqSize(COMPLETIONS_MAX));
            case EPOLL -> EpollIoHandler.newFactory();
            case NIO -> NioIoHandler.newFactory();
        };
    }

    ServerChannel newServerChannel() {
        return switch (this) {
            case IO_URING -> new IoUringServerSocketChannel();
            case EPOLL -> new EpollServerSocketChannel();
            case NIO -> new NioServerSocketChannel();
        };
    }

    SocketChannel newSocketChannel() {
        return switch (this) {
            case IO_URING -> new IoUringSocketChannel();
            case EPOLL -> new EpollSocketChannel();
            case NIO -> new NioSocketChannel();
        };
    }

    /** Returns the name for the log. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
