package dev.baton.server.net.client;

import dev.baton.server.driver.LoopClientChannel;
import dev.baton.server.statemachine.CloseReason;
import dev.baton.server.statemachine.RemoteClient;
import dev.baton.wire.io.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's connection with its socket. Frames stay in the writer while the socket is full. So the state machine sees
 * how many bytes wait for a slow client, and limits them.
 */
final class SocketClientChannel extends LoopClientChannel {
    private static final Logger LOG = LoggerFactory.getLogger(SocketClientChannel.class);
    private static final int WRITER_BYTES_KEPT = 1 << 16;
    private static final long LINGER_MILLIS = 1_000;

    private final SocketChannel channel;
    private final long stalledMillis;
    private long bytesToChannel;
    private boolean ending;
    private boolean endWhenFlushed;
    private boolean abrupt;
    private boolean paused;
    private boolean checking;
    private @Nullable Future<?> stallTimer;

    /** @param stalledMillis time limit without progress for a connection that is ending */
    SocketClientChannel(long id, RemoteClient peer, SocketChannel channel, long stalledMillis) {
        super(id, peer);
        this.channel = channel;
        this.stalledMillis = stalledMillis;
    }

    SocketChannel channel() {
        return channel;
    }

    /** Returns whether the connection is ending, so that the server ignores further requests. */
    boolean isEnding() {
        return ending;
    }

    @Override
    public boolean isEncrypted() {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    @Override
    public long outboundBytes() {
        return out().size() + bytesInChannel();
    }

    private long bytesInChannel() {
        ChannelOutboundBuffer inChannel = channel.unsafe().outboundBuffer();
        return inChannel == null ? 0 : inChannel.totalPendingWriteBytes();
    }

    /** Returns a number that grows whenever the socket takes bytes. */
    long progress() {
        return bytesToChannel - bytesInChannel();
    }

    @Override
    protected void flush() {
        WireWriter out = out();
        if (out.isEmpty() || !channel.isWritable()) {
            return;
        }
        ByteBuf bytes = channel.alloc().directBuffer(out.size());
        bytes.writeBytes(out.array(), 0, out.size());
        bytesToChannel += out.size();
        out.clear(WRITER_BYTES_KEPT);
        channel.writeAndFlush(bytes, channel.voidPromise());
        if (endWhenFlushed) {
            endAfterWrites();
        }
    }

    @Override
    protected void pause() {
        paused = true;
        channel.config().setAutoRead(false);
    }

    @Override
    protected void resume() {
        paused = false;
        channel.config().setAutoRead(!checking);
    }

    /** Stops reading while the server checks a proof of the client. The state machine can pause reading meanwhile. */
    void checking(boolean on) {
        checking = on;
        if (!ending) {
            channel.config().setAutoRead(!on && !paused);
        }
    }

    @Override
    protected void end(boolean afterFlush, CloseReason reason) {
        if (ending) {
            return;
        }
        LOG.debug("connection ends reason={} client={}", reason, peer());
        ending = true;
        abrupt = reason == CloseReason.SESSION_CLOSED;
        if (!afterFlush) {
            channel.close();
            return;
        }
        if (out().isEmpty()) {
            endAfterWrites();
        } else {
            endWhenFlushed = true;
        }
        closeWhenStalled(progress());
    }

    /** Closes the connection if the client reads nothing more. A slow client still receives everything. */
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

    /** Cancels the timer of a closed connection. Otherwise it would keep the connection in memory. */
    void onClosed() {
        if (stallTimer != null) {
            stallTimer.cancel(false);
        }
    }

    /** Keeps the connection if the client ends its output before it has the answer, as {@code nc -N} does. */
    void answerAfterEndOfInput() {
        channel.config().setAllowHalfClosure(true);
    }

    /** Closes the connection if both directions have ended. */
    void closeIfShutDown() {
        if (channel.isInputShutdown() && channel.isOutputShutdown()) {
            channel.close();
        }
    }

    /** Sends a text and ends the connection. */
    void answerAndEnd(String text) {
        ending = true;
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        channel.writeAndFlush(Unpooled.wrappedBuffer(bytes), channel.voidPromise());
        bytesToChannel += bytes.length;
        endAfterWrites();
        closeWhenStalled(progress());
    }

    /**
     * Closes the connection after all written bytes. If the client can still send requests, its direction stays open
     * for a moment. To close a socket with unread bytes resets the connection, and the reset can overtake the last
     * reply.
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
     * Ends the output. With TLS, the end message of TLS comes first. Without it, the client could not distinguish this
     * end from a broken connection.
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
