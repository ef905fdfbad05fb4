package dev.baton.server.net.peer;

import dev.baton.server.net.FrameBuffer;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.zab.wire.StreamPacket;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to another member, on either port. It buffers data in both directions and verifies the peer's
 * identity, while its {@link PeerPort} interprets the bytes. An accepted connection is anonymous until its first
 * message contains a member's server ID.
 *
 * <p>A connection with a {@link ResumableStream} can move to another socket. It remains the previous socket's handler
 * until that socket is closed, but ignores its events.
 */
@ChannelHandler.Sharable
final class PeerConnection extends ChannelInboundHandlerAdapter {
    /** The peer ID of a connection whose peer has not identified itself yet. */
    static final long ANONYMOUS = -1;

    /**
     * The size at which a port flushes {@link #out()}. The buffer may retain an array of up to twice this size, which
     * is affordable because there are few peers.
     */
    static final int BURST_BYTES = 1 << 17;

    /**
     * The limit for sent but unacknowledged bytes. It exceeds the socket buffers of both members, so a peer that
     * reaches it is reading without acknowledging, and is faulty.
     */
    private static final long UNACKNOWLEDGED_BYTES_MAX = 128L << 20;

    private static final Logger LOG = LoggerFactory.getLogger(PeerConnection.class);

    /** The name of the socket that accepted this connection, or the port's name for an outgoing one. */
    final String socketName;

    /** When this member accepted or opened the connection, by the clock of the event loop. */
    final long openedNanos;

    private final PeerPort port;
    private final PeerNetwork network;
    private final PeerLoginCheck login;
    private final FrameBuffer frames = new FrameBuffer();
    private final WireReader reader = new WireReader(new byte[0]);
    private final WireWriter out = new WireWriter();
    private SocketChannel channel;
    private long peer;
    private @Nullable Future<?> handshakeTimer;
    private long writtenBytes;
    private boolean progressWatched;
    private boolean closed;

    /**
     * The two reasons to pause reading: the state machine has buffered too many log entries, or the disk cannot keep up
     * with an incoming snapshot.
     */
    private boolean paused;

    private boolean waitsForDisk;

    /** The number of times that the peer has reported that it is busy synchronizing. Each report counts as progress. */
    private long progressReports;

    /** The resumable stream, or null until this member has started sending frames. */
    private @Nullable ResumableStream stream;

    private boolean receivesFrames;

    /**
     * The connection that is to process the rest of the received bytes, after a {@link StreamPacket} has switched the
     * input to resumable frames.
     */
    private @Nullable PeerConnection restReceiver;

    /**
     * The previous socket, while this connection is switching to a new one. It stays open until the peer's first bytes
     * arrive on the new socket.
     */
    private @Nullable SocketChannel previousChannel;

    /** @param peer the member that this member has connected to, or {@link #ANONYMOUS} for an accepted connection */
    PeerConnection(PeerPort port, SocketChannel channel, long peer, String socketName) {
        this.socketName = socketName;
        this.port = port;
        this.network = port.network;
        this.channel = channel;
        this.peer = peer;
        this.openedNanos = network.nanoTime();
        this.login = new PeerLoginCheck(channel, network, this::sendRaw, () -> process(Unpooled.EMPTY_BUFFER));
    }

    SocketChannel channel() {
        return channel;
    }

    /** Returns the socket's local address, or null if the socket is closed. */
    @Nullable
    InetAddress localAddress() {
        return addressOf(channel.localAddress());
    }

    /** Returns the socket's remote address, or null if the socket is closed. */
    @Nullable
    InetAddress peerAddress() {
        return addressOf(channel.remoteAddress());
    }

    private static @Nullable InetAddress addressOf(@Nullable InetSocketAddress end) {
        return end == null ? null : end.getAddress();
    }

    long peer() {
        return peer;
    }

    // Identity of the peer

    boolean isAnonymous() {
        return peer == ANONYMOUS;
    }

