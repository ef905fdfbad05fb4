package dev.baton.server.net.peer;

import dev.baton.server.net.tls.CertificateNames;
import dev.baton.server.net.tls.HandshakeWork;
import dev.baton.server.net.tls.TlsDetector;
import dev.baton.server.net.tls.TlsHandler;
import dev.baton.server.net.tls.TlsHandshakeLimiter;
import dev.baton.server.net.tls.TlsPort;
import dev.baton.server.net.tls.TlsRefusal;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Adds TLS to the connections between members, in both directions. Confined to the event loop. */
final class PeerTls {
    private final PeerSecurity.Tls settings;
    private final int handshakeMillis;
    private final PeerNetwork network;
    private final TlsHandshakeLimiter handshakes;

    PeerTls(PeerNetwork network, PeerSecurity.Tls settings, int handshakeMillis) {
        this.settings = settings;
        this.handshakeMillis = handshakeMillis;
        this.network = network;
        // Handshakes need no limit of their own, because each port already limits its anonymous connections.
        // Those of members go first, so that a failover does not wait for the handshakes of strangers.
        this.handshakes = new TlsHandshakeLimiter(
                settings.accepting(),
                0,
                network.eventLoop.workerThreads("baton-peer-tls"),
                network.anonymous::hasHostOfMember);
    }

    /**
     * Adds TLS to an accepted connection whose other handlers are already in place. They receive only decrypted bytes.
     */
    void accept(SocketChannel channel) {
        channel.pipeline().addFirst(new TlsDetector(handshakes, new Accepted(channel)));
    }

    /** The TLS policy for one accepted connection. */
    private final class Accepted implements TlsPort {
        private final SocketChannel channel;

        private Accepted(SocketChannel channel) {
            this.channel = channel;
        }

        @Override
        public boolean admitsPlain() {
            return settings.admitsPlain();
        }

        @Override
        public long detectionMillis() {
            return Math.min(settings.detectionMillis(), handshakeMillis);
        }

        @Override
        public long handshakeMillis() {
            return handshakeMillis;
        }

        /** Does nothing, because the connection has had its handler from the start. */
        @Override
        public void admit(ChannelHandlerContext before, @Nullable SSLSession session) {}

        @Override
        public void refuse(TlsRefusal reason, String detail) {
            switch (reason) {
                case TIMEOUT -> add(PeerRefusalReason.HANDSHAKE_TIMEOUT, "no TLS handshake");
                case NOT_TLS ->
                    add(
                            PeerRefusalReason.NOT_TLS,
                            "set sslQuorum=true on the peer, or portUnification=true on this member");
                case HANDSHAKE -> add(PeerRefusalReason.TLS_HANDSHAKE, detail);
                case HANDSHAKE_LIMIT, RENEGOTIATION -> add(PeerRefusalReason.TLS_HANDSHAKE, reason.name());
            }
        }

        private void add(PeerRefusalReason reason, String detail) {
            network.refused(reason, channel.remoteAddress(), detail);
        }
    }

    /**
     * Starts TLS on a connection that this member has opened, if it is configured to.
     *
     * @param host the host that the other member's certificate must contain
     * @param done called with the reason for a failure, or with an empty string on success
     */
    void connect(SocketChannel channel, String host, int timeoutMillis, Consumer<String> done) {
        if (!settings.connects()) {
            done.accept("");
            return;
        }
        int port = channel.remoteAddress().getPort();
        HandshakeWork work = handshakes.workFor(channel);
        work.createEngine(
                () -> settings.connecting().engineTo(host, port, settings.checksHost()),
                engine -> shakeHands(channel, work, engine, timeoutMillis, done));
    }

    private static void shakeHands(
            SocketChannel channel,
            HandshakeWork work,
            @Nullable SSLEngine engine,
            int timeoutMillis,
            Consumer<String> done) {
        if (engine == null || !channel.isActive()) {
            done.accept(channel.isActive() ? "this member's certificate is unusable" : "connection closed");
            return;
        }
        TlsHandler tls = new TlsHandler(engine, work, Math.max(1, timeoutMillis));
        channel.pipeline().addFirst(tls);
        tls.handshakeFuture().addListener(ended -> done.accept(ended.isSuccess() ? "" : textOf(ended.cause())));
        channel.config().setAutoRead(true);
    }

    /** Returns a short reason for a failure, taken from the root cause, which is the most specific. */
    static String textOf(Throwable cause) {
        if (cause instanceof SslHandshakeTimeoutException) {
            return "no response to the TLS handshake";
        }
        if (cause instanceof NotSslRecordException) {
            return "does not use TLS";
        }
        if (cause instanceof ClosedChannelException) {
            return "connection closed during the TLS handshake";
        }
        Throwable first = cause;
        while (first.getCause() != null) {
            first = first.getCause();
        }
        return "TLS: " + first.getMessage();
    }

    /**
     * Returns the cause if a TLS failure closed the connection, for example because the other side refuses the
     * certificate.
     */
    static @Nullable SSLException failureIn(Throwable cause) {
        if (cause instanceof SSLException failure) {
            return failure;
        }
        return cause.getCause() instanceof SSLException failure ? failure : null;
    }

    /**
     * Returns whether the certificate of an accepted connection may belong to the member with the given server ID. The
     * certificate must contain a host from that member's server entry. An unlisted member has no entry, so any trusted
     * certificate is enough, unless all members share one certificate. A connection without TLS or without a
     * certificate passes, since the settings have already allowed it.
     */
    static boolean mayBelongTo(long sid, SocketChannel channel, PeerSettings members) {
        PeerSecurity.Tls settings = members.security().tls();
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null || settings == null || !settings.checksCallers()) {
            return true;
        }
        boolean listed = members.isPeer(sid);
        if (!listed && !settings.sharedCertificate()) {
            return true;
        }
        List<String> hosts = members.member(listed ? sid : members.self()).hosts();
        try {
            Certificate[] chain = tls.engine().getSession().getPeerCertificates();
            return chain[0] instanceof X509Certificate own
                    && hosts.stream().anyMatch(host -> CertificateNames.include(own, host));
        } catch (SSLPeerUnverifiedException e) {
            return true;
        }
    }

    /** Returns whether a connection uses TLS. */
    static boolean isUsedBy(SocketChannel channel) {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    void close() {
        handshakes.close();
    }
}
