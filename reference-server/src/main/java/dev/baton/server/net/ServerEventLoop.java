package dev.baton.server.net;

import dev.baton.server.internal.FaultHooks;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event loop with its thread. The main one runs the state machine and serves the sockets of clients and members;
 * another one serves HTTP for operators.
 */
public final class ServerEventLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServerEventLoop.class);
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
     * Creates the main event loop. If the kernel has no locked memory left for io_uring, the loop uses the next transport.
     *
     * @param onError receives, on the event loop, exceptions that a task throws and errors of handlers; the server must
     *     stop then
     * @param hooks receive each channel that the event loop creates
     */
    public static ServerEventLoop create(Consumer<Throwable> onError, Transport transport, FaultHooks hooks) {
        // With a single core, the client needs the core for its next request, so the thread sleeps at once.
        long spinNanos = Runtime.getRuntime().availableProcessors() > 1 ? SPIN_NANOS : 0;
        try {
            return create("baton-node", transport, spinNanos, onError, hooks);
        } catch (IllegalStateException e) {
            if (transport != Transport.IO_URING) {
                throw e;
            }
            Transport next = Transport.best(false);
            LOG.info("io_uring is not available (ulimit -l) transport={} cause={}", next, String.valueOf(e.getCause()));
            return create(onError, next, hooks);
        }
    }

    /** Creates the main event loop with the best transport and without hooks. */
    public static ServerEventLoop create(Consumer<Throwable> onError) {
        return create(onError, Transport.best(true), FaultHooks.NONE);
    }

    /** Creates an event loop for rare work. It needs no io_uring, and sleeps as soon as it has no work. */
    public static ServerEventLoop createIdle(String threadName, Consumer<Throwable> onError) {
        return create(threadName, Transport.best(false), 0, onError, FaultHooks.NONE);
    }

    private static ServerEventLoop create(
            String threadName, Transport transport, long spinNanos, Consumer<Throwable> onError, FaultHooks hooks) {
        EventLoopGroup group =
                new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory(threadName, true), transport.handlers()) {
                    @Override
                    protected IoEventLoop newChild(Executor executor, IoHandlerFactory factory, Object... arguments) {
                        return new GuardedEventLoop(this, executor, factory, new SpinPolicy(spinNanos), onError);
                    }
                };
        return new ServerEventLoop(
                onError, group, hooked(transport::newServerChannel, hooks), hooked(transport::newSocketChannel, hooks));
    }

    private static <C extends Channel> ChannelFactory<C> hooked(ChannelFactory<C> factory, FaultHooks hooks) {
        return () -> {
            C channel = factory.newChannel();
            hooks.onChannel(channel);
            return channel;
        };
    }

    /** Loads the classes that {@link #create} needs. Another thread can do this early. */
    public static void preload() {
        // The options are not known yet, and they can forbid io_uring.
        Transport.best(false);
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

    /**
     * Closes all sockets and ends the thread after the queued tasks. This method waits for that, unless the event loop
     * itself calls it.
     */
    @Override
    public void close() {
        group.shutdownGracefully(0, SHUTDOWN_SECONDS_MAX, TimeUnit.SECONDS);
        if (!loop.inEventLoop()) {
            group.terminationFuture().awaitUninterruptibly(2 * SHUTDOWN_SECONDS_MAX, TimeUnit.SECONDS);
        }
    }
}
