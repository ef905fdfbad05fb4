package dev.baton.server.net.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import javax.net.ssl.SSLEngine;

/**
 * Encrypts and decrypts a connection. The handshake is computed on worker threads, which hold the engine's lock
 * meanwhile. Netty then leaves the engine alone when it reads and writes, but not when the connection closes. This
 * class therefore closes such a connection without the engine, which has no resources to release.
 */
public final class TlsHandler extends SslHandler {
    /** The timeout for flushing close_notify. */
    private static final long CLOSE_NOTIFY_MILLIS = 1_000;

    private final HandshakeWork work;

    /** @param handshakeMillis the handshake timeout, or 0 if the caller has its own */
    public TlsHandler(SSLEngine engine, HandshakeWork work, long handshakeMillis) {
        super(engine, false, work);
        this.work = work;
        setHandshakeTimeoutMillis(handshakeMillis);
        setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS);
    }

    private boolean workerMayHoldEngine() {
        // Netty acts on the result of a step just before the step counts as finished. If that has ended the handshake,
        // the engine is free, and it may have an alert to send.
        return work.isPending()
                && (!handshakeFuture().isDone() || handshakeFuture().cause() instanceof SslHandshakeTimeoutException);
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        if (workerMayHoldEngine()) {
            ctx.close(promise);
            return;
        }
        try {
            super.close(ctx, promise);
        } catch (Exception e) {
            promise.tryFailure(e);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (workerMayHoldEngine()) {
            // Netty fails the handshake and releases the buffers when it removes this handler.
            ctx.fireChannelInactive();
            return;
        }
        try {
            super.channelInactive(ctx);
        } catch (Exception e) {
            ctx.fireExceptionCaught(e);
        }
    }

    /** Shrinks the buffer for an incomplete record when reading pauses, since thousands of clients may be waiting. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        ByteBuf rest = internalBuffer();
        if (!ctx.channel().config().isAutoRead() && rest.isReadable() && rest.refCnt() == 1) {
            rest.discardReadBytes().capacity(rest.readableBytes());
        }
        try {
            super.channelReadComplete(ctx);
        } catch (Exception e) {
            ctx.fireExceptionCaught(e);
        }
    }

    /** Ignores a handshake that fails after the connection has closed, for which Netty would log a stack trace. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (!ctx.isRemoved()) {
            try {
                super.exceptionCaught(ctx, cause);
            } catch (Exception e) {
                ctx.fireExceptionCaught(e);
            }
        }
    }
}
