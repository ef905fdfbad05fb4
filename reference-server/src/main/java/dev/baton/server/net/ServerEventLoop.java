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
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * An event loop with its thread. The main one runs the state machine and serves the sockets of clients and members;
 * another one serves HTTP for operators.
 */
public final class ServerEventLoop implements AutoCloseable {
    private static final long SHUTDOWN_SECONDS_MAX = 10;
    private static final long ANSWER_SECONDS_MAX = 30;

    /**
     * How long to spin before sleeping: slightly longer than a client on the same machine takes between a reply and its
     * next request.
     */
    private static final long SPIN_NANOS = 50_000;

    private final Consumer<Throwable> onError;
    private final EventLoopGroup group;
    private final EventLoop loop;
    private final ChannelFactory<? extends ServerChannel> serverChannels;
    private final ChannelFactory<? extends SocketChannel> socketChannels;
    private final ClosedPorts closedPorts;
    private final DescriptorBudget descriptors = new DescriptorBudget();

    /**
     * Creates an event loop from its parts. A simulation passes a loop that it runs itself, and its own channels.
     *
     * @param onError receives errors from worker threads, after which the server must stop
     * @param group a group with one event loop
     * @param serverChannels creates listening sockets
     * @param socketChannels creates outgoing connections
     */
    public ServerEventLoop(
            Consumer<Throwable> onError,
            EventLoopGroup group,
            ChannelFactory<? extends ServerChannel> serverChannels,
            ChannelFactory<? extends SocketChannel> socketChannels) {
        this(onError, group, serverChannels, socketChannels, new ClosedPorts());
    }

    private ServerEventLoop(
            Consumer<Throwable> onError,
            EventLoopGroup group,
            ChannelFactory<? extends ServerChannel> serverChannels,
            ChannelFactory<? extends SocketChannel> socketChannels,
            ClosedPorts closedPorts) {
        this.onError = onError;
        this.closedPorts = closedPorts;
        this.group = group;
        this.loop = group.next();
        this.serverChannels = serverChannels;
        this.socketChannels = socketChannels;
    }

    /**
     * Creates the main event loop.
     *
     * @param onError receives, on the event loop, exceptions from tasks and errors from handlers, after which the
     *     server must stop
     * @param hooks receive each channel that the event loop creates
     */
    public static ServerEventLoop create(Consumer<Throwable> onError, FaultHooks hooks) {
        // Don't spin on a single core, because a local client needs that core to send its next request.
        long spinNanos = Runtime.getRuntime().availableProcessors() > 1 ? SPIN_NANOS : 0;
        return create("baton-node", spinNanos, onError, hooks);
    }

    /** Creates an event loop for infrequent work, which sleeps as soon as it is idle instead of spinning. */
    public static ServerEventLoop createIdle(String threadName, Consumer<Throwable> onError) {
        return create(threadName, 0, onError, FaultHooks.NONE);
    }

