package dev.baton.server.net;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.Future;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * An event loop that reports errors in its tasks and in itself. Netty only logs such errors and continues, so the
 * server could lose a timer or a completion and still appear to work. Before it sleeps, the loop polls its sockets for
 * as long as its {@link SpinPolicy} allows.
 */
final class GuardedEventLoop extends SingleThreadIoEventLoop implements ServerEventLoop.InternalErrorListener {
    private final SpinPolicy spin;
    private final Consumer<Throwable> onError;
    private final ChannelGroup channels = new DefaultChannelGroup(this);
    private boolean polling;
    private LongPredicate expectsTask = nowNanos -> false;

    /**
     * A wrapper that reports the errors of the current task. One instance is enough, because the loop runs one task at
     * a time.
     */
    private final GuardedTask guarded = new GuardedTask();

    GuardedEventLoop(
            IoEventLoopGroup parent,
            Executor executor,
            IoHandlerFactory handlers,
            SpinPolicy spin,
            Consumer<Throwable> onError) {
        super(parent, executor, handlers);
        this.spin = spin;
        this.onError = onError;
    }

    private final class GuardedTask implements Runnable {
        private @Nullable Runnable task;

        @Override
        public void run() {
            Runnable taken = task;
            task = null;
            try {
                if (taken != null) {
                    taken.run();
                }
            } catch (RuntimeException | Error e) {
                onError.accept(e);
            }
        }
    }

    @Override
    protected @Nullable Runnable pollTask() {
        Runnable next = super.pollTask();
        if (next == null) {
            return null;
        }
        guarded.task = next;
        return guarded;
    }

    /**
     * Sets an additional condition under which the loop busy-polls instead of sleeping. The condition receives the
     * current time. Must be called on the loop.
     */
    void pollWhile(LongPredicate condition) {
        expectsTask = condition;
    }

    @Override
    protected int runIo() {
        long nowNanos = System.nanoTime();
        boolean expecting = expectsTask.test(nowNanos);
        polling = !hasTasks() && (expecting || spin.polls(nowNanos));
        if (polling && expecting) {
            // Yield while polling, because the thread that will submit the expected task may be waiting for this core.
            Thread.yield();
        }
        int handled = super.runIo();
        polling = false;
        if (handled > 0 || hasTasks()) {
            spin.foundWork();
        }
        return handled;
    }

    /**
     * Reports pending tasks while the loop is busy-polling, even if there are none. This keeps Netty's transport from
     * blocking on its sockets.
     */
    @Override
    protected boolean hasTasks() {
        return polling || super.hasTasks();
    }

    @Override
    protected void run() {
        try {
            super.run();
        } catch (RuntimeException | Error e) {
            onError.accept(e);
            throw e;
        }
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        ChannelFuture registered = super.register(promise);
        channels.add(promise.channel());
        return registered;
    }

    /**
     * Closes all channels before the shutdown begins. Netty's own shutdown can leave a socket open, which would then
     * keep its port for the life of the process.
     */
    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        try {
            execute(() -> closeChannelsAnd(() -> super.shutdownGracefully(quietPeriod, timeout, unit)));
        } catch (RejectedExecutionException ended) {
            // The loop has already terminated, so there is nothing left to close.
        }
        return terminationFuture();
    }

    private void closeChannelsAnd(Runnable end) {
        // Bypass the handlers, because the TLS handler would wait for its peer.
        channels.forEach(channel -> channel.unsafe().close(channel.newPromise()));
        if (channels.isEmpty()) {
            end.run();
        } else {
            schedule(() -> closeChannelsAnd(end), 1, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Terminates the server if the cause is an {@link Error}, since an error never affects just one connection. An
     * ordinary exception is ignored here.
     */
    @Override
    public void onInternalError(Throwable cause) {
        if (cause instanceof Error) {
            onError.accept(cause);
        }
    }
}
