package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.PeerOptions;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests ensembles whose members use TLS and SASL with each other. */
@ResourceLock("log of refused members")
@Timeout(300)
@Order(2) // This class is slow, so it starts early.
class SecureEnsembleTest {
    private static final long[] ALL = {1, 2, 3};
    private static final Path FILES = Path.of("src/test/resources/tls");

    @TempDir
    static Path dir;

    private ChangingEnsemble ensemble;
    private EnsembleWriters writers;

    @BeforeEach
    void begin() throws IOException {
        ensemble = new ChangingEnsemble(Files.createTempDirectory(dir, "ensemble"));
        writers = new EnsembleWriters(ensemble);
        Files.writeString(jaas(), """
            QuorumServer {
                org.apache.zookeeper.server.auth.DigestLoginModule required user_member="secret";
            };
            QuorumLearner {
                org.apache.zookeeper.server.auth.DigestLoginModule required username="member" password="secret";
            };
            """);
    }

    @AfterEach
    void end() throws InterruptedException {
        writers.stop();
        ensemble.close();
    }

    private static Path jaas() {
        return dir.resolve("jaas.conf");
    }

    private static ServerOptions withTls(ServerOptions options, String key, boolean connects, boolean admitsPlain) {
        return options.with(PeerOptions.SSL_QUORUM, connects)
                .with(PeerOptions.PORT_UNIFICATION, admitsPlain)
                .with("ssl.quorum.keyStore.location", FILES.resolve(key).toString())
                .with(
                        "ssl.quorum.trustStore.location",
                        FILES.resolve("member.pem").toString());
    }

    private static ServerOptions withSasl(ServerOptions options, boolean learner, boolean server) {
        return options.with(PeerOptions.SASL, true)
                .with(PeerOptions.LEARNER_REQUIRES_SASL, learner)
                .with(PeerOptions.SERVER_REQUIRES_SASL, server)
                .with(SecurityOptions.JAAS_CONFIG, jaas().toString());
    }

    private void start(long id, UnaryOperator<ServerOptions> settings) {
        ensemble.start(id, ensemble.list(ALL), settings);
    }

    static Stream<Arguments> changes() {
        UnaryOperator<ServerOptions> plain = options -> options;
        return Stream.of(
                arguments(
                        "TLS",
                        List.<UnaryOperator<ServerOptions>>of(
                                plain,
                                options -> withTls(options, "member.pem", false, true),
                                options -> withTls(options, "member.pem", true, true),
                                options -> withTls(options, "member.pem", true, false))),
                arguments(
                        "SASL",
                        List.<UnaryOperator<ServerOptions>>of(
                                plain,
                                options -> withSasl(options, false, false),
                                options -> withSasl(options, true, false),
                                options -> withSasl(options, true, true))));
    }

    /** Restarts every member at each step of the migration, while clients write through all members. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("changes")
    @Tag("extended")
    void aRollingChangeLosesNoWrite(String name, List<UnaryOperator<ServerOptions>> steps) throws InterruptedException {
        for (long id : ALL) {
            start(id, steps.get(0));
        }
        ensemble.awaitServing(ALL);
        for (long id : ALL) {
            writers.writeThrough(id);
        }
        for (UnaryOperator<ServerOptions> step : steps.subList(1, steps.size())) {
            for (long id : ALL) {
                writers.awaitProgress();
                ensemble.stop(id);
                start(id, step);
                ensemble.awaitServing(ALL);
            }
        }
        writers.awaitProgress();
        writers.stop();
        for (long id : ALL) {
            writers.assertNothingLost(id);
        }
    }

    /** Each direction has its own authority, so a store that is used in the wrong direction fails the handshake. */
    private static ServerOptions withSinglePurposes(ServerOptions options, Path clientKey) {
        return withTls(options, "server-only.pem", true, false)
                .with(
                        "ssl.quorum.trustStore.location",
                        FILES.resolve("server-authority.pem").toString())
                .with("ssl.quorum.client.keyStore.location", clientKey.toString())
                .with(
                        "ssl.quorum.server.trustStore.location",
                        FILES.resolve("client-authority.pem").toString())
                .with(AdminOptions.ENABLED, true)
                .with(AdminOptions.PORT, 0);
    }

