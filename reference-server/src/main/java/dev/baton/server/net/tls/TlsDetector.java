package dev.baton.server.net.tls;

import dev.baton.server.net.HandshakeProgress;
import dev.baton.server.net.ServerEventLoop;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects from the first byte whether an accepted connection uses TLS. It admits connections without TLS only if the
 * port allows them. It stays the first handler of a TLS connection, to limit the handshake and prevent a second one.
 */
public final class TlsDetector extends ChannelDuplexHandler {
    private static final Logger LOG = LoggerFactory.getLogger(TlsDetector.class);
    private static final long HANDSHAKE_MILLIS_MAX = 10_000;
    private static final String TLS = "tls";

    /** The shortest time between two checks of the handshake timeout. */
    private static final long RECHECK_MILLIS = 100;

    /**
     * How much is read before the handshake has ended. Reading continues while the handshake waits for a worker, since
     * the server would otherwise not notice that the peer has left. The JDK limits a certificate chain to 32 KiB.
     */
    private static final int HANDSHAKE_BYTES_MAX = 48 << 10;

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
    private int handshakeBytes;

    /** The timeout for the first byte, and then for the handshake. */
    private @Nullable Future<?> timer;

    private @Nullable ByteBuf held;
    private @Nullable ChannelHandlerContext context;
    private @Nullable HandshakeWork work;

    public TlsDetector(TlsHandshakeLimiter limiter, TlsPort port) {
        this.limiter = limiter;
        this.port = port;
    }

    /** Returns how far an accepted connection has come with TLS. A connection without TLS counts as silent. */
    public static HandshakeProgress progressOf(Channel channel) {
        return channel.pipeline().first() instanceof TlsDetector detector
                ? detector.progress()
                : HandshakeProgress.SILENT;
    }

    HandshakeProgress progress() {
        if (work == null || !records.hasClientHello()) {
            return HandshakeProgress.SILENT;
        }
        return work.isPending() ? HandshakeProgress.ACTIVE : HandshakeProgress.afterWaiting(work.peerMillis());
    }

    /** Closes a connection whose handshake has begun, and frees its place immediately. */
    void evict() {
        ChannelHandlerContext ctx = Objects.requireNonNull(context);
        refuse(ctx, TlsRefusal.HANDSHAKE_LIMIT, "evicted, because its handshake is not advancing");
        handshakeEnded(ctx);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        timer = ctx.executor()
                .schedule(
                        () -> refuse(ctx, TlsRefusal.TIMEOUT, "sent nothing"),
                        port.detectionMillis(),
                        TimeUnit.MILLISECONDS);
        ctx.fireChannelActive();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        stopTimer();
        releaseHeld();
        handshakeEnded(ctx);
        ctx.fireChannelInactive();
    }

    private void stopTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private void releaseHeld() {
        if (held != null) {
            held.release();
            held = null;
        }
    }

    private void handshakeEnded(ChannelHandlerContext ctx) {
        if (handshaking) {
            boolean paused = isPaused();
            handshaking = false;
            limiter.end(this);
            stopTimer();
            if (paused) {
                ctx.channel().config().setAutoRead(true);
            }
        }
    }

    private boolean isPaused() {
        return handshaking && handshakeBytes > HANDSHAKE_BYTES_MAX;
    }

    /** Enforces the pause, because Netty asks for more bytes until a handshake has ended. */
    @Override
    public void read(ChannelHandlerContext ctx) {
        if (!isPaused()) {
            ctx.read();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf read = (ByteBuf) message;
        if (state == State.UNDECIDED || handshaking) {
            handshakeBytes += read.readableBytes();
        }
        switch (state) {
            case UNDECIDED -> decide(ctx, read);
            case WAITING, TLS -> receive(ctx, read);
            case REFUSED -> read.release();
        }
        if (isPaused()) {
            ctx.channel().config().setAutoRead(false);
        }
    }

    private void receive(ChannelHandlerContext ctx, ByteBuf read) {
        if (!records.accept(read)) {
            read.release();
            refuse(ctx, TlsRefusal.RENEGOTIATION, "");
        } else if (state == State.WAITING) {
            hold(ctx, read);
        } else {
            ctx.fireChannelRead(read);
        }
    }

    private void hold(ChannelHandlerContext ctx, ByteBuf read) {
        try {
            if (held == null) {
                held = ctx.alloc().buffer(read.readableBytes());
            }
            held.writeBytes(read);
        } finally {
            read.release();
        }
    }

    private void decide(ChannelHandlerContext ctx, ByteBuf read) {
        stopTimer();
        if (read.getUnsignedByte(read.readerIndex()) != TlsRecords.HANDSHAKE) {
            if (port.admitsPlain()) {
                port.admit(ctx, null);
                ctx.fireChannelRead(read);
                ctx.pipeline().remove(this);
            } else {
                read.release();
                refuse(ctx, TlsRefusal.NOT_TLS, "");
            }
        } else if (!limiter.begin(this)) {
            read.release();
            refuse(ctx, TlsRefusal.HANDSHAKE_LIMIT, "");
        } else {
            handshaking = true;
            state = State.WAITING;
            context = ctx;
            HandshakeWork steps = limiter.workFor(ctx.channel());
            work = steps;
            receive(ctx, read);
            steps.createEngine(limiter.material()::engine, engine -> begin(ctx, steps, engine));
            watchHandshake(ctx, steps, Math.min(HANDSHAKE_MILLIS_MAX, port.handshakeMillis()));
        }
    }

    /**
     * Closes the connection once the peer has used up its time. Waiting for the workers does not count, because a peer
     * that is cut off for the server's slowness only comes back and asks for the same work again.
     */
    private void watchHandshake(ChannelHandlerContext ctx, HandshakeWork work, long limitMillis) {
        long leftMillis = limitMillis - work.peerMillis();
        if (leftMillis <= 0) {
            refuse(ctx, TlsRefusal.TIMEOUT, "");
        } else {
            Runnable check = () -> watchHandshake(ctx, work, limitMillis);
            timer = ctx.executor().schedule(check, Math.max(RECHECK_MILLIS, leftMillis), TimeUnit.MILLISECONDS);
        }
    }

    private void begin(ChannelHandlerContext ctx, HandshakeWork work, @Nullable SSLEngine engine) {
        ByteBuf first = held;
        if (first == null || !ctx.channel().isActive()) {
            return;
        }
        held = null;
        if (engine == null) {
            first.release();
            refuse(ctx, TlsRefusal.HANDSHAKE, "this server has no usable certificate");
            return;
        }
        ctx.pipeline()
                .addAfter(ctx.name(), TLS, new TlsHandler(engine, work, 0))
                .addAfter(TLS, null, new TlsHandshakeHandler(port, () -> handshakeEnded(ctx)));
        state = State.TLS;
        ctx.fireChannelRead(first);
        ctx.fireChannelReadComplete();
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
