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
 * An event loop that reports errors of its tasks and of itself. Netty only logs such an error and continues. Then the
 * server could lose a timer or a completion and still seem to work. Before it sleeps, the loop polls its sockets as long
 * as its {@link SpinPolicy} says.
 */
final class GuardedEventLoop extends SingleThreadIoEventLoop implements ServerEventLoop.DefectListener {
    private final SpinPolicy spin;
    private final Consumer<Throwable> onError;
    private final ChannelGroup channels = new DefaultChannelGroup(this);
    private boolean polling;
    private LongPredicate expectsTask = nowNanos -> false;

    /** One object is enough, because the loop runs each task before it takes the next one. */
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

    /** Lets the loop also poll while a condition holds for the present time. The loop itself calls this method. */
    void pollWhile(LongPredicate condition) {
        expectsTask = condition;
    }

    @Override
    protected int runIo() {
        long nowNanos = System.nanoTime();
        boolean expecting = expectsTask.test(nowNanos);
        polling = !hasTasks() && (expecting || spin.polls(nowNanos));
        if (polling && expecting) {
            // The thread that will bring the task may wait for this core.
            Thread.yield();
        }
        int handled = super.runIo();
        polling = false;
        if (handled > 0 || hasTasks()) {
            spin.foundWork();
        }
        return handled;
    }

    /** Pretends to have tasks during a poll, because no transport sleeps while tasks wait. */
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
     * Closes all channels, and only then begins to end. With io_uring, a close takes several turns of the loop. Netty
     * does not wait for them, so a socket could keep its port for the life of the process.
     */
    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        try {
            execute(() -> closeChannelsAnd(() -> super.shutdownGracefully(quietPeriod, timeout, unit)));
        } catch (RejectedExecutionException ended) {
            // The loop has ended already.
        }
        return terminationFuture();
    }

    private void closeChannelsAnd(Runnable end) {
        // This bypasses the handlers, because TLS would wait for its peer.
        channels.forEach(channel -> channel.unsafe().close(channel.newPromise()));
        if (channels.isEmpty()) {
            end.run();
        } else {
            schedule(() -> closeChannelsAnd(end), 1, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Ends the server after an {@link Error}, because an error never concerns only one connection. Ignores exceptions.
     */
    @Override
    public void onDefect(Throwable cause) {
        if (cause instanceof Error) {
            onError.accept(cause);
        }
    }
}
