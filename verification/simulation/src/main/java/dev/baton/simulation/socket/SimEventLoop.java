package dev.baton.simulation.socket;

import dev.baton.server.net.ServerEventLoop;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Ticker;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * An event loop without a thread, which runs its tasks when the simulation calls {@link #runTasks()}. Whichever thread
 * is running the simulation counts as the event loop thread.
 */
public final class SimEventLoop extends AbstractScheduledEventExecutor
        implements EventLoop, ServerEventLoop.InternalErrorListener {
    /** The value of {@link #nextDeadlineNanos()} when no task is scheduled. */
    public static final long NEVER = Long.MAX_VALUE;

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Ticker ticker;
    private final Consumer<Throwable> onInternalError;
    private boolean ended;

    /**
     * @param clock returns the time of the process in nanoseconds
     * @param onInternalError receives exceptions that a handler did not expect
     */
    public SimEventLoop(LongSupplier clock, Consumer<Throwable> onInternalError) {
        this.onInternalError = onInternalError;
        this.ticker = new Ticker() {
            @Override
            public long initialNanoTime() {
                return 0;
            }

            @Override
            public long nanoTime() {
                return clock.getAsLong();
            }

            @Override
            public void sleep(long delay, TimeUnit unit) {
                throw new UnsupportedOperationException("the simulated event loop never sleeps");
            }
        };
    }

    /** Runs all tasks that are due, including any that they add. */
    public void runTasks() {
        while (!ended) {
            long now = ticker.nanoTime();
            for (Runnable due = pollScheduledTask(now); due != null; due = pollScheduledTask(now)) {
                tasks.add(due);
            }
            Runnable next = tasks.poll();
            if (next == null) {
                return;
            }
            next.run();
        }
    }

    /** Returns the time of the next scheduled task, or {@link #NEVER}. */
    public long nextDeadlineNanos() {
        long next = nextScheduledTaskDeadlineNanos();
        return next < 0 ? NEVER : next;
    }

    /** Drops all tasks, since the process has died. */
    public void end() {
        ended = true;
        tasks.clear();
    }

    boolean isEnded() {
        return ended;
    }

    @Override
    public Ticker ticker() {
        return ticker;
    }

    @Override
    public void execute(Runnable task) {
        if (!ended) {
            tasks.add(task);
        }
    }

    @Override
    public void onInternalError(Throwable cause) {
        onInternalError.accept(cause);
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return true;
    }

    @Override
    public EventLoop next() {
        return this;
    }

    @Override
    public EventLoopGroup parent() {
        return this;
    }

    @Override
    public ChannelFuture register(Channel channel) {
        return register(new DefaultChannelPromise(channel, this));
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        promise.channel().unsafe().register(this, promise);
        return promise;
    }

    @Override
    @SuppressWarnings("deprecation")
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        channel.unsafe().register(this, promise);
        return promise;
    }

    // ---- The simulation never shuts an event loop down; a dead process simply abandons it. ----

    @Override
    public boolean isShuttingDown() {
        return false;
    }

    @Override
    public boolean isShutdown() {
        return false;
    }

    @Override
    public boolean isTerminated() {
        return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return false;
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        throw new UnsupportedOperationException();
    }

    @Override
    @SuppressWarnings("deprecation")
    public void shutdown() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Future<?> terminationFuture() {
        throw new UnsupportedOperationException();
    }
}
