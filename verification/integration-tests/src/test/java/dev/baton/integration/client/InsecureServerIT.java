package dev.baton.integration.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.ConnectionDiagnostics;
import dev.baton.client.SaslOptions;
import dev.baton.client.TlsOptions;
import dev.baton.client.error.AuthFailedException;
import dev.baton.client.error.BatonException;
import dev.baton.client.event.ConnectionState;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.RealBackEnd;
import dev.baton.testing.harness.ServerLogs;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests clients that request TLS or SASL from a server without it. The client reports the reason and does not connect
 * insecurely.
 *
 * <p>{@link SecureIT} tests servers with TLS and SASL. Every build runs a Baton ensemble; {@code -Dbaton.full=true}
 * adds the other servers.
 */
@Timeout(120)
@ExtendWith(ServerLogs.class)
class InsecureServerIT {
    static Stream<BackEnd> backEnds() {
        return Boolean.getBoolean("baton.full")
                ? Stream.of(RealBackEnd.values())
                : Stream.of(RealBackEnd.BATON_ENSEMBLE);
    }

    @ParameterizedTest
    @MethodSource("backEnds")
    void aClientThatAsksForTlsIsNotConnectedAndSeesWhy(BackEnd on) {
        ClientOptions options = ClientOptions.of(on.connectString()).withTls(TlsOptions.DEFAULT);
        try (BatonClient client = BatonClient.connect(options)) {
            await("a failure")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> client.diagnostics().timeline().stream()
                            .map(ConnectionDiagnostics.Entry::event)
                            .anyMatch(what -> what.contains("TLS")));
            assertThat(client.state()).isEqualTo(ConnectionState.CONNECTING);
            assertThatThrownBy(() -> client.withTimeout(Duration.ofMillis(100)).getData("/"))
                    .isInstanceOf(BatonException.class)
                    .hasMessageContaining("last failure")
                    .hasMessageContaining("TLS");
        }
    }

    @ParameterizedTest
    @MethodSource("backEnds")
    void aClientThatAsksForSaslEnds(BackEnd on) {
        ClientOptions options =
                ClientOptions.of(on.connectString()).withSasl(SaslOptions.digestMd5("bob", "bobsecret"));
        try (BatonClient client = BatonClient.connect(options)) {
            assertThatThrownBy(() -> client.getData("/"))
                    .isInstanceOf(AuthFailedException.class)
                    .hasMessageContaining("sasl");
        }
    }
}
