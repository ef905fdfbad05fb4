package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.APACHE;
import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.baton.client.BatonClient;
import dev.baton.integration.harness.KeyStores;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest.Part;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.TwoNetworks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests three members that are each on two networks, using network namespaces, with TLS and SASL between them. A failed
 * network silently drops all packets.
 */
@ExtendWith(ServerLogs.class)
@EnabledIfSystemProperty(named = "baton.full", matches = "true")
@Tag("extended")
class SeveralNetworksIT {
    private static final Logger LOG = LoggerFactory.getLogger(SeveralNetworksIT.class);

    /** The tick of the shipped configuration. */
    private static final Duration TICK = Duration.ofSeconds(2);

    /** A syncLimit so long that even a slow host can tell a failover from a wait for this timeout. */
    private static final int LONG_SYNC_LIMIT = 30;

    private static final int WRITES_AT_A_TIME = 20;

    @TempDir
    static Path dir;

    private static Path key;
    private static Path trusted;
    private static Path jaas;

    @BeforeAll
    static void createFiles() throws IOException {
        key = KeyStores.selfSigned(dir.resolve("members.p12"), "member", TwoNetworks.NAMES);
        trusted = KeyStores.trusting(dir.resolve("trusted.p12"), key);
        jaas = Files.writeString(dir.resolve("jaas.conf"), """
            QuorumServer {
                org.apache.zookeeper.server.auth.DigestLoginModule required user_member="secret";
            };
            QuorumLearner {
                org.apache.zookeeper.server.auth.DigestLoginModule required username="member" password="secret";
            };
            """);
    }

    private static EnsembleUnderTest ensemble(List<Part> parts, Duration tick, int syncLimit) {
        assumeTrue(TwoNetworks.arePossible(), "network namespaces need Linux, iproute2 and root privileges");
        return EnsembleUnderTest.inTwoNetworks(
                parts,
                settings -> secure(settings)
                        .withConfig("tickTime", Long.toString(tick.toMillis()))
                        .withConfig("syncLimit", String.valueOf(syncLimit))
                        .withConfig("reconfigEnabled", "true"));
    }

    private static ServerSettings secure(ServerSettings settings) {
        return settings.withConfig("sslQuorum", "true")
                .withConfig("ssl.quorum.keyStore.location", key.toString())
                .withConfig("ssl.quorum.keyStore.password", KeyStores.PASSWORD)
                .withConfig("ssl.quorum.trustStore.location", trusted.toString())
                .withConfig("ssl.quorum.trustStore.password", KeyStores.PASSWORD)
                .withConfig("quorum.auth.enableSasl", "true")
                .withConfig("quorum.auth.learnerRequireSasl", "true")
                .withConfig("quorum.auth.serverRequireSasl", "true")
                .withProperty("java.security.auth.login.config", jaas.toString())
                .withProperty("zookeeper.fips-mode", "false");
    }

    @Test
    void aFailedNetworkCostsNoSessionAndNoLock() throws InterruptedException {
        try (EnsembleUnderTest ensemble = ensemble(List.of(BATON, BATON, BATON), TICK, LONG_SYNC_LIMIT)) {
            ensemble.start();
            List<BatonClient> holders = new ArrayList<>();
            List<LockHandle> locks = new ArrayList<>();
            List<Ledger> ledgers = new ArrayList<>();
            try {
                for (int id = 1; id <= ensemble.size(); id++) {
                    ledgers.add(Ledger.open(ensemble.member(id).connectString(), id, WRITES_AT_A_TIME));
                    BatonClient holder = BatonClient.connect(ensemble.member(id).connectString());
                    holders.add(holder);
                    // The lock would create a container, which could be deleted while the trees are compared.
                    holder.create("/lock-" + id, null);
                    locks.add(Mutex.on(holder, "/lock-" + id).acquire(Duration.ofSeconds(30)));
                }
                // After network 1 has failed, all connections use network 2, so the second failure is certain to affect
                // them.
                for (int network : List.of(1, 2)) {
                    assertThat(longestWaitWhileFailing(ensemble, network, ledgers))
                            .isLessThan(TICK.multipliedBy(LONG_SYNC_LIMIT / 2));
                    await().atMost(Duration.ofSeconds(60))
                            .until(() -> locks.stream().allMatch(LockHandle::isHeld));
                }
                for (Ledger ledger : ledgers) {
                    ledger.stop();
                    EnsembleChecks.nothingLost(ensemble, ledger.acknowledged());
                }
            } finally {
                ledgers.forEach(Ledger::close);
                holders.forEach(BatonClient::close);
            }

            // One network must be enough to replace the leader.
            ensemble.networks().cut(2);
            ensemble.kill(ensemble.leader().orElseThrow());
            ensemble.awaitServing();
            EnsembleChecks.equalTrees(ensemble);
        }
    }

    private static Duration longestWaitWhileFailing(EnsembleUnderTest ensemble, int network, List<Ledger> ledgers) {
        ledgers.forEach(ledger -> ledger.awaitProgress(200));
        ledgers.forEach(Ledger::takeLongestGap);
        ensemble.networks().cut(network);
        ledgers.forEach(ledger -> ledger.awaitProgress(200));
        List<Duration> waits = ledgers.stream().map(Ledger::takeLongestGap).toList();
        LOG.warn("network {} failed in {} longestWriteGaps={}", network, ensemble, waits);
        ensemble.networks().repair(network);
        return waits.stream().max(Duration::compareTo).orElseThrow();
    }

    static Stream<List<Part>> mixed() {
        return Stream.of(List.of(APACHE, APACHE, BATON), List.of(BATON, BATON, APACHE));
    }

    @ParameterizedTest
    @MethodSource("mixed")
    void membersOfBothKindsFindEachOtherInTheRemainingNetwork(List<Part> parts) {
        try (EnsembleUnderTest ensemble = ensemble(parts, Duration.ofMillis(500), 8)) {
            // Cut network 1 before starting, so that the members' first connections use network 2.
            ensemble.networks().cut(1);
            ensemble.start();
            EnsembleChecks.writeThroughAll(ensemble, "equal");
            EnsembleChecks.equalTrees(ensemble);
            EnsembleChecks.letLastMemberLead(ensemble);
            ensemble.networks().repair(1);
            try (Ledger ledger = Ledger.open(ensemble.connectString(), 1)) {
                ledger.awaitProgress(100);
                LOG.warn("{} has the leader {}", ensemble, ensemble.leader());
                ledger.takeLongestGap();
                ensemble.networks().cut(2);
                ledger.awaitProgress(100);
                LOG.warn("network 2 failed in {} longestWriteGap={}", ensemble, ledger.takeLongestGap());
                ledger.stop();
                // A member can still report that it serves, although its connection is silent.
                await().atMost(Duration.ofSeconds(90)).ignoreExceptions().until(() -> {
                    EnsembleChecks.nothingLost(ensemble, ledger.acknowledged());
                    return true;
                });
            }
            EnsembleChecks.equalTrees(ensemble);
        }
    }
}
