package dev.baton.server.net.tls;

import dev.baton.server.net.ServerEventLoop;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for a TLS handshake to complete, and then lets the port admit the connection. Most handshake failures are
 * caused by the other side, so each is logged as a single line.
 */
final class TlsHandshakeHandler extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(TlsHandshakeHandler.class);

    private final TlsPort port;
    private final Runnable ended;

    /** @param ended runs when the handshake completes, successfully or not */
    TlsHandshakeHandler(TlsPort port, Runnable ended) {
        this.port = port;
        this.ended = ended;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent end)) {
            ctx.fireUserEventTriggered(event);
            return;
        }
        ended.run();
        if (!end.isSuccess()) {
            failed(ctx, end.cause());
            return;
        }
        port.admit(ctx, ctx.pipeline().get(SslHandler.class).engine().getSession());
        ctx.pipeline().remove(this);
    }

    private void failed(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof NotSslRecordException) {
            port.refuse(TlsRefusal.NOT_TLS, "");
        } else if (cause instanceof ClosedChannelException || isBroken(cause.getCause())) {
            LOG.debug(
                    "connection closed during the TLS handshake remote={}",
                    ctx.channel().remoteAddress());
        } else {
            port.refuse(TlsRefusal.HANDSHAKE, String.valueOf(cause.getMessage()));
        }
    }

    /** Returns whether the other side closed or lost the connection, which does not count as a refusal. */
    private static boolean isBroken(@Nullable Throwable cause) {
        return cause instanceof IOException && !(cause instanceof SSLException);
    }

    /** Closes the connection. The failure is counted when the handshake completion event arrives with the reason. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ServerEventLoop.report(ctx, cause);
        LOG.debug("TLS handshake failed remote={} cause={}", ctx.channel().remoteAddress(), cause.toString());
        ctx.close();
    }
}