    @Test
    void membersConnectWithSinglePurposeCertificatesAndReloadThem() throws IOException {
        Path clientOnly = FILES.resolve("client-only.pem");
        Path renewed = Files.copy(FILES.resolve("server-only.pem"), dir.resolve("renewed.pem"));
        start(1, options -> withSinglePurposes(options, clientOnly));
        start(2, options -> withSinglePurposes(options, clientOnly));
        start(3, options -> withSinglePurposes(options, renewed));
        ensemble.awaitServing(1, 2);
        ensemble.create(1, "/before");
        assertThat(ensemble.server(3).status().isServing()).isFalse();

        Files.copy(clientOnly, renewed, StandardCopyOption.REPLACE_EXISTING);
        ensemble.awaitServing(ALL);

        assertThat(ensemble.children(3)).containsExactly("before");
        assertThat(firstExpiry(3))
                .as("the client certificate expires ten years before the other")
                .isCloseTo(Instant.parse("2110-01-01T00:00:00Z"), within(1, ChronoUnit.DAYS));
    }

    @Test
    @Tag("extended")
    void anUntrustedRenewalIsReportedAndTheEnsembleSurvivesAnElection() throws IOException {
        Path key = Files.copy(FILES.resolve("member.pem"), dir.resolve("shared.pem"));
        for (long id : ALL) {
            start(
                    id,
                    options -> withTls(options, key.toString(), true, false)
                            .with(AdminOptions.ENABLED, true)
                            .with(AdminOptions.PORT, 0));
        }
        long leader = ensemble.awaitServing(ALL);

        Files.copy(FILES.resolve("stranger.pem"), key, StandardCopyOption.REPLACE_EXISTING);
        await().atMost(ChangingEnsemble.LIMIT)
                .until(() -> metric(leader, "baton_condition{condition=\"certificate-rejected\"") == 1);

        ensemble.stop(leader);
        long[] others = LongStream.of(ALL).filter(id -> id != leader).toArray();
        await().atMost(ChangingEnsemble.LIMIT).until(() -> ensemble.awaitServing(others) != leader);
        ensemble.create(others[0], "/after");
    }

    private Instant firstExpiry(long id) throws IOException {
        return Instant.now().plusSeconds((long) metric(id, "baton_certificate_expiry_seconds"));
    }

    private double metric(long id, String name) throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + ensemble.server(id).adminPort() + "/metrics");
        try (InputStream metrics = uri.toURL().openStream()) {
            String line = new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(text -> text.startsWith(name))
                    .findFirst()
                    .orElseThrow();
            return Double.parseDouble(line.substring(line.indexOf(' ')));
        }
    }

    /** The others do not trust member 3's certificate, so member 1 has no quorum when member 2 stops. */
    @Test
    void aMemberWithoutATrustedCertificateHasNoVote() {
        start(1, options -> withSasl(withTls(options, "member.pem", true, false), true, true));
        start(2, options -> withSasl(withTls(options, "member.pem", true, false), true, true));
        start(3, options -> withSasl(withTls(options, "stranger.pem", true, false), true, true));
        ensemble.awaitServing(1, 2);
        ensemble.create(1, "/both");
        ensemble.stop(2);
        await().atMost(ChangingEnsemble.LIMIT)
                .until(() -> !ensemble.server(1).status().isServing());
        await().during(Duration.ofSeconds(3))
                .atMost(ChangingEnsemble.LIMIT)
                .until(() -> !ensemble.server(1).status().isServing()
                        && !ensemble.server(3).status().isServing());
    }
}
