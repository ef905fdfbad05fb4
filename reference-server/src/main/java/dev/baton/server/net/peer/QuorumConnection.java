package dev.baton.server.net.peer;

import dev.baton.server.net.FrameBuffer;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.tree.SnapshotParser;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.wire.QuorumCodec;
import dev.baton.server.zab.wire.QuorumFrames;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One quorum connection. It transports packets, and between them the byte stream of a snapshot. An accepted connection
 * is anonymous until its first packet contains the number of a member. Sent packets wait for {@link #flush()}, so each
 * turn of the event loop causes one write.
 */
final class QuorumConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumConnection.class);
    private static final long NOBODY = -1;

    /** Largest length of a first packet. */
    private static final int FIRST_PACKET_BYTES_MAX = 4096;

    /**
     * The buffer is flushed when it has this many bytes. It keeps an array of up to twice this length, because there
     * are few peers.
     */
    private static final int BURST_BYTES = 1 << 17;

    private static final long INTAKE_RETRY_MILLIS = 5;

    private final QuorumConnectionManager connections;
    private final SocketChannel channel;
    private final boolean incoming;
    private final FrameBuffer frames = new FrameBuffer();
    private final WireReader reader = new WireReader(new byte[0]);
    private final WireWriter out = new WireWriter();
    private long peer = NOBODY;
    private @Nullable PeerLoginCheck login;
    private @Nullable Future<?> helloTimer;
    private @Nullable SnapshotParser stream;
    private @Nullable SnapshotReceiver receiver;
    private @Nullable LogStreamer feed;
    private boolean silent;
    private boolean queued;
    private boolean intakeWaits;
    private boolean congestionTold;
    private long bytesToChannel;
    private boolean progressWatched;

    QuorumConnection(QuorumConnectionManager connections, SocketChannel channel, boolean incoming) {
        this.connections = connections;
        this.channel = channel;
        this.incoming = incoming;
        this.login = incoming
                ? connections
                        .sasl()
                        .check(channel, connections::settings, this::sendRaw, () -> process(Unpooled.EMPTY_BUFFER))
                : null;
    }

    /** Returns whether the peer has not sent its first packet yet. */
    boolean isAnonymous() {
        return peer == NOBODY;
    }

    long peer() {
        return peer;
    }

    /** Assigns the connection to a member. */
    void belongTo(long sid) {
        peer = sid;
        stopTimer();
    }

    /** Returns whether the state machine must receive no further events from this connection. */
    boolean isSilent() {
        return silent;
    }

    /** Closes the connection and ends its transfers. The state machine receives no event. */
    void closeQuietly() {
        silent = true;
        endTransfers();
        channel.close();
    }

    private void endTransfers() {
        if (receiver != null) {
            receiver.abort();
            receiver = null;
        }
        stream = null;
        if (feed != null) {
            feed.cancel();
            feed = null;
        }
    }

    // Sending

    void send(PeerMessage message) {
        QuorumCodec.encode(message, out);
        if (out.size() >= BURST_BYTES) {
            flush();
        } else {
            queue();
        }
    }

    /** Sends bytes that are not a packet. The caller must not change the array afterwards. */
    void sendRaw(byte[] bytes) {
        flush();
        write(Unpooled.wrappedBuffer(bytes));
    }

    private void queue() {
        if (!queued) {
            queued = true;
            connections.toFlush(this);
        }
    }

    void flush() {
        queued = false;
        if (out.isEmpty()) {
            return;
        }
        ByteBuf bytes = channel.alloc().directBuffer(out.size());
        bytes.writeBytes(out.array(), 0, out.size());
        out.clear(2 * BURST_BYTES);
        write(bytes);
    }

    private void write(ByteBuf bytes) {
        bytesToChannel += bytes.readableBytes();
        channel.writeAndFlush(bytes, channel.voidPromise());
    }

    boolean isWritable() {
        return channel.isWritable();
    }

    /** Sends a part of the log to this learner. The caller sends nothing else until that is finished. */
    void stream(LogStreamer log) {
        feed = log;
        log.next();
    }

    void streamed() {
        feed = null;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable() && feed != null) {
            feed.next();
        }
        if (!isAnonymous() && !silent && congestionTold == channel.isWritable()) {
            congestionTold = !channel.isWritable();
            connections.congested(this, congestionTold);
        }
        if (!channel.isWritable() && !progressWatched) {
            progressWatched = true;
            watchProgress(ctx, progress());
        }
    }

    /** Returns a number that grows whenever the socket takes bytes. */
    private long progress() {
        ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
        return bytesToChannel - (waiting == null ? 0 : waiting.totalPendingWriteBytes());
    }

    /**
     * Closes the connection if the peer reads nothing for the whole time limit of a synchronization, because the
     * waiting bytes use memory.
     */
    private void watchProgress(ChannelHandlerContext ctx, long before) {
        ctx.executor()
                .schedule(
                        () -> {
                            if (!channel.isActive() || channel.isWritable()) {
                                progressWatched = false;
                            } else if (progress() <= before) {
                                refuse(PeerRefusalReason.STALLED, "takes nothing");
                            } else {
                                watchProgress(ctx, progress());
                            }
                        },
                        connections.settings().leaderConnectMillis(),
                        TimeUnit.MILLISECONDS);
    }

    // Receiving

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        if (incoming) {
            helloTimer = ctx.executor()
                    .schedule(
                            () -> refuse(PeerRefusalReason.HANDSHAKE_TIMEOUT, "no packet"),
                            connections.settings().handshakeMillis(),
                            TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf read = (ByteBuf) message;
        try {
            if (silent) {
                return;
            }
            process(read);
        } finally {
            read.release();
        }
    }

    /** Processes the received bytes together with those that have waited. */
    private void process(ByteBuf read) {
        frames.accept(read, connections.sharedArray());
        try {
            boolean more = true;
            while (more && !silent && channel.isOpen()) {
                more = stream == null ? takePacket() : takeSnapshot(stream);
            }
        } catch (MalformedRecordException e) {
            refuse(
                    isAnonymous() ? PeerRefusalReason.BAD_HELLO : PeerRefusalReason.BAD_PACKET,
                    String.valueOf(e.getMessage()));
        }
        frames.keepRest();
    }

    private boolean takePacket() {
        if (isAnonymous() && !takeLogin()) {
            return false;
        }
        int max =
                isAnonymous() ? FIRST_PACKET_BYTES_MAX : connections.settings().packetBytesMax();
        int length =
                QuorumFrames.packetBytes(frames.array(), frames.position(), frames.position() + frames.readable(), max);
        if (length == QuorumFrames.INCOMPLETE) {
            return false;
        }
        reader.reset(frames.array(), frames.position(), length);
        frames.skip(length);
        PeerMessage message = QuorumCodec.decode(reader);
        if (isAnonymous()) {
            return introduced(message);
        }
        if (message == null) {
            LOG.debug("packet of a later version ignored peer={}", peer);
            return true;
        }
        connections.received(this, message);
        if (message instanceof PeerMessage.Snap snap && !silent) {
            receiver = connections.receiveSnapshot(snap.zxid());
            stream = new SnapshotParser(SnapshotParser.Visitor.NONE, SnapshotParser.LENGTH_MAX);
        }
        return true;
    }

    /** Reads the login. Returns whether the learner has logged in or needs no login. */
    private boolean takeLogin() {
        if (login == null) {
            return true;
        }
        PeerLoginCheck.Result result = login.take(frames);
        if (result == PeerLoginCheck.Result.REFUSED) {
            refuse(PeerRefusalReason.LOGIN_FAILED, "learner: " + login.refusal());
        } else if (result == PeerLoginCheck.Result.PASSED) {
            login = null;
        }
        return result == PeerLoginCheck.Result.PASSED;
    }

    private boolean introduced(@Nullable PeerMessage message) {
        if (!(message instanceof PeerMessage.LearnerInfo info)) {
            throw new MalformedRecordException("a learner does not begin with " + message);
        }
        if (!connections.settings().isPeer(info.sid())
                && !connections.settings().admitsUnlisted(info.sid())) {
            refuse(PeerRefusalReason.UNLISTED, "member " + info.sid());
            return false;
        }
        if (!PeerTls.mayBelongTo(info.sid(), channel, connections.settings())) {
            refuse(PeerRefusalReason.WRONG_CERTIFICATE, PeerTls.hostDiffers(info.sid()));
            return false;
        }
        if (!connections.introduced(this, info)) {
            refuse(PeerRefusalReason.NOT_LEADING, "member " + info.sid());
            return false;
        }
        return true;
    }

    /**
     * Passes the received part of a snapshot to the storage. Returns whether packets can follow in the received bytes.
     */
    private boolean takeSnapshot(SnapshotParser running) {
        SnapshotReceiver target = receiver;
        if (target == null) {
            throw new IllegalStateException("a snapshot without a receiver");
        }
        int body = running.parse(frames.array(), frames.position(), frames.readable());
        if (body > 0) {
            target.write(frames.array(), frames.position(), body);
            frames.skip(body);
        }
        int signature = running.isEnded()
                ? QuorumFrames.signatureBytes(frames.array(), frames.position(), frames.position() + frames.readable())
                : QuorumFrames.INCOMPLETE;
        connections.snapshotProgress(this, signature != QuorumFrames.INCOMPLETE);
        if (signature == QuorumFrames.INCOMPLETE) {
            waitForIntake();
            return false;
        }
        frames.skip(signature);
        stream = null;
        target.finish();
        return true;
    }

    /** Stops reading while the disk is too slow. */
    private void waitForIntake() {
        if (connections.isIntakeFull()) {
            if (!intakeWaits) {
                intakeWaits = true;
                channel.config().setAutoRead(false);
            }
            channel.eventLoop().schedule(this::waitForIntake, INTAKE_RETRY_MILLIS, TimeUnit.MILLISECONDS);
        } else if (intakeWaits) {
            intakeWaits = false;
            channel.config().setAutoRead(true);
        }
    }

    /** Returns whether this connection received the given snapshot. If so, the transfer ends. */
    boolean takeReceived(SnapshotReceiver finished) {
        boolean own = receiver == finished;
        if (own) {
            receiver = null;
        }
        return own;
    }

    void refuse(PeerRefusalReason reason, String detail) {
        connections.refusals().add(reason, isAnonymous() ? channel.remoteAddress() : peer, detail);
        frames.clear();
        channel.close();
    }

    private void stopTimer() {
        if (helloTimer != null) {
            helloTimer.cancel(false);
            helloTimer = null;
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        stopTimer();
        endTransfers();
        connections.gone(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException || PeerTls.failureIn(cause) != null) {
            LOG.debug("quorum connection broken peer={} cause={}", peer, cause.toString());
        } else {
            ServerEventLoop.report(ctx, cause);
            LOG.error("quorum connection ends by a defect peer={}", peer, cause);
        }
        ctx.close();
    }
}
