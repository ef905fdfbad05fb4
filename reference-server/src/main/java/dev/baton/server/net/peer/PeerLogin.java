package dev.baton.server.net.peer;

import dev.baton.server.net.ProofWorkers;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.net.sasl.SaslLogin;
import dev.baton.server.zab.wire.LoginPacket;
import dev.baton.server.zab.wire.LoginPacket.Status;
import dev.baton.server.zab.wire.QuorumFrames;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates to another member, on a connection that this member has opened. The mechanism runs on another thread,
 * because it can block. Bytes that follow the login go to the next handler.
 *
 * @protocol quorum-wire.md#10-optional-security-layers
 */
final class PeerLogin extends ByteToMessageDecoder {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLogin.class);
    private static final byte[] NO_TOKEN = new byte[0];

    private final SocketChannel channel;
    private final SaslLogin login;
    private final String host;
    private final ProofWorkers workers;
    private final int timeoutMillis;
    private @Nullable Consumer<String> done;
    private @Nullable Future<?> timer;

    /** The SASL client, which is owned by the worker thread while {@link #working} is true. */
    private @Nullable SaslClient mechanism;

    private boolean working;

    /**
     * The result of one step of the SASL mechanism.
     *
     * @param token the token to send to the other member, or null for none
     * @param failure the reason for a failure, or an empty string
     */
    private record Step(byte @Nullable [] token, String failure) {}

    /** @param done called when the login finishes, with the reason for a failure or an empty string on success */
    PeerLogin(
            SocketChannel channel,
            SaslLogin login,
            String host,
            ProofWorkers workers,
            int timeoutMillis,
            Consumer<String> done) {
        this.channel = channel;
        this.login = login;
        this.host = host;
        this.workers = workers;
        this.timeoutMillis = timeoutMillis;
        this.done = done;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        timer = ctx.executor()
                .schedule(
                        () -> end(ctx, working ? "no response from Kerberos" : "no response to the login"),
                        timeoutMillis,
                        TimeUnit.MILLISECONDS);
        work(ctx, NO_TOKEN, token -> send(ctx, token));
    }

    /** Passes a token to the SASL mechanism. This member reads nothing until the response is ready. */
    private void work(ChannelHandlerContext ctx, byte[] received, Consumer<byte @Nullable []> next) {
        working = true;
        channel.config().setAutoRead(false);
        workers.check(channel, host, () -> {}, () -> step(received), step -> {
            working = false;
            if (done == null) {
                dispose();
                return;
            }
            channel.config().setAutoRead(true);
            if (step.failure().isEmpty()) {
                next.accept(step.token());
            } else {
                end(ctx, step.failure());
            }
        });
    }

    /** Runs one step of the SASL mechanism. This is the only method that runs on another thread. */
    private Step step(byte[] received) {
        try {
            SaslClient running = mechanism;
            if (running != null) {
                return new Step(running.evaluateChallenge(received), "");
            }
            SaslLogin.Begun begun = login.begin(host);
            mechanism = begun.mechanism();
            return new Step(begun.token(), "");
        } catch (SaslException | RuntimeException e) {
            return new Step(null, "login failed: " + e.getMessage());
        }
    }

    private static void send(ChannelHandlerContext ctx, byte @Nullable [] token) {
        WireWriter out = new WireWriter();
        new LoginPacket(Status.IN_PROGRESS, token).writeTo(out);
        ctx.writeAndFlush(Unpooled.wrappedBuffer(out.toByteArray()), ctx.voidPromise());
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (done == null) {
            in.skipBytes(in.readableBytes());
            return;
        }
        if (working) {
            return;
        }
        byte[] received = ByteBufUtil.getBytes(in);
        try {
            int length = LoginPacket.packetBytes(received, 0, received.length);
            if (length != QuorumFrames.INCOMPLETE) {
                in.skipBytes(length);
                take(ctx, LoginPacket.read(new WireReader(received, 0, length)));
            }
        } catch (MalformedRecordException e) {
            end(ctx, "login failed: " + e.getMessage());
        }
    }

    private void take(ChannelHandlerContext ctx, LoginPacket packet) {
        SaslClient running = mechanism;
        if (packet.status() == Status.ERROR || running == null) {
            end(ctx, "login refused");
        } else if (running.isComplete()) {
            answer(ctx, packet.status(), running, null);
        } else {
            byte[] challenge = packet.token();
            work(ctx, challenge == null ? NO_TOKEN : challenge, token -> answer(ctx, packet.status(), running, token));
        }
    }

    private void answer(ChannelHandlerContext ctx, Status received, SaslClient running, byte @Nullable [] token) {
        if (received == Status.IN_PROGRESS) {
            send(ctx, token);
        } else {
            end(ctx, running.isComplete() ? "" : "login failed: the other member has not proven its identity");
        }
    }

    private void end(ChannelHandlerContext ctx, String failure) {
        Consumer<String> waiting = done;
        if (waiting == null) {
            return;
        }
        done = null;
        if (timer != null) {
            timer.cancel(false);
        }
        if (!working) {
            dispose();
        }
        waiting.accept(failure);
        if (failure.isEmpty()) {
            ctx.pipeline().remove(this);
        }
    }

    private void dispose() {
        SaslClient used = mechanism;
        if (used != null) {
            try {
                used.dispose();
            } catch (SaslException e) {
                LOG.debug("cannot dispose of the SASL mechanism cause={}", e.toString());
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        end(ctx, "connection closed during the login");
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        SSLException refusal = PeerTls.failureIn(cause);
        if (refusal == null) {
            ServerEventLoop.report(ctx, cause);
        }
        end(ctx, refusal == null ? "login failed: " + cause.getMessage() : PeerTls.textOf(refusal));
        ctx.close();
    }
}
