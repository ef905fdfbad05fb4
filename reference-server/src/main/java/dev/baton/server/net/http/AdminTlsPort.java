package dev.baton.server.net.http;

import dev.baton.data.AclId;
import dev.baton.server.driver.LogRateLimiter;
import dev.baton.server.net.tls.CertificateIdentity;
import dev.baton.server.net.tls.TlsPort;
import dev.baton.server.net.tls.TlsRefusal;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.AttributeKey;
import java.util.List;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether an operator's connection to the admin port is admitted after its TLS handshake.
 *
 * @param lines rate-limits the log lines about refused connections
 */
record AdminTlsPort(Channel channel, AdminHttpServer.Tls tls, LogRateLimiter lines) implements TlsPort {
    private static final Logger LOG = LoggerFactory.getLogger(AdminTlsPort.class);
    private static final AttributeKey<List<AclId>> IDENTITIES = AttributeKey.valueOf("baton.admin.identities");
    private static final long TIME_MILLIS_MAX = 10_000;

    /** Returns the identities authenticated by the operator's certificate. */
    static List<AclId> identities(Channel channel) {
        List<AclId> proved = channel.attr(IDENTITIES).get();
        return proved == null ? List.of() : proved;
    }

    @Override
    public boolean admitsPlain() {
        return tls.admitsPlain();
    }

    @Override
    public long detectionMillis() {
        return TIME_MILLIS_MAX;
    }

    @Override
    public long handshakeMillis() {
        return TIME_MILLIS_MAX;
    }

    @Override
    public void admit(ChannelHandlerContext before, @Nullable SSLSession session) {
        if (session != null) {
            channel.attr(IDENTITIES).set(CertificateIdentity.of(session, tls.identity()));
        }
    }

    @Override
    public void refuse(TlsRefusal reason, String detail) {
        if (lines.tryPass()) {
            LOG.warn("HTTP connection refused client={} reason={} {}", channel.remoteAddress(), reason, detail);
        }
    }
}
