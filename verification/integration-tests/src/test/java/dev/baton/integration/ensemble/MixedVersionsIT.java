package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON_OBSERVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.data.CreateMode;
import dev.baton.data.Stat;
import dev.baton.integration.harness.ClientKind;
import dev.baton.integration.harness.ClientUnderTest;
import dev.baton.integration.harness.RawConnection;
import dev.baton.integration.harness.Terminal;
import dev.baton.integration.storage.MixedWorkload;
import dev.baton.integration.storage.TreeImage;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.Ports;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that servers of this build and of an earlier one understand each other's messages and files. The system property
 * {@code baton.earlier.jar} names the runnable jar of the earlier server. Without it, the tests are reported as skipped.
 * {@code .ci/release upgrade} runs them with the last release, and until there is one, {@code .ci/extended} with the
 * commit that counts as released.
 */
@ExtendWith(ServerLogs.class)
@EnabledIfSystemProperty(
        named = MixedVersionsIT.EARLIER_JAR,
        matches = ".+",
        disabledReason = "needs -Dbaton.earlier.jar=<baton-server.jar of an earlier build>")
@Tag("extended")
class MixedVersionsIT {
    static final String EARLIER_JAR = "baton.earlier.jar";

    private static final String EPHEMERAL = "/ephemeral-";

    enum Version {
        EARLIER,
        CURRENT;

        ServerSettings applyTo(ServerSettings settings) {
            return settings.withJar(this == EARLIER ? Path.of(System.getProperty(EARLIER_JAR)) : null);
        }

        Version other() {
            return this == EARLIER ? CURRENT : EARLIER;
        }
    }

    @BeforeAll
    static void theEarlierJarExists() {
        assertThat(Path.of(System.getProperty(EARLIER_JAR))).isRegularFile();
    }

    /** Returns settings with which a server writes snapshots during a test. */
    private static ServerSettings withSnapshots(ServerSettings settings) {
        return settings.withProperty("zookeeper.snapCount", "200");
    }

    /**
     * The first member and the observer run a different version than the two members that take turns leading. The first
     * member synchronizes with them by DIFF, SNAP and TRUNC.
     */
    @ParameterizedTest
    @EnumSource(Version.class)
    void aLeaderServesLearnersOfTheOtherVersion(Version leaders) throws IOException {
        try (EnsembleUnderTest ensemble =
                EnsembleUnderTest.of(List.of(BATON, BATON, BATON, BATON_OBSERVER), MixedVersionsIT::withSnapshots)) {
            for (int id = 1; id <= ensemble.size(); id++) {
                ensemble.configure(id, (id == 2 || id == 3 ? leaders : leaders.other())::applyTo);
            }
            ensemble.start();
            assertThat(ensemble.leader().orElseThrow()).isIn(2, 3);
            MixedEnsembleIT.configurationReadsAlike(ensemble);
            MixedEnsembleIT.writeThroughEverybody(ensemble, "first");
            EnsembleChecks.equalTrees(ensemble);
            MixedEnsembleIT.joinByDiff(ensemble);
            MixedEnsembleIT.joinBySnap(ensemble);
            MixedEnsembleIT.joinByTrunc(ensemble);
            MixedEnsembleIT.writeThroughEverybody(ensemble, "last");
            EnsembleChecks.equalTrees(ensemble);
        }
    }

    /**
     * Upgrades and then downgrades an ensemble while clients write. Each member keeps its directory, so the earlier
     * version must read what the current one has written. The upgrade replaces the leader last, as the guide does. The
     * downgrade kills each member and begins with the leader, so that mixed versions elect the next one.
     */
    @Test
    void aRollingUpgradeAndDowngradeUnderLoadLoseNothing() {
        List<ClientUnderTest> owners = new ArrayList<>();
        try (EnsembleUnderTest ensemble = EnsembleUnderTest.of(
                        List.of(BATON, BATON, BATON), settings -> Version.EARLIER.applyTo(withSnapshots(settings)))
                .start()) {
            try (Ledger first = Ledger.open(ensemble.connectString(), 1);
                    Ledger second = Ledger.open(ensemble.connectString(), 2)) {
                for (Version next : List.of(Version.CURRENT, Version.EARLIER)) {
                    boolean upgrade = next == Version.CURRENT;
                    for (int id : inOrder(ensemble, upgrade)) {
                        owners.add(ownerOfEphemeral(ensemble));
                        first.awaitProgress(200);
                        if (upgrade) {
                            ensemble.member(id).stop();
                        } else {
                            ensemble.kill(id);
                        }
                        second.awaitProgress(200);
                        ensemble.configure(id, next::applyTo);
                        ensemble.restart(id);
                        EnsembleChecks.writeThroughAll(ensemble, next + "-" + id);
                        owners.forEach(MixedVersionsIT::keepsSessionAndEphemeral);
                    }
                }
                for (Ledger ledger : List.of(first, second)) {
                    ledger.awaitProgress(30);
                    ledger.stop();
                    EnsembleChecks.nothingLost(ensemble, ledger.acknowledged());
                }
            } finally {
                owners.forEach(ClientUnderTest::close);
            }
            EnsembleChecks.equalTrees(ensemble);
            try (ClientUnderTest client = ClientKind.BATON.connect(ensemble.connectString())) {
                client.sync("/");
                assertThat(client.getChildren("/").names())
                        .as("closing a session deletes its znode, whichever version created it")
                        .noneMatch(name -> ("/" + name).startsWith(EPHEMERAL));
            }
        }
    }