    /** Runs a task after a timeout unless the peer has identified itself or disconnected. Replaces any earlier task. */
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
     * Processes the peer's login, and refuses the connection if it fails. Returns whether the peer has logged in or
     * needs no login.
     *
     * @param who the peer's name for the log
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
     * Checks the server ID in the first message, and refuses the connection if it cannot belong to that member.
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
                    "the certificate does not match the host of member " + serverId
                            + ", see ssl.quorum.hostnameVerification");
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
            if (ctx.channel() == channel) {
                process(read);
            }
        } finally {
            read.release();
        }
    }

    /** Unwraps the received bytes from their frames, if they are framed, and passes them on. */
    private void process(ByteBuf read) {
        ResumableStream framed = receivesFrames ? stream : null;
        if (framed == null) {
            deliver(read);
            return;
        }
        try {
            while (read.isReadable() && !closed) {
                finishMove();
                ByteBuf bytes = framed.receive(read);
                if (bytes.isReadable()) {
                    deliver(bytes);
                }
            }
        } catch (MalformedRecordException e) {
            refuse(PeerRefusalReason.BAD_PACKET, String.valueOf(e.getMessage()));
        }
        if (framed.mustAcknowledge() && !closed) {
            write(framed.acknowledge());
        }
    }

    /** Passes the received bytes to the port, along with any that were buffered earlier. */
    private void deliver(ByteBuf read) {
        if (closed) {
            return;
        }
        frames.accept(read, network.sharedArray);
        try {
            boolean more = true;
            while (more && !closed && restReceiver == null && channel.isOpen()) {
                more = port.read(this, frames);
            }
        } catch (MalformedRecordException e) {
            refuse(
                    isAnonymous() ? PeerRefusalReason.BAD_HELLO : PeerRefusalReason.BAD_PACKET,
                    String.valueOf(e.getMessage()));
        }
        PeerConnection receiver = restReceiver;
        if (receiver == null) {
            frames.keepRest();
            return;
        }
        restReceiver = null;
        ByteBuf rest = Unpooled.copiedBuffer(frames.array(), frames.position(), frames.readable());
        frames.clear();
        receiver.process(rest);
    }

    void setPaused(boolean pause) {
        paused = pause;
        updateReading();
    }

    void setWaitsForDisk(boolean waits) {
        waitsForDisk = waits;
        updateReading();
    }

    private void updateReading() {
        channel.config().setAutoRead(!paused && !waitsForDisk);
    }

    /** Records that the peer is not reading because it is busy loading what it has received. */
    void onProgressReport() {
        progressReports++;
    }

    /** Consumes the next received bytes. The returned reader is valid until the next call. */
    WireReader take(int length) {
        reader.reset(frames.array(), frames.position(), length);
        frames.skip(length);
        return reader;
    }

    // Sending

    /** Returns the output buffer for messages, which are sent on {@link #flush()}. */
    WireWriter out() {
        return out;
    }

    void flush() {
        if (out.isEmpty()) {
            return;
        }
        ByteBuf bytes = stream == null
                ? channel.alloc().directBuffer(out.size()).writeBytes(out.array(), 0, out.size())
                : stream.send(out.toByteArray());
        out.clear(2 * BURST_BYTES);
        write(bytes);
    }

    /** Sends the buffered messages, followed by these bytes. The caller must not modify the array afterwards. */
    void sendRaw(byte[] bytes) {
        flush();
        write(stream == null ? Unpooled.wrappedBuffer(bytes) : stream.send(bytes));
    }

    private void write(ByteBuf bytes) {
        writtenBytes += bytes.readableBytes();
        channel.writeAndFlush(bytes, channel.voidPromise());
    }

    /** Returns whether the connection can accept more output now, that is, the peer is keeping up. */
    boolean isWritable() {
        return channel.isWritable();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel() == channel) {
            port.onWritabilityChanged(this);
        }
    }

    /**
     * Closes an unwritable connection if the peer reads nothing for the given time, since the queued bytes use memory.
     */
    void refuseIfStalledFor(long millis) {
        if (progressWatched || isWritable()) {
            return;
        }
        progressWatched = true;
        long before = sentBytes() + progressReports;
        network.schedule(millis, () -> {
            progressWatched = false;
            if (!channel.isActive() || isWritable()) {
                return;
            }
            if (sentBytes() + progressReports <= before) {
                refuse(PeerRefusalReason.STALLED, "the peer has stopped reading");
            } else {
                refuseIfStalledFor(millis);
            }
        });
    }

    /** Returns a counter that increases whenever the socket accepts bytes, for detecting a stalled peer. */
    private long sentBytes() {
        return writtenBytes - waitingBytes();
    }

    private long waitingBytes() {
        ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
        return waiting == null ? 0 : waiting.totalPendingWriteBytes();
    }

    // Moving to another socket

    /**
     * Switches the output to a resumable stream: sends a {@link StreamPacket}, and wraps all later bytes in frames.
     *
     * @param onSilence runs whenever nothing has been received for several heartbeats
     */
    void sendFrames(long streamId, Runnable onSilence) {
        new StreamPacket(streamId, network.settings().self()).writeTo(out);
        flush();
        ResumableStream started = new ResumableStream(streamId);
        stream = started;
        heartbeat(started, onSilence);
    }

    private void heartbeat(ResumableStream framed, Runnable onSilence) {
        network.schedule(network.settings().heartbeatMillis(), () -> {
            if (!isOpen()) {
                return;
            }
            if (framed.unacknowledgedBytes() - waitingBytes() > UNACKNOWLEDGED_BYTES_MAX) {
                refuse(PeerRefusalReason.STALLED, "the peer has stopped acknowledging data");
                return;
            }
            if (isWritable()) {
                write(framed.acknowledge());
            }
            // Don't treat the peer as silent while switching sockets, or while this member has paused reading to wait
            // for its disk.
            if (channel.config().isAutoRead() && previousChannel == null && framed.countSilence()) {
                onSilence.run();
            }
            heartbeat(framed, onSilence);
        });
    }

    boolean sendsFrames() {
        return stream != null;
    }

    /**
     * Switches the input to a resumable stream: all bytes after the peer's packet are read as frames.
     *
     * @throws MalformedRecordException if the packet names another stream, or if the input has already been switched
     */
    void receiveFrames(StreamPacket packet) {
        if (stream == null || stream.id != packet.streamId() || receivesFrames) {
            throw new MalformedRecordException("unexpected " + packet);
        }
        receivesFrames = true;
        restReceiver = this;
    }

    /**
     * Switches to a socket that this member has newly opened. The old socket stays open until the peer answers, because
     * the peer would otherwise conclude that this connection is closed.
     */
    void moveToDialed(PeerConnection replacement) {
        if (stream == null || !isOpen()) {
            replacement.close();
            return;
        }
        new StreamPacket(stream.id, network.settings().self()).writeTo(replacement.out);
        replacement.flush();
        moveTo(replacement, stream);
    }

    /**
     * Switches to the socket of an accepted connection if its first packet names this stream; returns whether it did.
     */
    boolean moveToAccepted(PeerConnection replacement, StreamPacket packet) {
        if (stream == null || stream.id != packet.streamId() || !receivesFrames || !isOpen()) {
            return false;
        }
        replacement.restReceiver = this;
        moveTo(replacement, stream);
        return true;
    }

    private void moveTo(PeerConnection replacement, ResumableStream framed) {
        port.removeSilently(replacement);
        closePreviousChannel();
        previousChannel = channel;
        channel = replacement.channel;
        channel.pipeline().replace(replacement, null, this);
        framed.resume().forEach(this::write);
        updateReading();
        port.onWritabilityChanged(this);
    }

    private void finishMove() {
        SocketChannel previous = previousChannel;
        if (previous == null) {
            return;
        }
        InetAddress before = addressOf(previous.localAddress());
        LOG.warn("connection moved peer={} from={} to={}", peer, previous.remoteAddress(), channel.remoteAddress());
        closePreviousChannel();
        if (before != null && !before.equals(localAddress())) {
            network.networkFailed(before);
        }
    }

    private void closePreviousChannel() {
        if (previousChannel != null) {
            previousChannel.close();
            previousChannel = null;
        }
    }

    // Closing

    private boolean isOpen() {
        return !closed && channel.isActive();
    }

    /** Closes the connection, and counts and logs the reason. */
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
        if (ctx.channel() == channel) {
            stopHandshakeTimer();
            closePreviousChannel();
            port.remove(this);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (ctx.channel() != channel) {
            ctx.close();
            return;
        }
        SSLException tlsFailure = PeerTls.failureIn(cause);
        if (tlsFailure != null) {
            port.onTlsFailure(this, PeerTls.textOf(tlsFailure));
        }
        if (tlsFailure != null || cause instanceof IOException) {
            LOG.debug("{} connection broken peer={} cause={}", port.name, peer, cause.toString());
        } else {
            ServerEventLoop.report(ctx, cause);
            LOG.error("closing the {} connection after an internal error peer={}", port.name, peer, cause);
        }
        close();
    }
}
