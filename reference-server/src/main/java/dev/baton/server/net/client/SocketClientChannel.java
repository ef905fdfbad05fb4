package dev.baton.server.net.client;

import dev.baton.server.auth.RemoteClient;
import dev.baton.server.driver.LoopClientChannel;
import dev.baton.server.statemachine.CloseReason;
import dev.baton.wire.io.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.ArrayDeque;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client connection backed by a socket. Frames stay here while the socket is full, so that the state machine can see
 * and limit how many bytes are queued for a slow client.
 */
final class SocketClientChannel extends LoopClientChannel {
    private static final Logger LOG = LoggerFactory.getLogger(SocketClientChannel.class);
    private static final int WRITER_BYTES_KEPT = 1 << 16;

    /**
     * The size at which buffered output is moved out of the writer into a separate chunk. The writer would otherwise
     * double its array for the next frame.
     */
    private static final int PIECE_BYTES = 256 << 10;

    private static final long LINGER_MILLIS = 1_000;

    private final SocketChannel channel;
    private final long stalledMillis;

    /** The chunks of output that have been moved out of the writer. They are sent before {@link #out()}. */
    private final ArrayDeque<ByteBuf> pieces = new ArrayDeque<>(0);

    private long bytesInPieces;
    private boolean flushing;
    private boolean discarded;
    private long bytesToChannel;
    private boolean ending;
    private boolean endWhenFlushed;
    private boolean abrupt;
    private boolean paused;
    private boolean inputHeld;
    private @Nullable Runnable whenResumed;
    private @Nullable Future<?> stallTimer;

    /** @param stalledMillis how long a closing connection may go without progress */
    SocketClientChannel(long id, RemoteClient peer, SocketChannel channel, long stalledMillis) {
        super(id, peer);
        this.channel = channel;
        this.stalledMillis = stalledMillis;
    }

    SocketChannel channel() {
        return channel;
    }

    /** Returns whether the connection is closing, so that the server ignores further requests. */
    boolean isEnding() {
        return ending;
    }

