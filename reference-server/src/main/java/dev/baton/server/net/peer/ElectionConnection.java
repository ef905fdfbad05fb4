package dev.baton.server.net.peer;

import dev.baton.server.net.FrameBuffer;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.wire.ElectionCodec;
import dev.baton.server.zab.wire.ElectionHello;
import dev.baton.server.zab.wire.QuorumFrames;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One election connection. An accepted connection begins with the hello message of the peer. Then both sides send
 * notifications in frames.
 */
final class ElectionConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionConnection.class);
    private static final long NOBODY = -1;

    /** Time for the first packet of an optional login. Afterwards the peer has none. */
    private static final long LOGIN_MILLIS = 1_000;

    /** The votes of two members can cross, so two votes without a reply are normal. */
    private static final int UNANSWERED_MAX = 3;

    private final ElectionConnectionManager connections;
    private final SocketChannel channel;
    private final FrameBuffer frames = new FrameBuffer();
    private final WireReader reader = new WireReader(new byte[0]);
    private long peer;
    private @Nullable Future<?> helloTimer;
    private @Nullable Notification newest;

    /** Whether the peer has sent a notification on this connection. */
    private boolean heard;

    /** Number of votes that this member has sent in one round since the last notification of the peer. */
    private int unansweredCount;

    private long unansweredRound;

    /** When this member sent the first of these votes. */
    private long unansweredSinceNanos;

    private @Nullable ElectionHello hello;
    private final PeerLoginCheck login;

    private ElectionConnection(ElectionConnectionManager connections, SocketChannel channel, long peer) {
        this.connections = connections;
        this.channel = channel;
        this.peer = peer;
        this.login = connections
                .sasl()
                .check(
                        channel,
                        connections::settings,
                        bytes -> channel.writeAndFlush(Unpooled.wrappedBuffer(bytes), channel.voidPromise()),
                        () -> process(Unpooled.EMPTY_BUFFER));
    }

    /** Creates a connection that this member has opened, and on which it has sent its hello message. */
    static ElectionConnection to(ElectionConnectionManager connections, SocketChannel channel, long peer) {
        return new ElectionConnection(connections, channel, peer);
    }

    /** Creates a connection that this member has accepted. */
    static ElectionConnection from(ElectionConnectionManager connections, SocketChannel channel) {
        return new ElectionConnection(connections, channel, NOBODY);
    }

    /** Returns whether the peer has not sent its hello message yet. */
    boolean isAnonymous() {
        return peer == NOBODY;
    }

    SocketChannel channel() {
        return channel;
    }

    /**
     * Sends a notification. If the peer reads too slowly, only the newest notification waits for it.
     *
     * <p>If the peer has not replied to earlier votes, this method closes the connection instead, and the members open
     * another one. A firewall can forget an idle connection and discard its packets, and neither side notices that.
     */
    void send(Notification notification) {
        if (notification.state() == PeerState.LOOKING) {
            countVote(notification.vote().round());
            if (isReplyOverdue()) {
                LOG.info("election connection replaced peer={} cause=no reply", peer);
                close();
                return;
            }
        }
        if (!channel.isWritable()) {
            newest = notification;
            return;
        }
        newest = null;
        WireWriter out = new WireWriter();
        ElectionCodec.encode(notification, out);
        channel.writeAndFlush(Unpooled.wrappedBuffer(out.toByteArray()), channel.voidPromise());
    }

    private void countVote(long round) {
        if (unansweredCount == 0 || unansweredRound != round) {
            unansweredCount = 0;
            unansweredRound = round;
            unansweredSinceNanos = nanoTime();
        }
        unansweredCount++;
    }

    /**
     * Returns whether the peer should have sent something. A member that has a leader replies to a vote at once. One that
     * looks for a leader repeats its own vote as often as this member does. On a new connection the first reply can take
     * longer, because the peer may wait for a login.
     */
    private boolean isReplyOverdue() {
        PeerSettings settings = connections.settings();
        int limit = heard ? settings.replyMillis() : settings.handshakeMillis();
        return unansweredCount >= UNANSWERED_MAX
                && nanoTime() - unansweredSinceNanos >= TimeUnit.MILLISECONDS.toNanos(limit);
    }

    private long nanoTime() {
        return channel.eventLoop().ticker().nanoTime();
    }

    void close() {
        channel.close();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        if (connections.settings().tcpKeepAlive()) {
            channel.config().setKeepAlive(true);
        }
        if (isAnonymous()) {
            limitIntroduction();
        }
    }

    private void limitIntroduction() {
        helloTimer = channel.eventLoop()
                .schedule(
                        () -> refuse(PeerRefusalReason.HANDSHAKE_TIMEOUT, hello == null ? "no hello" : "no login"),
                        connections.settings().handshakeMillis(),
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf read = (ByteBuf) message;
        try {
            if (!channel.isOpen()) {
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
            take();
        } catch (MalformedRecordException e) {
            refuse(
                    isAnonymous() ? PeerRefusalReason.BAD_HELLO : PeerRefusalReason.BAD_PACKET,
                    String.valueOf(e.getMessage()));
        }
        frames.keepRest();
    }

    private void take() {
        if (isAnonymous() && !(takeHello() && takeLogin() && introduced())) {
            return;
        }
        while (channel.isOpen() && frames.readable() >= Integer.BYTES) {
            int length = frames.peekInt();
            if (length < 1 || length > ElectionCodec.FRAME_BYTES_MAX) {
                throw new MalformedRecordException("notification frame of " + length + " bytes");
            }
            if (frames.readable() < Integer.BYTES + length) {
                return;
            }
            frames.skip(Integer.BYTES);
            reader.reset(frames.array(), frames.position(), length);
            frames.skip(length);
            notification();
        }
    }

    /** Reads one notification. It skips a malformed one, because the next one can be valid (ZOOKEEPER-3769). */
    private void notification() {
        heard = true;
        unansweredCount = 0;
        Notification notification;
        try {
            notification = ElectionCodec.decode(reader);
        } catch (MalformedRecordException e) {
            LOG.debug("notification cannot be decoded peer={} cause={}", peer, e.getMessage());
            return;
        }
        connections.received(this, peer, notification);
    }

    /** Reads the hello message. Returns whether it is complete. */
    private boolean takeHello() {
        if (hello != null) {
            return true;
        }
        int length =
                ElectionHello.messageBytes(frames.array(), frames.position(), frames.position() + frames.readable());
        if (length == QuorumFrames.INCOMPLETE) {
            return false;
        }
        reader.reset(frames.array(), frames.position(), length);
        frames.skip(length);
        hello = ElectionHello.read(reader);
        if (login.isOptional()) {
            stopTimer();
            helloTimer = channel.eventLoop().schedule(this::goOnWithoutLogin, LOGIN_MILLIS, TimeUnit.MILLISECONDS);
        }
        return true;
    }

    private void goOnWithoutLogin() {
        if (login.hasBegun()) {
            limitIntroduction();
        } else {
            introduced();
        }
    }

    /** Reads the login. Returns whether the peer has logged in or needs no login. */
    private boolean takeLogin() {
        PeerLoginCheck.Result result = login.take(frames);
        if (result == PeerLoginCheck.Result.REFUSED) {
            long sid = Objects.requireNonNull(hello).sid();
            refuse(PeerRefusalReason.LOGIN_FAILED, "member " + sid + ": " + login.refusal());
        }
        return result == PeerLoginCheck.Result.PASSED;
    }

    /** Handles a complete introduction. Returns whether the connection stays open and its peer is known. */
    private boolean introduced() {
        ElectionHello said = Objects.requireNonNull(hello);
        stopTimer();
        boolean listed = connections.settings().isPeer(said.sid())
                && connections.settings().shareElections(said.sid());
        if (!listed && !connections.admits(said)) {
            refuse(PeerRefusalReason.UNLISTED, "member " + said.sid());
            return false;
        }
        if (!PeerTls.mayBelongTo(said.sid(), channel, connections.settings())) {
            refuse(PeerRefusalReason.WRONG_CERTIFICATE, PeerTls.hostDiffers(said.sid()));
            return false;
        }
        if (!connections.called(this, said)) {
            return false;
        }
        peer = said.sid();
        connections.established(this, peer);
        return true;
    }

    private void stopTimer() {
        if (helloTimer != null) {
            helloTimer.cancel(false);
            helloTimer = null;
        }
    }

    private void refuse(PeerRefusalReason reason, String detail) {
        connections.refusals().add(reason, isAnonymous() ? channel.remoteAddress() : peer, detail);
        frames.clear();
        close();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        Notification waiting = newest;
        if (channel.isWritable() && waiting != null) {
            send(waiting);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        ElectionHello said = helloTimer == null ? null : hello;
        stopTimer();
        if (said != null
                && login.isOptional()
                && said.sid() < connections.settings().self()) {
            // The peer has only asked for a connection.
            introduced();
        }
        connections.gone(this, peer);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        SSLException refusal = PeerTls.failureIn(cause);
        if (refusal != null) {
            connections.refused(peer, PeerTls.textOf(refusal));
        } else if (cause instanceof IOException) {
            LOG.debug("election connection broken peer={} cause={}", peer, cause.toString());
        } else {
            ServerEventLoop.report(ctx, cause);
            LOG.error("election connection ends by a defect peer={}", peer, cause);
        }
        ctx.close();
    }
}
