package dev.baton.server.net.client;

import dev.baton.server.net.tls.CertificateIdentity;
import dev.baton.server.net.tls.TlsPort;
import dev.baton.server.net.tls.TlsRefusal;
import io.netty.channel.ChannelHandlerContext;
import java.util.List;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Admits a client after its TLS handshake, with the identity from its certificate.
 *
 * @param admitsPlain whether the port also admits clients without TLS
 */
record ClientTlsPort(
        ClientAcceptor acceptor,
        ClientSecurity.Tls tls,
        ClientAcceptor.PendingConnection connection,
        boolean admitsPlain)
        implements TlsPort {
    @Override
    public long detectionMillis() {
        return Math.min(tls.detectionMillis(), acceptor.limits().handshakeMillis());
    }

    @Override
    public long handshakeMillis() {
        return acceptor.limits().handshakeMillis() - acceptor.ageMillis(connection);
    }

    @Override
    public void admit(ChannelHandlerContext before, @Nullable SSLSession session) {
        // The timeout starts again after a TLS handshake, which may have waited for the server for longer than that.
        ClientHandler handler = session == null
                ? acceptor.admit(connection, List.of(), handshakeMillis())
                : acceptor.admit(
                        connection,
                        CertificateIdentity.of(session, tls.identity()),
                        acceptor.limits().handshakeMillis());
        before.pipeline().addAfter(before.name(), null, handler);
        handler.channelActive(before.pipeline().context(handler));
    }

    @Override
    public void refuse(TlsRefusal reason, String detail) {
        RefusalReason refusal = switch (reason) {
            case TIMEOUT -> RefusalReason.HANDSHAKE_TIMEOUT;
            case NOT_TLS -> RefusalReason.NOT_TLS;
            case HANDSHAKE -> RefusalReason.TLS_HANDSHAKE;
            case HANDSHAKE_LIMIT -> RefusalReason.HANDSHAKE_LIMIT;
            case RENEGOTIATION -> RefusalReason.RENEGOTIATION;
        };
        acceptor.refusals().add(refusal, connection.remote(), detail);
    }
}
