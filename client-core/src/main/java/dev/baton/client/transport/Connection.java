package dev.baton.client.transport;

import dev.baton.client.session.HostPort;
import dev.baton.client.session.SessionInput;
import dev.baton.client.session.SessionOutbox;
import dev.baton.wire.io.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One connection attempt and the resulting connection. It uses a {@link Dialer} until a channel is open. Unless the
 * owner closes it first, it reports its failure or loss exactly once. All methods run on the owner's event loop.
 */
final class Connection {
    /**
     * The number of bytes by which a reply may exceed the frame limit, to allow for its header, data length and stat.
     * Without this allowance, a client could write data that it cannot read back.
     */
    private static final int REPLY_OVERHEAD_BYTES = 88;

    private final long attempt;
    private final Dialer.Setup setup;
    private final Owner owner;
    private final int maxFrameBytes;
    private final Dialer dialer;
    private @Nullable FrameReader frameReader;
    private @Nullable Channel channel;
    private boolean closed;
    private String failure = "connection closed by the server";

    /** Receives the connection's events. */
    interface Owner {
        /** Handles an input for the state machine. More inputs may follow before the event loop turn ends. */
        void input(SessionInput input);

        /** Called after the last input of an event loop turn, so that the owner can process the outputs together. */
        void turnEnded();
    }

    Connection(long attempt, int maxFrameBytes, Dialer.Setup setup, Owner owner) {
        this.attempt = attempt;
        this.setup = setup;
        this.owner = owner;
        this.maxFrameBytes = maxFrameBytes;
        dialer = new Dialer(setup, new DialResult());
    }

    /** Starts connecting to one of these hosts: see {@link Dialer#start}. */
    void open(List<HostPort> hosts, long tlsPatienceNanos) {
        if (setup.loop().inEventLoop()) {
            dialer.start(hosts, tlsPatienceNanos, Handler::new);
        } else {
            setup.loop().execute(() -> dialer.start(hosts, tlsPatienceNanos, Handler::new));
        }
    }

    /** Writes the outbox's frames to the channel, and clears them before other code can add more. */
    void write(SessionOutbox outbox) {
        WireWriter frames = outbox.frames();
        Channel target = channel;
        if (target == null || closed) {
            outbox.clearFrames();
            return;
        }
        ByteBuf buffer = target.alloc().ioBuffer(frames.size());
        buffer.writeBytes(frames.array(), 0, frames.size());
        outbox.clearFrames();
        target.writeAndFlush(buffer, target.voidPromise());
    }

    boolean isWritable() {
        return channel != null && channel.isWritable();
    }

    void setReading(boolean reading) {
        if (channel != null && !closed && channel.config().isAutoRead() != reading) {
            channel.config().setAutoRead(reading);
        }
    }

    /** Closes the connection without reporting anything more to the owner. */
    void close() {
        closed = true;
        dialer.stop();
        if (channel != null) {
            if (channel.remoteAddress() instanceof InetSocketAddress server) {
                setup.order().passOver(server.getAddress());
            }
            channel.close();
        }
    }

    private void ended(String why) {
        if (!closed) {
            closed = true;
            owner.input(new SessionInput.TransportDown(attempt, why));
            owner.turnEnded();
        }
    }

    private final class DialResult implements Dialer.Result {
        @Override
        public void tlsStarted() {
            owner.input(new SessionInput.TlsStarted(attempt));
            owner.turnEnded();
        }

        @Override
        public void connected(Channel winner, HostPort host, boolean otherAddresses) {
            if (closed) {
                winner.close();
                return;
            }
            channel = winner;
            frameReader = new FrameReader(attempt, maxFrameBytes + REPLY_OVERHEAD_BYTES, owner::input);
            owner.input(new SessionInput.TransportUp(attempt, host, otherAddresses));
            owner.turnEnded();
        }

        @Override
        public void failed(String why) {
            ended(why);
        }
    }

    /**
     * Handles the events of one channel. Several channels may be connecting in parallel, and only the events of the
     * first to succeed are reported.
     */
    private final class Handler extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf in = (ByteBuf) message;
            try {
                FrameReader reader = frameReader;
                if (isWinner(context) && reader != null) {
                    reader.read(in);
                }
            } finally {
                in.release();
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            owner.turnEnded();
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (isWinner(context)) {
                owner.input(new SessionInput.Writable(context.channel().isWritable()));
                owner.turnEnded();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (isWinner(context)) {
                ended(failure);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (isWinner(context)) {
                failure = Dialer.describe(cause);
            }
            context.close();
        }

        private boolean isWinner(ChannelHandlerContext context) {
            return !closed && context.channel() == channel;
        }
    }
}
