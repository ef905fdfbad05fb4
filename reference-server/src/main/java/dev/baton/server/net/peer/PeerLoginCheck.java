package dev.baton.server.net.peer;

import dev.baton.server.auth.SaslStep;
import dev.baton.server.net.FrameBuffer;
import dev.baton.server.net.sasl.KerberosAcceptor;
import dev.baton.server.net.sasl.KerberosInitiator;
import dev.baton.server.net.sasl.SaslExchange;
import dev.baton.server.zab.wire.LoginPacket;
import dev.baton.server.zab.wire.LoginPacket.Status;
import dev.baton.server.zab.wire.QuorumFrames;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import io.netty.channel.socket.SocketChannel;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the login of a member that has connected. It is part of the connection's state. The mechanism runs on another
 * thread, and meanwhile this member reads nothing from the connection.
 *
 * @protocol quorum-wire.md#10-optional-security-layers
 */
final class PeerLoginCheck {
    private static final byte[] NO_TOKEN = new byte[0];

    /** The state of a login. */
    enum Result {
        /** More bytes are needed, or a step is in progress. */
        INCOMPLETE,
        /** The member has proven its identity, or needs no login. */
        PASSED,
        REFUSED
    }

    private final SocketChannel channel;
    private final PeerSecurity.@Nullable Sasl sasl;
    private final PeerNetwork network;
    private final Consumer<byte[]> replies;
    private final Runnable proceed;
    private @Nullable SaslExchange exchange;
    private boolean working;
    private Result result;
    private String refusal = "";

    /**
     * @param replies receives the bytes to send to the peer
     * @param proceed runs after each step of the check, and feeds the received bytes to the check again
     */
    PeerLoginCheck(SocketChannel channel, PeerNetwork network, Consumer<byte[]> replies, Runnable proceed) {
        this.channel = channel;
        this.network = network;
        this.sasl = network.settings().security().sasl();
        this.replies = replies;
        this.proceed = proceed;
        this.result = sasl == null ? Result.PASSED : Result.INCOMPLETE;
    }

    /** Returns whether the peer has sent the first packet of its login. */
    boolean hasBegun() {
        return exchange != null;
    }

    /** Returns why the login was refused. */
    String refusal() {
        return refusal;
    }

    /**
     * Processes the next received packet of the login.
     *
     * @throws dev.baton.wire.io.MalformedRecordException if the bytes are not a login packet
     */
    Result take(FrameBuffer frames) {
        if (sasl == null || result != Result.INCOMPLETE || working || frames.readable() < Long.BYTES) {
            return result;
        }
        if (exchange == null && !LoginPacket.begins(frames.array(), frames.position())) {
            refusal = "no login; the peer needs quorum.auth.learnerRequireSasl=true";
            result = sasl.required() ? Result.REFUSED : Result.PASSED;
            return result;
        }
        int length = LoginPacket.packetBytes(frames.array(), frames.position(), frames.position() + frames.readable());
        if (length != QuorumFrames.INCOMPLETE) {
            LoginPacket packet = LoginPacket.read(new WireReader(frames.array(), frames.position(), length));
            frames.skip(length);
            check(sasl, packet);
        }
        return result;
    }

    private void check(PeerSecurity.Sasl settings, LoginPacket packet) {
        SaslExchange running = exchange == null ? new SaslExchange(settings.accepted()) : exchange;
        exchange = running;
        working = true;
        channel.config().setAutoRead(false);
        network.loginChecks.check(channel, channel, () -> {}, () -> running.step(packet.token()), step -> {
            working = false;
            if (channel.isActive()) {
                answer(settings, running, step);
                channel.config().setAutoRead(true);
                proceed.run();
            }
        });
    }

    private void answer(PeerSecurity.Sasl settings, SaslExchange running, SaslStep step) {
        String user = step.user();
        if (step.failed()) {
            refusal = running.failure();
        } else if (user != null) {
            refusal = objectionTo(user, settings, network.settings());
        }
        if (!refusal.isEmpty()) {
            result = Result.REFUSED;
            replies.accept(bytes(Status.ERROR, NO_TOKEN));
        } else if (user == null) {
            replies.accept(bytes(Status.IN_PROGRESS, step.token()));
        } else {
            result = Result.PASSED;
            replies.accept(bytes(Status.SUCCESS, step.token()));
        }
    }

    private static String objectionTo(String user, PeerSecurity.Sasl settings, PeerSettings members) {
        if (!(settings.accepted() instanceof KerberosAcceptor)) {
            return "";
        }
        String own = settings.login() instanceof KerberosInitiator login ? login.principal() : null;
        return objectionTo(user, own, members);
    }

    /**
     * Returns why a Kerberos principal cannot belong to a member, or an empty string if it can. The principal must
     * contain the host of a member. A principal without a host must be this member's own, if this member has one, since
     * any user of the realm could otherwise log in.
     *
     * @param own this member's principal, or null if it does not authenticate to others
     */
    static String objectionTo(String principal, @Nullable String own, PeerSettings members) {
        int slash = principal.indexOf('/');
        if (slash < 0) {
            return own == null || own.equals(principal)
                    ? ""
                    : "principal " + principal + " has no host, and is not the principal of this member";
        }
        int at = principal.lastIndexOf('@');
        String host = principal.substring(slash + 1, at < slash ? principal.length() : at);
        return members.hasHost(host) ? "" : "principal " + principal + " is not for the host of a member";
    }

    private static byte[] bytes(Status status, byte @Nullable [] token) {
        WireWriter out = new WireWriter();
        new LoginPacket(status, token).writeTo(out);
        return out.toByteArray();
    }
}