    @Override
    public boolean isEncrypted() {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    @Override
    public long outboundBytes() {
        return out().size() + bytesInPieces + bytesInChannel();
    }

    private long bytesInChannel() {
        ChannelOutboundBuffer inChannel = channel.unsafe().outboundBuffer();
        return inChannel == null ? 0 : inChannel.totalPendingWriteBytes();
    }

    @Override
    protected long partlySentBytes() {
        ChannelOutboundBuffer inChannel = channel.unsafe().outboundBuffer();
        return inChannel == null ? 0 : inChannel.currentProgress();
    }

    /** Returns a counter that increases whenever the socket accepts bytes, for detecting a stalled client. */
    long progress() {
        return bytesToChannel - bytesInChannel() + partlySentBytes();
    }

    @Override
    protected void frameAdded() {
        if (discarded) {
            out().clear(0);
        } else if (out().size() >= PIECE_BYTES) {
            takeOutput();
        }
    }

    @Override
    protected void append(byte[] piece) {
        if (!discarded) {
            if (!out().isEmpty()) {
                takeOutput();
            }
            add(Unpooled.wrappedBuffer(piece));
        }
    }

    private void takeOutput() {
        WireWriter out = out();
        add(channel.alloc().directBuffer(out.size()).writeBytes(out.array(), 0, out.size()));
        out.clear(WRITER_BYTES_KEPT);
    }

    private void add(ByteBuf piece) {
        pieces.add(piece);
        bytesInPieces += piece.readableBytes();
    }

    @Override
    protected void flush() {
        if (flushing) {
            // Guard against reentry: a write can change the writability, which calls this method again.
            return;
        }
        flushing = true;
        while (channel.isWritable() && !(pieces.isEmpty() && out().isEmpty())) {
            if (pieces.isEmpty()) {
                takeOutput();
            }
            ByteBuf bytes = pieces.remove();
            bytesInPieces -= bytes.readableBytes();
            bytesToChannel += bytes.readableBytes();
            channel.write(bytes, channel.voidPromise());
            // Send the pieces of a reply in one system call, as far as the channel accepts them.
            if (!channel.isWritable() || pieces.isEmpty() && out().isEmpty()) {
                channel.flush();
            }
        }
        flushing = false;
        if (endWhenFlushed && pieces.isEmpty() && out().isEmpty()) {
            endAfterWrites();
        }
    }

    @Override
    protected void discard() {
        // The output may now end in the middle of a frame, so nothing more may be sent.
        discarded = true;
        super.discard();
        pieces.forEach(ByteBuf::release);
        pieces.clear();
        bytesInPieces = 0;
    }

    @Override
    protected void pause() {
        paused = true;
        channel.config().setAutoRead(false);
    }

    @Override
    protected void resume() {
        paused = false;
        channel.config().setAutoRead(!inputHeld);
        if (whenResumed != null) {
            // The driver is publishing, and accepts no requests until it has finished.
            channel.eventLoop().execute(whenResumed);
            whenResumed = null;
        }
    }

    /** Runs an action once, after the state machine has resumed reading from this connection. */
    void awaitResume(Runnable action) {
        whenResumed = action;
    }

    /** Returns whether the state machine has stopped reading from this connection. */
    boolean isPaused() {
        return paused;
    }

    /**
     * Stops reading while the handler cannot accept the next frame. This is independent of the state machine's own
     * pausing.
     */
    void holdInput(boolean on) {
        if (on != inputHeld && !ending) {
            channel.config().setAutoRead(!on && !paused);
        }
        inputHeld = on;
    }

    @Override
    protected void end(boolean afterFlush, CloseReason reason) {
        if (ending && !discarded) {
            return;
        }
        LOG.debug("closing the connection reason={} client={}", reason, peer());
        ending = true;
        abrupt = reason == CloseReason.SESSION_CLOSED;
        if (!afterFlush || discarded) {
            channel.close();
            return;
        }
        if (out().isEmpty() && pieces.isEmpty()) {
            endAfterWrites();
        } else {
            endWhenFlushed = true;
        }
        closeWhenStalled(progress());
    }

    /**
     * Closes the connection if the client has stopped reading. A client that is merely slow still receives everything.
     */
    private void closeWhenStalled(long before) {
        if (!channel.isActive()) {
            return;
        }
        Runnable check = () -> {
            if (progress() <= before) {
                channel.close();
            } else {
                closeWhenStalled(progress());
            }
        };
        stallTimer = channel.eventLoop().schedule(check, stalledMillis, TimeUnit.MILLISECONDS);
    }

    /** Releases the output of a closed connection, and cancels its timer, which would keep it in memory. */
    void onClosed() {
        discard();
        if (stallTimer != null) {
            stallTimer.cancel(false);
        }
    }

    /** Keeps the connection open if the client half-closes it before it has the response, as {@code nc -N} does. */
    void answerAfterEndOfInput() {
        channel.config().setAllowHalfClosure(true);
    }

    /** Closes the connection if both directions are shut down. */
    void closeIfShutDown() {
        if (channel.isInputShutdown() && channel.isOutputShutdown()) {
            channel.close();
        }
    }

    /** Sends a response and closes the connection. */
    void answerAndEnd(byte[] bytes) {
        ending = true;
        channel.writeAndFlush(Unpooled.wrappedBuffer(bytes), channel.voidPromise());
        bytesToChannel += bytes.length;
        endAfterWrites();
        closeWhenStalled(progress());
    }

    /**
     * Closes the connection once all output is written. If the client can still send requests, the input stays open for
     * a moment: closing a socket with unread bytes resets the connection, and the reset can overtake the last reply.
     */
    private void endAfterWrites() {
        endWhenFlushed = false;
        if (abrupt) {
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            return;
        }
        channel.config().setAutoRead(true);
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(done -> {
            endOutput();
            closeLater();
        });
    }

    /**
     * Shuts down the output. With TLS, close_notify is sent first, so that the client can tell this from a broken
     * connection.
     */
    private void endOutput() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            shutDownOutput();
        } else {
            tls.closeOutbound().addListener(done -> shutDownOutput());
        }
    }

    private void shutDownOutput() {
        channel.shutdownOutput().addListener(done -> closeIfShutDown());
    }

    private void closeLater() {
        channel.eventLoop().schedule(() -> channel.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
    }
}
