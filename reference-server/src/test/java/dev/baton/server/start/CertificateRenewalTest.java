package dev.baton.server.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.net.peer.PeerSecurity;
import dev.baton.server.net.tls.TlsMaterial;
import dev.baton.server.net.tls.TlsMaterialException;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.PeerOptions;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which changed files a member accepts when all its ports share one certificate, as in the Helm chart. */
class CertificateRenewalTest {
    @TempDir
    private Path dir;

    private int changes;

    @BeforeEach
    void installFiles() throws IOException {
        install("key.pem", "member.pem");
        install("trust.pem", "trusted.pem");
    }

    private void install(String file, String sample) throws IOException {
        Path target = Files.write(dir.resolve(file), Files.readAllBytes(Path.of("src/test/resources/tls", sample)));
        Files.setLastModifiedTime(target, FileTime.fromMillis(10_000L * ++changes));
    }

    private ServerOptions options(String ownHost) {
        return ServerOptions.DEFAULT
                .withEnsembleConfig(
                        EnsembleConfig.of(
                                List.of(EnsembleMember.of(1, ownHost, 1, 2), EnsembleMember.of(2, "b", 1, 2))),
                        1)
                .with(PeerOptions.SSL_QUORUM, true)
                .with("ssl.quorum.keyStore.location", dir.resolve("key.pem").toString())
                .with("ssl.quorum.trustStore.location", dir.resolve("trust.pem").toString())
                .with(AdminOptions.FORCE_HTTPS, true)
                .with(SecurityOptions.SECURE_CLIENT_PORT, 0)
                .with("ssl.keyStore.location", dir.resolve("key.pem").toString())
                .with("ssl.trustStore.location", dir.resolve("trust.pem").toString());
    }

    private static List<TlsMaterial> ports(ServerOptions options) {
        PeerSecurity.Tls members =
                PeerSecurityMapper.security(options, warning -> {}).tls();
        return List.of(
                members.accepting(),
                members.connecting(),
                AdminTls.settings(options).material(),
                ClientTls.material(options, warning -> {}));
    }

    private static void assertStale(List<TlsMaterial> ports, boolean expected) throws TlsMaterialException {
        for (TlsMaterial port : ports) {
            port.engine();
            assertThat(port.isStale()).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "key.pem, issued.pem, is not trusted",
        "key.pem, other.pem, does not name the host 127.0.0.1",
        "trust.pem, authority.pem, is not trusted"
    })
    void filesThatMembersWouldRefuseWaitUntilTheyAreCorrected(String file, String sample, String reason)
            throws Exception {
        ServerOptions options = options("127.0.0.1");
        List<TlsMaterial> ports = ports(options);

        install(file, sample);
        assertStale(ports, true);
        assertThat(TlsStores.refusedByMembers(options).get("ssl.quorum.keyStore.location"))
                .contains(reason);

        install("key.pem", "issued.pem");
        install("trust.pem", "authority.pem");
        assertStale(ports, false);
        assertThat(TlsStores.refusedByMembers(options)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, false", "0.0.0.0, true"})
    void aNameThatIsNotVerifiedOrNotKnownMayChange(String ownHost, boolean verified) throws Exception {
        ServerOptions options = options(ownHost).with(PeerOptions.HOSTNAME_VERIFICATION, verified);
        List<TlsMaterial> ports = ports(options);
        install("key.pem", "other.pem");
        assertStale(ports, false);
        assertThat(TlsStores.refusedByMembers(options)).isEmpty();
    }

    @Test
    void aMemberThatTrustsOnlyTheOthersCanStillRenew() throws Exception {
        install("trust.pem", "other.pem");
        List<TlsMaterial> ports = ports(options("127.0.0.1"));
        install("key.pem", "stranger.pem");
        assertStale(ports, false);
    }

    @Test
    void anExpiredCertificateDoesNotReplaceAValidOneOnTheClientPort() throws Exception {
        TlsMaterial port = ClientTls.material(options("127.0.0.1").with(PeerOptions.SSL_QUORUM, false), warning -> {});
        install("key.pem", "expired.pem");
        assertThat(port.expires()).isInTheFuture();
        assertThat(port.isStale()).isTrue();
    }
}
