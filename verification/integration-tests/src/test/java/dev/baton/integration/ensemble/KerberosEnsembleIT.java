package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.APACHE;
import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.integration.harness.KeyDistributionCenter;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest.Part;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests Kerberos between members of Baton and Apache ZooKeeper. Each member has only its own key.
 */
@Timeout(300)
@ResourceLock(KeyDistributionCenter.JVM_CONFIGURATION)
@ExtendWith(ServerLogs.class)
@EnabledIfSystemProperty(named = "baton.full", matches = "true")
@Tag("extended")
class KerberosEnsembleIT {

    /**
     * The timeout for an expected log line. It is long because a member without a leader logs the latest reasons only
     * once a minute.
     */
    private static final Duration LIMIT = Duration.ofSeconds(150);

    private static final Duration SHORT_LIFETIME = Duration.ofSeconds(10);

    @TempDir
    static Path dir;

    private static KeyDistributionCenter kdc;

    @BeforeAll
    static void startKeyDistributionCenter() throws KrbException {
        kdc = KeyDistributionCenter.start(dir);
        for (int id = 1; id <= 3; id++) {
            kdc.createKeys("member" + id + ".test.keytab", principal("member" + id + ".test"));
        }
    }

    @AfterAll
    static void stopKeyDistributionCenter() throws KrbException {
        kdc.close();
    }

    private static String principal(String host) {
        return "zkquorum/" + host + "@" + KeyDistributionCenter.REALM;
    }

    /** Configures a member to accept others with its own host's key, but to log in with another host's key. */
    private static ServerSettings withKeys(ServerSettings settings, int id, String learnerHost) {
        String own = "member" + id + ".test";
        try {
            Path jaas = Files.writeString(
                    Files.createTempFile(dir, "member", ".conf"),
                    KeyDistributionCenter.section("QuorumServer", dir.resolve(own + ".keytab"), principal(own))
                            + KeyDistributionCenter.section(
                                    "QuorumLearner", dir.resolve(learnerHost + ".keytab"), principal(learnerHost)));
            return settings.withProperty("java.security.auth.login.config", jaas.toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static EnsembleUnderTest ensemble(List<Part> parts, Duration lifetime) {
        String krb5 = kdc.configuration(lifetime).toString();
        EnsembleUnderTest ensemble = EnsembleUnderTest.named(
                parts,
                settings -> settings.withConfig("quorum.auth.enableSasl", "true")
                        .withConfig("quorum.auth.learnerRequireSasl", "true")
                        .withConfig("quorum.auth.serverRequireSasl", "true")
                        .withConfig("quorum.auth.kerberos.servicePrincipal", "zkquorum/_HOST")
                        .withProperty("java.security.krb5.conf", krb5));
        for (int id = 1; id <= parts.size(); id++) {
            int member = id;
            ensemble.configure(id, settings -> withKeys(settings, member, "member" + member + ".test"));
        }
        return ensemble;
    }

    static Stream<List<Part>> ensembles() {
        return Stream.of(List.of(BATON, APACHE, BATON), List.of(APACHE, BATON, APACHE), List.of(APACHE, APACHE, BATON));
    }

    @ParameterizedTest
    @MethodSource("ensembles")
    void membersOfBothKindsServeTogether(List<Part> parts) {
        try (EnsembleUnderTest ensemble = ensemble(parts, Duration.ofHours(8))) {
            EnsembleChecks.servesWithTwoLeaders(ensemble.start());
        }
    }

    /** Without new tickets, a member could not connect to a restarted one after the lifetime of its first ticket. */
    @Test
    void membersGetNewTicketsBeforeTheOldOnesExpire() {
        try (EnsembleUnderTest ensemble = ensemble(Collections.nCopies(3, BATON), SHORT_LIFETIME)) {
            ensemble.start();
            long begun = System.nanoTime();
            do {
                ensemble.kill(3);
                ensemble.awaitServing();
                ensemble.restart(3);
            } while (System.nanoTime() - begun < 2 * SHORT_LIFETIME.toNanos());
            EnsembleChecks.servesWithTwoLeaders(ensemble);
        }
    }

    /** The third member comes back first with the key of a host that is not a member, and then without a ticket. */
    @Test
    void onlyPrincipalsOfMembersCanConnect() throws KrbException {
        String stranger = principal("stranger.test");
        kdc.createKeys("stranger.test.keytab", stranger);
        try (EnsembleUnderTest ensemble = ensemble(Collections.nCopies(3, BATON), Duration.ofHours(8))) {
            EnsembleChecks.writeThroughAll(ensemble.start(), "pure");
            ensemble.kill(3);
            ensemble.configure(3, settings -> withKeys(settings, 3, "stranger.test"));
            ensemble.member(3).spawn();
            awaitLine(ensemble, 3, "unreachable=[1 login refused (election port ");
            for (int id : List.of(1, 2)) {
                awaitLine(ensemble, id, "member 3: principal " + stranger + " is not for the host of a member");
            }

            ensemble.kill(3);
            kdc.delete(stranger);
            ensemble.member(3).spawn();
            awaitLine(
                    ensemble,
                    3,
                    "login failed cause=" + stranger + " cannot obtain a Kerberos ticket: Client not found");
            assertThat(ensemble.member(3).serves()).isFalse();
            assertThat(ensemble.member(1).serves()).isTrue();
        }
    }

    private static void awaitLine(EnsembleUnderTest ensemble, int member, String text) {
        await().atMost(LIMIT).until(() -> ensemble.member(member).log().contains(text));
    }
}