    /** The tool reaches every member through the admin port of one, whose leader has the other version. */
    @ParameterizedTest
    @EnumSource(Version.class)
    void theToolOperatesAnEnsembleInTheMiddleOfAnUpgrade(Version leaders) {
        List<Integer> adminPorts = new ArrayList<>();
        try (EnsembleUnderTest ensemble = EnsembleUnderTest.of(List.of(BATON, BATON, BATON), settings -> {
            adminPorts.add(Ports.free());
            // The versions have different defaults for the interval, which the doctor would rightly report.
            return settings.withConfig("autopurge.purgeInterval", "1")
                    .withConfig("admin.enableServer", "true")
                    .withConfig("admin.serverPort", adminPorts.getLast().toString());
        })) {
            for (int id = 1; id <= ensemble.size(); id++) {
                ensemble.configure(id, (id == 1 ? leaders.other() : leaders)::applyTo);
            }
            ensemble.start();
            String admin = "http://127.0.0.1:" + adminPorts.getFirst();
            Terminal terminal = new Terminal(
                    Map.of("CONNECT", ensemble.member(1).connectString(), "ADMIN", admin, "TIMEOUT", "60"));
            // Only an admin port tells the free disk space, so each member must have been reached through it.
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(terminal.run("status"))
                            .containsPattern("(?s)(ok[^\\n]+ GiB +baton .*){3}Healthy: tolerates one failure"));
            assertThat(terminal.run("doctor"))
                    .contains("All members have the same member list.")
                    .doesNotContain("Cannot read", "not checked", "differ");
            try (ClientUnderTest victim = ClientKind.BATON.connect(ensemble.connectString())) {
                victim.sync("/");
                String session = "0x" + Long.toHexString(victim.sessionId());
                assertThat(terminal.run("sessions")).contains(session);
                assertThat(terminal.run("kick", session)).contains("Expired 1 of 1");
            }
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() ->
                            assertThat(terminal.run("leader", "move", "1")).contains("Member 1 is now the leader."));
            ensemble.kill(2);
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(terminal.run("status")).contains("Member 2 is missing."));
        }
    }

    private static List<Integer> inOrder(EnsembleUnderTest ensemble, boolean leaderLast) {
        int leader = ensemble.leader().orElseThrow();
        List<Integer> ids = new ArrayList<>(List.of(1, 2, 3));
        ids.removeIf(id -> id == leader);
        ids.add(leaderLast ? ids.size() : 0, leader);
        return ids;
    }

    /** Opens a session with an ephemeral znode whose name contains the session ID. */
    private static ClientUnderTest ownerOfEphemeral(EnsembleUnderTest ensemble) {
        ClientUnderTest owner = ClientKind.BATON.connect(ensemble.connectString());
        owner.create(EPHEMERAL + owner.sessionId(), new byte[0], CreateMode.EPHEMERAL);
        return owner;
    }

    /** A client that had to open a new session would look for another name. */
    private static void keepsSessionAndEphemeral(ClientUnderTest owner) {
        owner.awaitConnected();
        owner.sync("/");
        assertThat(owner.exists(EPHEMERAL + owner.sessionId()))
                .map(Stat::ephemeralOwner)
                .contains(owner.sessionId());
    }

    /**
     * The two versions take turns on one data directory. Each must read what the other left after a crash and after a
     * clean shutdown.
     */
    @Test
    void aStandaloneServerContinuesWithTheDataOfTheOtherVersion() {
        ServerSettings settings =
                withSnapshots(ServerSettings.forSuites()).withProperty("znode.container.checkIntervalMs", "3600000");
        List<ServerUnderTest> servers = new ArrayList<>();
        try {
            Version version = Version.EARLIER;
            TreeImage before = null;
            for (int round = 0; round < 5; round++) {
                ServerUnderTest server = ServerProduct.BATON.server(version.applyTo(settings));
                servers.add(server);
                server.start();
                if (before != null) {
                    assertThat(TreeImage.of(server).nodes())
                            .as("round %s", round)
                            .isEqualTo(before.nodes());
                }
                try (RawConnection session = new MixedWorkload(server, round).run(400)) {
                    before = TreeImage.of(server);
                    assertThat(server.lastZxid() >>> Integer.SIZE)
                            .as("the epoch")
                            .isZero();
                    if (round < 2) {
                        server.kill();
                    } else {
                        server.stop();
                    }
                }
                version = version.other();
            }
            assertThat(before.size()).isGreaterThan(60);
        } finally {
            servers.forEach(ServerUnderTest::close);
        }
    }
}
