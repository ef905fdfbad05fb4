package dev.baton.client.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks host name verification against a certificate, without using sockets. */
@Timeout(60)
class TlsEnginesTest {
    private static final int BUFFER_BYTES = 1 << 17;

    private final TestCertificates server = TestCertificates.selfSigned("server", "zk1.example.com");

    @ParameterizedTest
    @ValueSource(strings = {"zk1.example.com", "zk1.example.com.", "ZK1.example.com"})
    void acceptsEachFormOfAHostName(String host) throws SSLException {
        assertThat(shakeHands(host).getSession().isValid()).isTrue();
    }

    @Test
    void refusesAnotherHost() {
        assertThatThrownBy(() -> shakeHands("zk2.example.com"))
                .isInstanceOf(SSLException.class)
                .hasMessageContaining("zk2.example.com");
    }

    private SSLEngine shakeHands(String host) throws SSLException {
        SSLContext trusting = TestCertificates.selfSigned("client").serverContext(server.certificate());
        SSLEngine own = new TlsEngines(() -> trusting, true, List.of(), List.of()).engine(host, 1);
        SSLEngine other = server.serverContext().createSSLEngine();
        other.setUseClientMode(false);
        own.beginHandshake();
        other.beginHandshake();
        ByteBuffer toOther = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer toOwn = ByteBuffer.allocate(BUFFER_BYTES);
        while (own.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
            step(own, toOwn, toOther);
            step(other, toOther, toOwn);
        }
        return own;
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        switch (engine.getHandshakeStatus()) {
            case NEED_TASK -> engine.getDelegatedTask().run();
            case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
            case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
                in.flip();
                engine.unwrap(in, ByteBuffer.allocate(BUFFER_BYTES));
                in.compact();
            }
            case FINISHED, NOT_HANDSHAKING -> {
                // This side of the handshake has nothing to do.
            }
        }
    }
}
