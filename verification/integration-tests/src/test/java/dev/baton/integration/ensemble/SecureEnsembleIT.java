package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.APACHE;
import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.baton.integration.harness.ClientKind;
import dev.baton.integration.harness.ClientUnderTest;
import dev.baton.integration.harness.KeyStores;
import dev.baton.integration.harness.Terminal;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest.Part;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests TLS and SASL between members of Baton and Apache ZooKeeper.
 *
 * <p>Each build runs one mixed ensemble; {@code -Dbaton.full=true} runs all.
 */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class SecureEnsembleIT {
    private static final String FULL = "baton.full";

    @TempDir
    static Path dir;

    private static Path members;
    private static Path trusted;
    private static Path stranger;
    private static Path jaas;

    @BeforeAll
    static void createFiles() throws IOException {
        members = KeyStores.selfSigned(dir.resolve("members.p12"), "member", "dns:localhost,ip:127.0.0.1");
        stranger = KeyStores.selfSigned(dir.resolve("stranger.p12"), "stranger", "dns:localhost,ip:127.0.0.1");
        trusted = KeyStores.trusting(dir.resolve("trusted.p12"), members);
        jaas = Files.writeString(dir.resolve("jaas.conf"), """
            QuorumServer {
                org.apache.zookeeper.server.auth.DigestLoginModule required user_member="secret";
            };
            QuorumLearner {
                org.apache.zookeeper.server.auth.DigestLoginModule required username="member" password="secret";
            };
            """);
    }

    private static ServerSettings withTls(ServerSettings settings, Path key, boolean connects, boolean admitsPlain) {
        return settings.withConfig("sslQuorum", String.valueOf(connects))
                .withConfig("portUnification", String.valueOf(admitsPlain))
                .withConfig("ssl.quorum.keyStore.location", key.toString())
                .withConfig("ssl.quorum.keyStore.password", KeyStores.PASSWORD)
                .withConfig("ssl.quorum.trustStore.location", trusted.toString())
                .withConfig("ssl.quorum.trustStore.password", KeyStores.PASSWORD);
    }

    /** Apache ZooKeeper logs in with DIGEST-MD5 only if its FIPS mode is off. */
    private static ServerSettings withSasl(ServerSettings settings, boolean learner, boolean server) {
        return settings.withConfig("quorum.auth.enableSasl", "true")
                .withConfig("quorum.auth.learnerRequireSasl", String.valueOf(learner))
                .withConfig("quorum.auth.serverRequireSasl", String.valueOf(server))
                .withProperty("java.security.auth.login.config", jaas.toString())
                .withProperty("zookeeper.fips-mode", "false");
    }

    static Stream<Arguments> ensembles() {
        UnaryOperator<ServerSettings> tls = settings -> withTls(settings, members, true, false);
        UnaryOperator<ServerSettings> sasl = settings -> withSasl(settings, true, true);
        UnaryOperator<ServerSettings> both = settings -> sasl.apply(tls.apply(settings));
        Stream<Arguments> always = Stream.of(arguments(List.of(APACHE, APACHE, BATON), "TLS and SASL", both));
        Stream<Arguments> full = Stream.of(
                arguments(List.of(BATON, BATON, APACHE), "TLS and SASL", both),
                arguments(List.of(APACHE, APACHE, BATON), "TLS", tls),
                arguments(List.of(BATON, BATON, APACHE), "TLS", tls),
                arguments(List.of(APACHE, APACHE, BATON), "SASL", sasl),
                arguments(List.of(BATON, BATON, APACHE), "SASL", sasl),
                arguments(List.of(BATON, BATON, BATON), "TLS and SASL", both));
        return Boolean.getBoolean(FULL) ? Stream.concat(always, full) : always;
    }

    /**
     * Checks that the ensemble serves under two leaders: first the last member, and then a member of the other server
     * product, if there is one.
     */
    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("ensembles")
    void membersOfBothKindsServeTogether(List<Part> parts, String name, UnaryOperator<ServerSettings> security)
            throws IOException, InterruptedException {
        try (EnsembleUnderTest ensemble = EnsembleUnderTest.of(parts, security).start()) {
            if (name.startsWith("TLS")) {
                expiryIsReported(ensemble);
            }
            EnsembleChecks.servesWithTwoLeaders(ensemble);
            aBackupFollows(ensemble);
        }
    }

    /** The backup observer uses a member's certificate and credentials. */
    private static void aBackupFollows(EnsembleUnderTest ensemble) throws IOException, InterruptedException {
        Path home = Files.createTempDirectory(dir, "backup");
        Path config = Files.writeString(
                home.resolve("zoo.cfg"),
                Files.readString(ensemble.member(3).configFile()) + "\njava.security.auth.login.config=" + jaas + "\n");
        Terminal terminal = new Terminal(Map.of("CONNECT", ensemble.connectString(), "TIMEOUT", "20"));
        try (BackupFollower follower =
                new BackupFollower(ensemble, terminal, home.resolve("observer"), home, "--config", config.toString())) {
            terminal.run("create", "/followed", "1");
            follower.awaitValue("/followed", "1");
        }
        assertThat(ensemble.running())
                .allSatisfy(member -> assertThat(member.log()).doesNotContain("disagree on the membership"));
    }

    /**
     * Checks that the members report the upcoming expiry of their certificates, which are valid for two days in this
     * test.
     */
    private static void expiryIsReported(EnsembleUnderTest ensemble) {
        ensemble.running().stream()
                .filter(member -> member.kind() == ServerProduct.BATON)
                .forEach(member -> await().atMost(Duration.ofSeconds(30))
                        .until(() -> member.log().contains("certificate expires in=1d file=" + members)));
    }

    /** An Apache member cannot join Baton members with a certificate that they do not trust. */
    @Test
    @EnabledIfSystemProperty(named = FULL, matches = "true")
    void aMemberWithoutATrustedCertificateIsRefused() {
        try (EnsembleUnderTest ensemble = EnsembleUnderTest.of(
                List.of(BATON, BATON, APACHE), settings -> withTls(settings, members, true, false))) {
            ensemble.configure(3, settings -> withTls(settings, stranger, true, false));
            ensemble.member(1).spawn();
            ensemble.member(2).spawn();
            ensemble.awaitServing();
            ensemble.member(3).spawn();
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> ensemble.member(1).log().contains("reason=TLS_HANDSHAKE peer=/127.0.0.1:"));
            await().during(Duration.ofSeconds(5))
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> !ensemble.member(3).serves());
        }
    }

    /** Follows the migration steps in Apache ZooKeeper's documentation while a client writes. */
    @ParameterizedTest
    @MethodSource("mixed")
    @EnabledIfSystemProperty(named = FULL, matches = "true")
    void anEnsembleChangesToTlsWithoutAPause(List<Part> parts) {
        try (EnsembleUnderTest ensemble =
                        EnsembleUnderTest.of(parts, settings -> settings).start();
                ClientUnderTest client = ClientKind.BATON.connect(ensemble.connectString())) {
            client.create(Ledger.BASE, "");
            try (Ledger ledger = Ledger.open(ensemble.connectString(), 1)) {
                for (UnaryOperator<ServerSettings> step : List.<UnaryOperator<ServerSettings>>of(
                        settings -> withTls(settings, members, false, true),
                        settings -> withTls(settings, members, true, true),
                        settings -> withTls(settings, members, true, false))) {
                    for (int id = 1; id <= ensemble.size(); id++) {
                        ledger.awaitProgress(30);
                        ensemble.kill(id);
                        ensemble.configure(id, step);
                        ensemble.restart(id);
                    }
                }
                ledger.awaitProgress(30);
                ledger.stop();
                EnsembleChecks.nothingLost(ensemble, ledger.acknowledged());
            }
            EnsembleChecks.equalTrees(ensemble);
        }
    }

    static Stream<List<Part>> mixed() {
        return Stream.of(List.of(APACHE, BATON, APACHE), List.of(BATON, APACHE, BATON));
    }
}
