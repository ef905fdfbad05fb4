package dev.baton.server.net.peer;

import dev.baton.server.net.FrameBuffer;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to another member, on either port. It buffers the bytes of both directions and checks who the peer is.
 * Its {@link PeerPort} knows what the bytes mean. An accepted connection is anonymous until its first message contains
 * the number of a member.
 */
final class PeerConnection extends ChannelInboundHandlerAdapter {
    /** The peer of an anonymous connection. */
    static final long ANONYMOUS = -1;

    /**
     * A port flushes {@link #out()} when it has this many bytes. The buffer keeps an array of up to twice this length,
     * because there are few peers.
     */
    static final int BURST_BYTES = 1 << 17;

    private static final Logger LOG = LoggerFactory.getLogger(PeerConnection.class);

    /** The name of the socket that has accepted this connection, or else of the port. */
    final String socketName;

    private final PeerPort port;
    private final PeerNetwork network;
    private final SocketChannel channel;
    private final PeerLoginCheck login;
    private final FrameBuffer frames = new FrameBuffer();
    private final WireReader reader = new WireReader(new byte[0]);
    private final WireWriter out = new WireWriter();
    private long peer;
    private @Nullable Future<?> handshakeTimer;
    private long writtenBytes;
    private boolean progressWatched;
    private boolean closed;

    /** @param peer the member that this member has called, or {@link #ANONYMOUS} for an accepted connection */
    PeerConnection(PeerPort port, SocketChannel channel, long peer, String socketName) {
        this.socketName = socketName;
        this.port = port;
        this.network = port.network;
        this.channel = channel;
        this.peer = peer;
        this.login = new PeerLoginCheck(channel, network, this::sendRaw, () -> process(Unpooled.EMPTY_BUFFER));
    }

    SocketChannel channel() {
        return channel;
    }

    long peer() {
        return peer;
    }

    // Identity of the peer

    boolean isAnonymous() {
        return peer == ANONYMOUS;
    }

    /** Runs a task after a time, unless the peer is known or gone by then. The task replaces an earlier one. */
    void onHandshakeTimeout(long millis, Runnable task) {
        stopHandshakeTimer();
        handshakeTimer = channel.eventLoop().schedule(task, millis, TimeUnit.MILLISECONDS);
    }

    private void stopHandshakeTimer() {
        if (handshakeTimer != null) {
            handshakeTimer.cancel(false);
            handshakeTimer = null;
        }
    }

    /**
     * Reads the login, and refuses a wrong one. Returns whether the peer has logged in or needs no login.
     *
     * @param who names the peer in the log
     */
    boolean takeLogin(String who) {
        PeerLoginCheck.Result result = login.take(frames);
        if (result == PeerLoginCheck.Result.REFUSED) {
            refuse(PeerRefusalReason.LOGIN_FAILED, who + ": " + login.refusal());
        }
        return result == PeerLoginCheck.Result.PASSED;
    }

    /** Returns whether the peer has sent the first packet of a login. */
    boolean hasBegunLogin() {
        return login.hasBegun();
    }

    /**
     * Checks the number in the first message, and refuses the connection if it cannot belong to that member.
     *
     * @param admitted whether this member may use the port
     * @return whether the connection stays open
     */
    boolean checkPeer(long serverId, boolean admitted) {
        stopHandshakeTimer();
        if (!admitted) {
            refuse(PeerRefusalReason.UNLISTED, "member " + serverId);
            return false;
        }
        if (!PeerTls.mayBelongTo(serverId, channel, network.settings())) {
            refuse(
                    PeerRefusalReason.WRONG_CERTIFICATE,
                    "not for the host of member " + serverId + ", see ssl.quorum.hostnameVerification");
            return false;
        }
        return true;
    }

    /** Assigns the connection to a member that has passed {@link #checkPeer}. */
    void assignTo(long serverId) {
        peer = serverId;
    }

    // Receiving

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf read = (ByteBuf) message;
        try {
            process(read);
        } finally {
            read.release();
        }
    }

    /** Passes the received bytes to the port, together with those that have waited. */
    private void process(ByteBuf read) {
        if (closed) {
            return;
        }
        frames.accept(read, network.sharedArray);
        try {
            boolean more = true;
            while (more && !closed && channel.isOpen()) {
                more = port.read(this, frames);
            }
        } catch (MalformedRecordException e) {
            refuse(
                    isAnonymous() ? PeerRefusalReason.BAD_HELLO : PeerRefusalReason.BAD_PACKET,
                    String.valueOf(e.getMessage()));
        }
        frames.keepRest();
    }

    /** Takes the next received bytes. The result is valid until the next call. */
    WireReader take(int length) {
        reader.reset(frames.array(), frames.position(), length);
        frames.skip(length);
        return reader;
    }

    // Sending

    /** Returns the buffer for messages. They wait there until {@link #flush()}. */
    WireWriter out() {
        return out;
    }

    void flush() {
        if (!out.isEmpty()) {
            ByteBuf bytes = channel.alloc().directBuffer(out.size());
            bytes.writeBytes(out.array(), 0, out.size());
            out.clear(2 * BURST_BYTES);
            write(bytes);
        }
    }

    /** Sends the waiting messages and then these bytes. The caller must not change the array afterwards. */
    void sendRaw(byte[] bytes) {
        flush();
        write(Unpooled.wrappedBuffer(bytes));
    }

    private void write(ByteBuf bytes) {
        writtenBytes += bytes.readableBytes();
        channel.writeAndFlush(bytes, channel.voidPromise());
    }

    /** Returns whether the peer reads fast enough to get more bytes now. */
    boolean isWritable() {
        return channel.isWritable();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        port.onWritabilityChanged(this);
    }

    /**
     * Closes a connection that is not writable if the peer reads nothing for a time, because the waiting bytes use
     * memory.
     */
    void refuseIfStalledFor(long millis) {
        if (progressWatched || isWritable()) {
            return;
        }
        progressWatched = true;
        long before = sentBytes();
        network.schedule(millis, () -> {
            progressWatched = false;
            if (!channel.isActive() || isWritable()) {
                return;
            }
            if (sentBytes() <= before) {
                refuse(PeerRefusalReason.STALLED, "takes nothing");
            } else {
                refuseIfStalledFor(millis);
            }
        });
    }

    /** Returns a number that grows whenever the socket takes bytes. */
    private long sentBytes() {
        ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
        return writtenBytes - (waiting == null ? 0 : waiting.totalPendingWriteBytes());
    }

    // The end

    /** Counts and logs why the connection ends, and closes it. */
    void refuse(PeerRefusalReason reason, String detail) {
        network.refused(reason, isAnonymous() ? channel.remoteAddress() : peer, detail);
        frames.clear();
        close();
    }

    /** Closes the connection. The port reads nothing more from it, and gets {@link PeerPort#onClosed} later. */
    void close() {
        closed = true;
        channel.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        stopHandshakeTimer();
        port.remove(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        SSLException tlsFailure = PeerTls.failureIn(cause);
        if (tlsFailure != null) {
            port.onTlsFailure(this, PeerTls.textOf(tlsFailure));
        }
        if (tlsFailure != null || cause instanceof IOException) {
            LOG.debug("{} connection broken peer={} cause={}", port.name, peer, cause.toString());
        } else {
            ServerEventLoop.report(ctx, cause);
            LOG.error("{} connection ends by a defect peer={}", port.name, peer, cause);
        }
        close();
    }
}
