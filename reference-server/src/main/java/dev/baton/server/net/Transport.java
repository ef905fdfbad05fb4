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
import java.util.Locale;

/** The operating system's I/O mechanism that an event loop uses for its sockets. */
public enum Transport {
    EPOLL,
    NIO;

    /** Returns the fastest transport that this process may use. */
    public static Transport best() {
        try {
            return Epoll.isAvailable() ? EPOLL : NIO;
        } catch (NoClassDefFoundError e) {
            // The test kit leaves epoll out, because even a failed attempt to load it makes the JVM warn.
            return NIO;
        }
    }

    IoHandlerFactory handlers() {
        return switch (this) {
            case EPOLL -> EpollIoHandler.newFactory();
            case NIO -> NioIoHandler.newFactory();
        };
    }

    // Not a switch expression, here and below: to verify its common type, the JVM would load epoll's classes, which
    // the test kit lacks.
    ServerChannel newServerChannel() {
        if (this == EPOLL) {
            return new EpollServerSocketChannel();
        }
        return new NioServerSocketChannel();
    }

    SocketChannel newSocketChannel() {
        if (this == EPOLL) {
            return new EpollSocketChannel();
        }
        return new NioSocketChannel();
    }

    /** Returns the transport's name as shown in the log. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