    private static ServerEventLoop create(
            String threadName, long spinNanos, Consumer<Throwable> onError, FaultHooks hooks) {
        requireNetty42();
        Transport transport = Transport.best();
        EventLoopGroup group =
                new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory(threadName, true), transport.handlers()) {
                    @Override
                    protected IoEventLoop newChild(Executor executor, IoHandlerFactory factory, Object... arguments) {
                        return new GuardedEventLoop(this, executor, factory, new SpinPolicy(spinNanos), onError);
                    }
                };
        ClosedPorts closedPorts = new ClosedPorts();
        return new ServerEventLoop(
                onError,
                group,
                hooked(() -> closedPorts.track(transport.newServerChannel()), hooks),
                hooked(transport::newSocketChannel, hooks),
                closedPorts);
    }

    /** Must precede any use of {@link Transport}, because verifying that class can already load Netty's. */
    private static void requireNetty42() {
        try {
            Class.forName("io.netty.channel.IoHandler");
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(
                    "the server needs Netty 4.2, but the class path has an older version. Upgrade Netty, or replace"
                            + " the dependency baton-server with baton-testing, which has the server and its own Netty.",
                    e);
        }
    }

    private static <C extends Channel> ChannelFactory<C> hooked(ChannelFactory<C> factory, FaultHooks hooks) {
        return () -> {
            C channel = factory.newChannel();
            hooks.onChannel(channel);
            return channel;
        };
    }

    /** Preloads the classes that {@link #create} needs. This can be done early, on another thread. */
    public static void preload() {
        Transport.best();
        ByteBufAllocator.DEFAULT.ioBuffer().release();
    }

    /** An event loop that is notified of internal errors in its handlers. */
    public interface InternalErrorListener {
        /** Receives an exception or error that a handler did not expect. The handler closes its connection. */
        void onInternalError(Throwable cause);
    }

    /** Reports an unexpected exception or error in a handler to that handler's event loop. */
    public static void report(ChannelHandlerContext ctx, Throwable cause) {
        if (ctx.channel().eventLoop() instanceof InternalErrorListener listener) {
            listener.onInternalError(cause);
        }
    }

    /**
     * Keeps the thread awake while another thread is about to give it a task, unless there is only one core. Must be
     * called on the event loop.
     *
     * @param expectsTask tests whether a task is expected, given the current monotonic time
     */
    public void pollWhile(LongPredicate expectsTask) {
        if (loop instanceof GuardedEventLoop guarded && Runtime.getRuntime().availableProcessors() > 1) {
            guarded.pollWhile(expectsTask);
        }
    }

    /** Returns the current time of the monotonic clock that the event loop's timers use. */
    public long nanoTime() {
        return loop.ticker().nanoTime();
    }

    /** Returns the event loop as a plain executor, for tasks that involve no sockets. */
    public ScheduledExecutorService executor() {
        return loop;
    }

    /**
     * Returns a thread factory for blocking work. An uncaught error in such a thread terminates the server. A thread
     * may finish its work after the event loop has shut down; the resulting rejection is not an error.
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

    /** Returns the file descriptor budget that the ports on this event loop share. Confined to the event loop. */
    public DescriptorBudget descriptors() {
        return descriptors;
    }

    /** Returns the event loop as a group, for use with Netty's bootstraps. */
    public EventLoopGroup group() {
        return group;
    }

    /** Returns the channel factory for listening sockets. */
    public ChannelFactory<? extends ServerChannel> serverChannels() {
        return serverChannels;
    }

    /** Returns the channel factory for outgoing connections. */
    public ChannelFactory<? extends SocketChannel> socketChannels() {
        return socketChannels;
    }

    /**
     * Runs a task on the event loop and returns its result.
     *
     * @throws IllegalStateException as {@link #resultOf} does
     */
    public <T> T await(Callable<T> work) {
        return resultOf(submit(work));
    }

    /** Queues a task whose result another thread will wait for. The future fails if the event loop has stopped. */
    public <T> Future<T> submit(Callable<T> work) {
        if (loop.inEventLoop()) {
            return CompletableFuture.failedFuture(new IllegalStateException(
                    "this method waits for the event loop, so the event loop must not call it"));
        }
        try {
            return loop.submit(work);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Waits for a {@linkplain #submit submitted} task.
     *
     * @throws IllegalStateException if the task fails or takes more than 30 s, or if this thread is interrupted
     */
    public static <T> T resultOf(Future<T> work) {
        try {
            return work.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("the server's event loop is not responding", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the server's event loop", e);
        }
    }

    /**
     * Closes all sockets and stops the thread after the queued tasks. Unless called on the event loop, waits for that and
     * for the release of the ports.
     */
    @Override
    public void close() {
        group.shutdownGracefully(0, SHUTDOWN_SECONDS_MAX, TimeUnit.SECONDS);
        if (!loop.inEventLoop()) {
            group.terminationFuture().awaitUninterruptibly(2 * SHUTDOWN_SECONDS_MAX, TimeUnit.SECONDS);
            closedPorts.awaitRelease();
        }
    }
}
