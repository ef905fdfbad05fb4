package dev.baton.server.net.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.SSLEngine;

/**
 * Encrypts and decrypts a connection. The handshake is computed on worker threads. If the handshake fails after the
 * connection has closed, Netty would log the stack trace, so this class ignores that error.
 */
public final class TlsHandler extends SslHandler {
    /** The timeout for flushing close_notify. */
    private static final long CLOSE_NOTIFY_MILLIS = 1_000;

    /** @param handshakeMillis the handshake timeout */
    public TlsHandler(SSLEngine engine, TlsHandshakeLimiter limiter, long handshakeMillis) {
        super(engine, false, limiter.workers());
        setHandshakeTimeoutMillis(Math.max(1, handshakeMillis));
        setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS);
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
