package dev.baton.server.net;

import dev.baton.server.internal.FaultHooks;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SelectStrategy;
import io.netty.channel.SelectStrategyFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.channels.spi.SelectorProvider;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * An event loop with its thread. The main one runs the state machine and serves the sockets of clients and members;
 * another one serves HTTP for operators. It uses epoll if the platform has it.
 */
public final class ServerEventLoop implements AutoCloseable {
    private static final long SHUTDOWN_SECONDS_MAX = 10;

    /** A little more time than a client on the same machine needs from a reply to its next request. */
    private static final long SPIN_NANOS = 50_000;

    private final Consumer<Throwable> onError;
    private final EventLoopGroup group;
    private final EventLoop loop;
    private final ChannelFactory<? extends ServerChannel> serverChannels;
    private final ChannelFactory<? extends SocketChannel> socketChannels;

    /**
     * Creates an event loop from its parts. A simulation passes a loop that it runs itself, and its own channels.
     *
     * @param onError receives errors of threads for blocking work; the server must stop then
     * @param group a group with one event loop
     * @param serverChannels creates listening sockets
     * @param socketChannels creates outgoing connections
     */
    public ServerEventLoop(
            Consumer<Throwable> onError,
            EventLoopGroup group,
            ChannelFactory<? extends ServerChannel> serverChannels,
            ChannelFactory<? extends SocketChannel> socketChannels) {
        this.onError = onError;
        this.group = group;
        this.loop = group.next();
        this.serverChannels = serverChannels;
        this.socketChannels = socketChannels;
    }

    /**
     * @param onError receives, on the event loop, exceptions that a task throws and errors of handlers; the server must
     *     stop then
     */
    public static ServerEventLoop create(Consumer<Throwable> onError) {
        return create("baton-node", ServerEventLoop::strategy, onError);
    }

    /** Creates an event loop, as {@link #create(Consumer)} does, that passes each channel that it creates to the hooks. */
    public static ServerEventLoop create(Consumer<Throwable> onError, FaultHooks hooks) {
        ServerEventLoop plain = create(onError);
        return new ServerEventLoop(
                onError, plain.group, hooked(plain.serverChannels, hooks), hooked(plain.socketChannels, hooks));
    }

    private static <C extends Channel> ChannelFactory<C> hooked(ChannelFactory<C> factory, FaultHooks hooks) {
        return () -> {
            C channel = factory.newChannel();
            hooks.onChannel(channel);
            return channel;
        };
    }

    /** Creates an event loop for rare work, as {@link #create(Consumer)} does. It sleeps as soon as it has no work. */
    public static ServerEventLoop createIdle(String threadName, Consumer<Throwable> onError) {
        return create(threadName, DefaultSelectStrategyFactory.INSTANCE, onError);
    }

    private static ServerEventLoop create(
            String threadName, SelectStrategyFactory strategy, Consumer<Throwable> onError) {
        try {
            return Epoll.isAvailable()
                    ? new ServerEventLoop(
                            onError,
                            group(threadName, onError, EpollIoHandler.newFactory(0, strategy)),
                            EpollServerSocketChannel::new,
                            EpollSocketChannel::new)
                    : new ServerEventLoop(
                            onError,
                            group(threadName, onError, NioIoHandler.newFactory(SelectorProvider.provider(), strategy)),
                            NioServerSocketChannel::new,
                            NioSocketChannel::new);
        } catch (NoClassDefFoundError e) {
            throw new IllegalStateException(
                    "the server needs Netty 4.2, but the class path has an older version. With Spring Boot 3.5, set the"
                            + " property netty.version of your build to 4.2.18.Final or later.",
                    e);
        }
    }

    private static EventLoopGroup group(String threadName, Consumer<Throwable> onError, IoHandlerFactory handlers) {
        return new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory(threadName, true), handlers) {
            @Override
            protected IoEventLoop newChild(Executor executor, IoHandlerFactory factory, Object... arguments) {
                return new GuardedEventLoop(this, executor, factory, onError);
            }
        };
    }

    /**
     * Returns the strategy for waiting. With a single core, the client needs the core for its next request, so the
     * thread sleeps at once.
     */
    private static SelectStrategy strategy() {
        return Runtime.getRuntime().availableProcessors() > 1
                ? new SpinThenBlockStrategy(SPIN_NANOS)
                : DefaultSelectStrategyFactory.INSTANCE.newSelectStrategy();
    }

    /** Loads the classes that {@link #create} needs. Another thread can do this early. */
    public static void preload() {
        Epoll.isAvailable();
        ByteBufAllocator.DEFAULT.ioBuffer().release();
    }

    /** An event loop that receives the defects of its handlers. */
    public interface DefectListener {
        /** Receives an exception or error that a handler did not expect. The handler closes its connection. */
        void onDefect(Throwable cause);
    }

    /** Reports an exception or error that a handler did not expect to its event loop. */
    public static void report(ChannelHandlerContext ctx, Throwable cause) {
        if (ctx.channel().eventLoop() instanceof DefectListener listener) {
            listener.onDefect(cause);
        }
    }

    /** Returns the thread of the event loop, for tasks without sockets. */
    public ScheduledExecutorService executor() {
        return loop;
    }

    /**
     * Returns a factory of threads for blocking work. If an error ends such a thread, the server ends too. After the end
     * of the event loop a thread can finish its work, and the event loop rejects the result. That is no error.
     */
    public ThreadFactory workerThreads(String name) {
        return work -> {
            Thread thread = new Thread(work, name);
            thread.setDaemon(true);
            thread.setUncaughtExceptionHandler((dead, cause) -> {
                if (!(cause instanceof RejectedExecutionException && loop.isShuttingDown())) {
                    onError.accept(cause);
                }
            });
            return thread;
        };
    }

    /** Returns the event loop in the form that Netty's bootstraps need. */
    public EventLoopGroup group() {
        return group;
    }

    /** Returns the factory of listening sockets. */
    public ChannelFactory<? extends ServerChannel> serverChannels() {
        return serverChannels;
    }

    /** Returns the factory of outgoing connections. */
    public ChannelFactory<? extends SocketChannel> socketChannels() {
        return socketChannels;
    }

    /** Returns whether the caller is on the event loop. */
    public boolean isCurrentThread() {
        return loop.inEventLoop();
    }

    /** Ends the thread after the queued tasks. This method waits for that, unless the event loop itself calls it. */
    @Override
    public void close() {
        group.shutdownGracefully(0, SHUTDOWN_SECONDS_MAX, TimeUnit.SECONDS);
        if (!loop.inEventLoop()) {
            group.terminationFuture().awaitUninterruptibly(2 * SHUTDOWN_SECONDS_MAX, TimeUnit.SECONDS);
        }
    }
}
