package dev.baton.testing;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Delays or discards the bytes of one connection between members, in both directions. The handler is installed on the
 * side that opened the connection and applies the faults of both members. Neither member sees an error.
 */
final class FaultyLink extends ChannelDuplexHandler {
    private final Channel channel;
    private final Flow outgoing;
    private final Flow incoming;

    FaultyLink(Channel channel, ServerFaults caller, ServerFaults called) {
        this.channel = channel;
        this.outgoing = new Flow(caller, called);
        this.incoming = new Flow(called, caller);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (outgoing.loses()) {
            ReferenceCountUtil.release(message);
            promise.trySuccess();
        } else if (outgoing.isFast()) {
            ctx.write(message, promise);
        } else {
            outgoing.delay(() -> ctx.writeAndFlush(message, promise));
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (incoming.loses()) {
            ReferenceCountUtil.release(message);
        } else if (incoming.isFast()) {
            ctx.fireChannelRead(message);
        } else {
            incoming.delay(() -> deliver(ctx, message));
        }
    }

    private static void deliver(ChannelHandlerContext ctx, Object message) {
        if (ctx.isRemoved()) {
            ReferenceCountUtil.release(message);
        } else {
            ctx.fireChannelRead(message);
            ctx.fireChannelReadComplete();
        }
    }

    /**
     * Closes the connection if it has lost bytes and the partition has healed, so that the members open a new one. May
     * be called from any thread.
     */
    void closeIfHealed() {
        if (outgoing.isHealed() || incoming.isHealed()) {
            channel.close();
        }
    }

    /** One direction of the connection. */
    private final class Flow {
        private final ServerFaults from;
        private final ServerFaults to;
        private final Deque<Runnable> delayed = new ArrayDeque<>();
        private volatile boolean hasLost;

        Flow(ServerFaults from, ServerFaults to) {
            this.from = from;
            this.to = to;
        }

        /**
         * Returns whether to discard the next bytes. After the first loss, everything is discarded, because a TCP
         * stream cannot have gaps.
         */
        boolean loses() {
            if (!hasLost && !from.reaches(to)) {
                hasLost = true;
                // Another thread may have healed the partition before hasLost was set, and so left this connection
                // open. Check again.
                closeIfHealed();
            }
            return hasLost;
        }

        boolean isHealed() {
            return hasLost && from.reaches(to);
        }

        boolean isFast() {
            return delayNanos() == 0 && delayed.isEmpty();
        }

        private long delayNanos() {
            return from.delayNanos() + to.delayNanos();
        }

        /** Runs an action after the delay, and after all earlier actions. */
        void delay(Runnable action) {
            delayed.add(action);
            channel.eventLoop().schedule(() -> delayed.remove().run(), delayNanos(), TimeUnit.NANOSECONDS);
        }
    }
}
