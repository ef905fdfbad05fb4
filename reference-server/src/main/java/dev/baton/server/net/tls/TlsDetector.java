package dev.baton.server.net.tls;

import dev.baton.server.net.ServerEventLoop;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects from the first byte whether an accepted connection uses TLS. It admits connections without TLS only if the
 * port allows them. It stays the first handler of a TLS connection, to prevent a second handshake.
 */
public final class TlsDetector extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(TlsDetector.class);
    private static final long HANDSHAKE_MILLIS_MAX = 10_000;
    private static final String TLS = "tls";

    private enum State {
        UNDECIDED,
        /** The peer has started TLS, and the engine for this connection is still being created. */
        WAITING,
        TLS,
        REFUSED
    }

    private final TlsHandshakeLimiter limiter;
    private final TlsPort port;
    private final TlsRecords records = new TlsRecords();
    private State state = State.UNDECIDED;
    private boolean handshaking;
    private @Nullable Future<?> detectionTimer;
    private @Nullable ByteBuf held;

    public TlsDetector(TlsHandshakeLimiter limiter, TlsPort port) {
        this.limiter = limiter;
        this.port = port;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        detectionTimer = ctx.executor()
                .schedule(
                        () -> refuse(ctx, TlsRefusal.TIMEOUT, "sent nothing"),
                        port.detectionMillis(),
                        TimeUnit.MILLISECONDS);
        ctx.fireChannelActive();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        stopDetection();
        releaseHeld();
        handshakeEnded();
        ctx.fireChannelInactive();
    }

    private void stopDetection() {
        if (detectionTimer != null) {
            detectionTimer.cancel(false);
            detectionTimer = null;
        }
    }

    private void releaseHeld() {
        if (held != null) {
            held.release();
            held = null;
        }
    }

    private void handshakeEnded() {
        if (handshaking) {
            handshaking = false;
            limiter.end();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf read = (ByteBuf) message;
        switch (state) {
            case UNDECIDED -> decide(ctx, read);
            case WAITING ->
                held = held == null ? read : ctx.alloc().compositeBuffer().addComponents(true, held, read);
            case TLS -> pass(ctx, read);
            case REFUSED -> read.release();
        }
    }

    private void decide(ChannelHandlerContext ctx, ByteBuf read) {
        stopDetection();
        if (read.getUnsignedByte(read.readerIndex()) != TlsRecords.HANDSHAKE) {
            if (port.admitsPlain()) {
                port.admit(ctx, null);
                ctx.fireChannelRead(read);
                ctx.pipeline().remove(this);
            } else {
                read.release();
                refuse(ctx, TlsRefusal.NOT_TLS, "");
            }
        } else if (!limiter.begin()) {
            read.release();
            refuse(ctx, TlsRefusal.HANDSHAKE_LIMIT, "");
        } else {
            handshaking = true;
            state = State.WAITING;
            held = read;
            ctx.channel().config().setAutoRead(false);
            limiter.accepting(ctx.channel().eventLoop(), engine -> begin(ctx, engine));
        }
    }

    private void begin(ChannelHandlerContext ctx, @Nullable SSLEngine engine) {
        ByteBuf first = held;
        held = null;
        if (first == null) {
            return;
        }
        if (engine == null) {
            first.release();
            refuse(ctx, TlsRefusal.HANDSHAKE, "this server has no usable certificate");
            return;
        }
        long handshakeMillis = Math.min(HANDSHAKE_MILLIS_MAX, port.handshakeMillis());
        ctx.pipeline()
                .addAfter(ctx.name(), TLS, new TlsHandler(engine, limiter, handshakeMillis))
                .addAfter(TLS, null, new TlsHandshakeHandler(port, this::handshakeEnded));
        state = State.TLS;
        pass(ctx, first);
        ctx.fireChannelReadComplete();
        ctx.channel().config().setAutoRead(true);
    }

    private void pass(ChannelHandlerContext ctx, ByteBuf read) {
        if (records.accept(read)) {
            ctx.fireChannelRead(read);
        } else {
            read.release();
            refuse(ctx, TlsRefusal.RENEGOTIATION, "");
        }
    }

    private void refuse(ChannelHandlerContext ctx, TlsRefusal reason, String detail) {
        state = State.REFUSED;
        port.refuse(reason, detail);
        ctx.close();
    }

    /** Handles errors until the connection uses TLS. Later errors belong to the next handler. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (state == State.TLS) {
            ctx.fireExceptionCaught(cause);
            return;
        }
        if (cause instanceof IOException) {
            LOG.debug("connection broken remote={} cause={}", ctx.channel().remoteAddress(), cause.toString());
        } else {
            ServerEventLoop.report(ctx, cause);
            LOG.error(
                    "closing the connection after an internal error remote={}",
                    ctx.channel().remoteAddress(),
                    cause);
        }
        ctx.close();
    }
}
