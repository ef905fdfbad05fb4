package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.APACHE;
import static dev.baton.testing.harness.EnsembleUnderTest.Part.APACHE_OBSERVER;
import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON_OBSERVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.data.Stat;
import dev.baton.integration.harness.ClientKind;
import dev.baton.integration.harness.ClientUnderTest;
import dev.baton.integration.harness.RawConnection;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest.Part;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.wire.op.SetData;
import dev.baton.wire.op.Sync;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests ensembles that mix Baton and Apache ZooKeeper members. Each test lists the members in id order, and the last
 * voter is the first leader.
 *
 * <p>Every build runs one ensemble of each kind; {@code -Dbaton.full=true} runs all of them.
 */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class MixedEnsembleIT {
    private static final String FULL = "baton.full";

    /**
     * How often the leader is killed after each of the migration's six steps: three to the other server product and
     * three back.
     */
    private static final int LEADER_KILLS_PER_STEP = 4;

    static Stream<Arguments> ensembles() {
        Stream<Arguments> always = Stream.of(arguments(List.of(APACHE, APACHE, BATON)));
        Stream<Arguments> full = Stream.of(
                arguments(List.of(BATON, BATON, APACHE)),
                arguments(List.of(BATON, APACHE, APACHE)),
                arguments(List.of(APACHE, BATON, BATON)),
                arguments(List.of(BATON, BATON, BATON)),
                arguments(List.of(APACHE, APACHE, APACHE, BATON_OBSERVER)),
                arguments(List.of(BATON, BATON, BATON, APACHE_OBSERVER)),
                arguments(List.of(BATON, APACHE, BATON, APACHE, BATON)));
        return Boolean.getBoolean(FULL) ? Stream.concat(always, full) : always;
    }

    /**
     * Each member accepts writes and shows those of the others. This also holds after the test has killed each leader
     * in turn.
     */
    @ParameterizedTest
    @MethodSource("ensembles")
    void nothingIsLostWhoeverLeads(List<Part> parts) {
        try (EnsembleUnderTest ensemble =
                EnsembleUnderTest.of(parts, settings -> settings).start()) {
            configurationReadsAlike(ensemble);
            writeThroughEverybody(ensemble, "first");
            interleaveSyncsAndWrites(ensemble);
            try (Ledger ledger = Ledger.open(ensemble.connectString(), 1)) {
                ledger.awaitProgress(50);
                for (int kills = 0; kills < 3; kills++) {
                    int leader = ensemble.leader().orElseThrow();
                    ensemble.kill(leader);
                    ledger.awaitProgress(50);
                    ensemble.restart(leader);
                    ledger.awaitProgress(50);
                }
                ledger.stop();
                EnsembleChecks.nothingLost(ensemble, ledger.acknowledged());
            }
            writeThroughEverybody(ensemble, "last");
            assertThat(EnsembleChecks.equalTrees(ensemble)).isGreaterThan(200);
        }
    }

    /** An Apache ZooKeeper learner hangs unless its syncs and writes are answered in the order in which it sent them. */
    static void interleaveSyncsAndWrites(EnsembleUnderTest ensemble) {
        int pairs = 300;
        for (int id = 1; id <= ensemble.size(); id++) {
            try (RawConnection writer = RawConnection.session(ensemble.member(id));
                    RawConnection reader = RawConnection.session(ensemble.member(id))) {
                for (int i = 0; i < pairs; i++) {
                    writer.send(new SetData.Request("/", new byte[0], -1));
                    reader.send(new Sync.Request("/"));
                }
                for (int i = 0; i < pairs; i++) {
                    assertThat(writer.readReply().error()).isEqualTo(ErrorCode.OK);
                    assertThat(reader.readReply().error()).isEqualTo(ErrorCode.OK);
                }
            }
        }
    }

    /** Compares the text, the stat and the ACL of the configuration znode at each member, with Apache's client. */
    static void configurationReadsAlike(EnsembleUnderTest ensemble) {
        Set<String> shown = new TreeSet<>();
        for (int id = 1; id <= ensemble.size(); id++) {
            try (ClientUnderTest client =
                    ClientKind.APACHE.connect(ensemble.member(id).connectString())) {
                ClientUnderTest.Data data = client.getData("/zookeeper/config");
                Stat stat = data.stat();
                shown.add(new String(data.bytes(), StandardCharsets.UTF_8)
                        + "|" + client.getAcl("/zookeeper/config").acl()
                        + "|"
                        + List.of(stat.version(), stat.mzxid(), stat.czxid(), stat.aversion(), stat.dataLength()));
            }
        }
        assertThat(shown).singleElement().asString().contains("server.1=127.0.0.1:", ":participant", "\nversion=0|");
    }

    /**
     * Each client uses a different member, which forwards its writes. After a sync, each client sees the others'
     * writes.
     */
    static void writeThroughEverybody(EnsembleUnderTest ensemble, String round) {
        List<ClientUnderTest> clients = new ArrayList<>();
        try {
            for (int id = 1; id <= ensemble.size(); id++) {
                clients.add(ClientKind.BATON.connect(ensemble.member(id).connectString()));
            }
            if (clients.get(0).exists(Ledger.BASE).isEmpty()) {
                clients.get(0).create(Ledger.BASE, "");
            }
            for (int i = 0; i < clients.size(); i++) {
                String path = "/" + round + "-" + i;
                clients.get(i).create(path, "by " + i);
                clients.get(i).setData(path, "changed by " + i);
                clients.get(i).create(path + "/ephemeral", new byte[0], CreateMode.EPHEMERAL);
                clients.get(i).create(path + "/sequential-", new byte[0], CreateMode.PERSISTENT_SEQUENTIAL);
                assertThat(clients.get(i).getData(path).bytes())
                        .isEqualTo(("changed by " + i).getBytes(StandardCharsets.UTF_8));
            }
            for (ClientUnderTest client : clients) {
                client.sync("/");
                for (int i = 0; i < clients.size(); i++) {
                    assertThat(client.getChildren("/" + round + "-" + i).names())
                            .hasSize(2);
                }
            }
        } finally {
            clients.forEach(ClientUnderTest::close);
        }
        try (ClientUnderTest client = ClientKind.BATON.connect(ensemble.connectString())) {
            client.sync("/");
            assertThat(client.getChildren("/" + round + "-0").names()).hasSize(1);
        }
    }

    static Stream<List<Part>> joins() {
        return Stream.of(List.of(BATON, APACHE, APACHE), List.of(APACHE, BATON, BATON), List.of(BATON, BATON, BATON));
    }

    /** The first member catches up with the others in each of the three ways: DIFF, SNAP and TRUNC. */
    @ParameterizedTest
    @MethodSource("joins")
    @EnabledIfSystemProperty(named = FULL, matches = "true")
    void aMemberJoinsInEveryWay(List<Part> parts) throws IOException {
        try (EnsembleUnderTest ensemble = EnsembleUnderTest.of(
                        parts, settings -> settings.withProperty("zookeeper.snapCount", "200"))
                .start()) {
            joinByDiff(ensemble);
            joinBySnap(ensemble);
            joinByTrunc(ensemble);
            EnsembleChecks.equalTrees(ensemble);
        }
    }

    private static void write(EnsembleUnderTest ensemble, String prefix, int count) {
        try (ClientUnderTest client = ClientKind.BATON.connect(ensemble.connectString())) {
            for (int i = 0; i < count; i++) {
                client.create(prefix + i, "x");
            }
        }
    }

    /**
     * Lets the first member catch up by DIFF. Its history must overlap with the transactions that the leader keeps in
     * memory, or Apache's leader would send a snapshot.
     */
    static void joinByDiff(EnsembleUnderTest ensemble) {
        write(ensemble, "/before-diff-", 3);
        EnsembleChecks.equalTrees(ensemble);
        ensemble.kill(1);
        write(ensemble, "/diff-", 30);
        ensemble.restart(1);
        awaitSynchronized(ensemble, 1, "DIFF");
        EnsembleChecks.equalTrees(ensemble);
    }

    /**
     * Waits for a line in the log of the member. The member writes it before it serves, but a pipe can deliver it
     * later.
     */
    private static void awaitSynchronized(EnsembleUnderTest ensemble, int id, String by) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(ensemble.wasSynchronized(id, by))
                        .as("by %s, says %s", by, ensemble.member(id).log())
                        .isTrue());
    }

    /**
     * Makes the first member catch up by SNAP. It has lost its data and the others have restarted, so the leader must
     * send a snapshot.
     */
    static void joinBySnap(EnsembleUnderTest ensemble) {
        ensemble.kill(1);
        ensemble.wipe(1);
        write(ensemble, "/snap-", 600);
        ensemble.kill(2);
        ensemble.kill(3);
        ensemble.member(2).spawn();
        ensemble.member(3).spawn();
        ensemble.awaitServing();
        write(ensemble, "/snap-more-", 5);
        ensemble.restart(1);
        awaitSynchronized(ensemble, 1, "SNAP");
        EnsembleChecks.equalTrees(ensemble);
    }

    /**
     * Makes the first member catch up by TRUNC. As the leader, it logs a proposal that no other member receives, and is
     * then stopped.
     */
    static void joinByTrunc(EnsembleUnderTest ensemble) throws IOException {
        makeFirstLead(ensemble);
        ClientUnderTest client = ClientKind.BATON.connect(ensemble.member(1).connectString());
        ensemble.freeze(2);
        ensemble.freeze(3);
        try {
            Thread writer = new Thread(() -> {
                try {
                    client.create("/never-decided", "x");
                } catch (RuntimeException expected) {
                    // Expected: the client never learns the outcome of this write.
                }
            });
            writer.setDaemon(true);
            writer.start();
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> logOf(ensemble, 1).contains("/never-decided"));
        } finally {
            // The proposal is still in the other members' socket buffers, and they must not read it.
            ensemble.kill(1);
            ensemble.kill(2);
            ensemble.kill(3);
            client.close();
        }
        ensemble.member(2).spawn();
        ensemble.member(3).spawn();
        ensemble.awaitServing();
        // The old leader must rejoin before the new leader commits a write. If it rejoined later, an Apache leader
        // would send a snapshot, since Apache uses TRUNC only within one epoch.
        ensemble.restart(1);
        awaitSynchronized(ensemble, 1, "TRUNC");
        write(ensemble, "/trunc-", 5);
        try (ClientUnderTest after = ClientKind.BATON.connect(ensemble.member(1).connectString())) {
            after.sync("/");
            assertThat(after.exists("/never-decided")).isEmpty();
        }
    }

    /** Makes the first member the leader, by starting a quorum in which only it has the latest transactions. */
    private static void makeFirstLead(EnsembleUnderTest ensemble) {
        ensemble.kill(3);
        ensemble.awaitServing();
        write(ensemble, "/only-two-", 3);
        ensemble.kill(2);
        ensemble.kill(1);
        ensemble.member(3).spawn();
        ensemble.member(1).spawn();
        ensemble.awaitServing();
        assertThat(ensemble.leader()).contains(1);
        ensemble.restart(2);
        assertThat(ensemble.leader()).contains(1);
    }

    private static String logOf(EnsembleUnderTest ensemble, int id) throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.list(ensemble.member(id).filesDir())) {
            for (Path file : files.filter(f -> f.getFileName().toString().startsWith("log."))
                    .toList()) {
                all.append(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1));
            }
        }
        return all.toString();
    }

    /** Replaces each member in turn with the other kind of server, and then back, while a client writes. */
    @Test
    @EnabledIfSystemProperty(named = FULL, matches = "true")
    void anEnsembleMigratesAndMigratesBack() {
        try (EnsembleUnderTest ensemble =
                        EnsembleUnderTest.of(APACHE, APACHE, APACHE).start();
                ClientUnderTest client = ClientKind.BATON.connect(ensemble.connectString())) {
            client.create(Ledger.BASE, "");
            try (Ledger ledger = Ledger.open(ensemble.connectString(), 1)) {
                for (var kind : List.of(
                        dev.baton.testing.harness.ServerProduct.BATON,
                        dev.baton.testing.harness.ServerProduct.APACHE)) {
                    for (int id = 1; id <= ensemble.size(); id++) {
                        ledger.awaitProgress(30);
                        ensemble.kill(id);
                        ensemble.replace(id, kind);
                        ensemble.restart(id);
                        ledger.awaitProgress(30);
                        for (int kill = 0; kill < LEADER_KILLS_PER_STEP; kill++) {
                            int leader = ensemble.leader().orElseThrow();
                            ensemble.kill(leader);
                            ledger.awaitProgress(30);
                            ensemble.restart(leader);
                        }
                    }
                }
                ledger.stop();
                EnsembleChecks.nothingLost(ensemble, ledger.acknowledged());
            }
            EnsembleChecks.equalTrees(ensemble);
        }
    }
}
