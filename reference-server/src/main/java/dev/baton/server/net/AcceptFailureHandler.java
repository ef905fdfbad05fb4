package dev.baton.server.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles accept failures, which usually mean that the process is out of file descriptors. The failure is reported
 * once, and accepting is retried every second. New connections wait in the meantime.
 */
final class AcceptFailureHandler extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptFailureHandler.class);
    private static final long RETRY_SECONDS = 1;

    private final String port;
    private boolean failing;

    /** @param port what the port is used for, as shown in the log */
    AcceptFailureHandler(String port) {
        this.port = port;
    }

    /** Returns true, because a server that moves to another address reuses this handler for its new socket. */
    @Override
    public boolean isSharable() {
        return true;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        if (failing) {
            failing = false;
            LOG.info("accepting connections again port={}", port);
        }
        ctx.fireChannelRead(accepted);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (!(cause instanceof IOException)) {
            ctx.fireExceptionCaught(cause);
            return;
        }
        if (!failing) {
            failing = true;
            LOG.warn(
                    "cannot accept connections, probably out of file descriptors (ulimit -n) port={} cause={}",
                    port,
                    cause.getMessage());
        }
        ctx.channel().config().setAutoRead(false);
        ctx.executor().schedule(() -> ctx.channel().config().setAutoRead(true), RETRY_SECONDS, TimeUnit.SECONDS);
    }
}
