package dev.baton.server.net.peer;

import dev.baton.server.net.FrameBuffer;
import dev.baton.server.net.HandshakeProgress;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.net.tls.TlsDetector;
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
 */
final class PeerConnection extends ChannelInboundHandlerAdapter {
    /** The peer ID of a connection whose peer has not identified itself yet. */
    static final long ANONYMOUS = -1;

    /**
     * The size at which a port flushes {@link #out()}. The buffer may retain an array of up to twice this size, which
     * is affordable because there are few peers.
     */
    static final int BURST_BYTES = 1 << 17;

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
    private final SocketChannel channel;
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

    /** Returns the socket's remote address, or null if the socket is closed. */
    @Nullable
    InetAddress peerAddress() {
        InetSocketAddress remote = channel.remoteAddress();
        return remote == null ? null : remote.getAddress();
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

    /** Returns how far an anonymous connection has come with TLS, or without it, with the login. */
    HandshakeProgress progress() {
        HandshakeProgress tls = TlsDetector.progressOf(channel);
        return tls == HandshakeProgress.SILENT && hasBegunLogin()
                ? HandshakeProgress.afterWaiting(TimeUnit.NANOSECONDS.toMillis(network.nanoTime() - openedNanos))
                : tls;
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
        network.anonymous.remove(this);
        network.anonymous.expect(serverId, /* dialed= */ false, peerAddress());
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

    /** Passes the received bytes to the port, along with any that were buffered earlier. */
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
        ByteBuf bytes = channel.alloc().directBuffer(out.size()).writeBytes(out.array(), 0, out.size());
        out.clear(2 * BURST_BYTES);
        write(bytes);
    }

    /** Sends the buffered messages, followed by these bytes. The caller must not modify the array afterwards. */
    void sendRaw(byte[] bytes) {
        flush();
        write(Unpooled.wrappedBuffer(bytes));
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
        port.onWritabilityChanged(this);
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

    // Closing

    /** Closes the connection, and counts and logs the reason. */
    void refuse(PeerRefusalReason reason, String detail) {
        network.refused(reason, isAnonymous() ? channel.remoteAddress() : peer, detail);
        frames.clear();
        close();
    }

    /** Closes the connection. The port reads nothing more from it, and gets {@link PeerPort#onClosed} later. */
    void close() {
        closed = true;
        network.anonymous.remove(this);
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
            LOG.error("closing the {} connection after an internal error peer={}", port.name, peer, cause);
        }
        close();
    }
}
