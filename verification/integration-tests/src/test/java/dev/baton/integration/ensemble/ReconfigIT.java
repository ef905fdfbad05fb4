package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.APACHE;
import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.baton.integration.harness.ApacheShell;
import dev.baton.integration.harness.ClientKind;
import dev.baton.integration.harness.ClientUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest.Part;
import dev.baton.testing.harness.Ports;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.Version;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests multi-process ensembles that an operator reconfigures with Apache's shell. Every build runs a single Baton
 * server. {@code -Dbaton.full=true} runs ensembles with both server products.
 */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class ReconfigIT {
    private static final String FULL = "baton.full";
    private static final String CONFIG = "/zookeeper/config";
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir
    Path home;

    private String shell(EnsembleUnderTest ensemble, String... commands) {
        String connect = ensemble.running().stream()
                .filter(server -> server.serves())
                .map(server -> server.connectString())
                .collect(Collectors.joining(","));
        return ApacheShell.run(
                home,
                connect,
                Stream.concat(
                                Stream.concat(Stream.of("addauth digest " + ServerSettings.SUPER), Stream.of(commands)),
                                Stream.of("quit"))
                        .toArray(String[]::new));
    }

    private static TreeSet<Integer> voters(EnsembleUnderTest ensemble, int at) {
        try (ClientUnderTest client =
                ClientKind.BATON.connect(ensemble.member(at).connectString())) {
            client.sync(CONFIG);
            byte[] text = client.getData(CONFIG).bytes();
            return new String(text == null ? new byte[0] : text, StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("server.") && line.contains(":participant"))
                    .map(line -> Integer.valueOf(line.substring("server.".length(), line.indexOf('='))))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private static void awaitVoters(EnsembleUnderTest ensemble, Integer... voters) {
        for (int id : voters) {
            await("the configuration at " + id)
                    .atMost(LIMIT)
                    .pollInterval(Duration.ofMillis(100))
                    .ignoreExceptions()
                    .until(() -> ensemble.member(id).serves()
                            && voters(ensemble, id).equals(new TreeSet<>(List.of(voters))));
        }
    }

    static Stream<List<Part>> kinds() {
        return Boolean.getBoolean(FULL)
                ? Stream.of(List.of(BATON, BATON, BATON), List.of(APACHE, BATON, APACHE))
                : Stream.of(List.of(BATON, BATON, BATON));
    }

    /** Runs only on Linux, where every 127.x.x.x address is a loopback address. */
    @ParameterizedTest
    @MethodSource("kinds")
    @EnabledOnOs(OS.LINUX)
    void aMemberGetsASecondAddress(List<Part> parts) {
        try (EnsembleUnderTest ensemble = EnsembleUnderTest.of(
                        parts,
                        settings -> settings.withConfig("reconfigEnabled", "true")
                                .withProperty("zookeeper.multiAddress.enabled", "true"))
                .start()) {
            String[] entry = ensemble.joining(2).split(":", 4);
            String first = "127.0.0.1:" + entry[1] + ":" + entry[2];
            String second = "127.0.0.2:" + entry[1] + ":" + entry[2];
            shell(ensemble, "reconfig -add server.2=" + second + "|" + first + ":" + entry[3]);

            String agreed = "server.2=" + first + "|" + second + ":" + entry[3];
            for (ServerUnderTest member : ensemble.running()) {
                await("the dynamic file of " + member)
                        .atMost(LIMIT)
                        .ignoreExceptions()
                        .untilAsserted(() -> {
                            Properties file = new Properties();
                            file.load(new StringReader(Files.readString(member.configFile())));
                            assertThat(Path.of(file.getProperty("dynamicConfigFile")))
                                    .content()
                                    .contains(agreed);
                        });
            }
            await("the new socket")
                    .atMost(LIMIT)
                    .ignoreExceptions()
                    .untilAsserted(() -> new Socket("127.0.0.2", Integer.parseInt(entry[2])).close());
            ensemble.awaitServing();
            ensemble.kill(2);
            ensemble.restart(2);
            EnsembleChecks.writeThroughAll(ensemble, "after");
            try (ClientUnderTest client =
                    ClientKind.BATON.connect(ensemble.member(2).connectString())) {
                assertThat(client.getData(CONFIG).bytes())
                        .asString(StandardCharsets.UTF_8)
                        .contains(agreed);
            }
            EnsembleChecks.equalTrees(ensemble);
        }
    }

    /** Apache ZooKeeper joins in since 3.10, which introduced this form of entry. */
    static Stream<List<Part>> kindsWithTlsEntries() {
        return Version.getVersion().startsWith("3.9.")
                ? Stream.of(List.of(BATON, BATON, BATON))
                : Stream.of(List.of(BATON, BATON, APACHE), List.of(BATON, APACHE, BATON));
    }

    @ParameterizedTest
    @MethodSource("kindsWithTlsEntries")
    void aMemberGetsATlsAddress(List<Part> parts) {
        try (EnsembleUnderTest ensemble =
                EnsembleUnderTest.reconfigurable(parts).start()) {
            String entry = ensemble.joining(1) + ";127.0.0.1:" + Ports.free();
            assertThat(shell(ensemble, "reconfig -add " + entry)).contains("Committed new configuration:");
            ensemble.awaitServing();
            ensemble.kill(1);
            ensemble.restart(1);
            EnsembleChecks.writeThroughAll(ensemble, "after");
            assertThat(shell(ensemble, "config")).contains(entry);
            EnsembleChecks.equalTrees(ensemble);
        }
    }

    @Test
    void apachesShellAddsAMemberAndRemovesTheLeader() {
        try (EnsembleUnderTest ensemble =
                EnsembleUnderTest.reconfigurable(List.of(BATON, BATON, BATON)).start()) {
            int joiner = ensemble.join(BATON);
            assertThat(ensemble.mode(joiner)).isEqualTo("follower");
            String withoutOption = "reconfig -add " + ensemble.joining(joiner).replace("=", "=127.0.0.2:1:2|");
            String added = shell(
                    ensemble,
                    withoutOption,
                    "reconfig -remove 9 -v 7",
                    "reconfig -add " + ensemble.joining(joiner),
                    "config");
            assertThat(added)
                    .contains(
                            "Arguments are not valid",
                            "version No is not valid",
                            "Committed new configuration:",
                            ensemble.joining(joiner),
                            "version=");
            awaitVoters(ensemble, 1, 2, 3, 4);
            int leader = ensemble.leader().orElseThrow();
            Integer[] left = IntStream.rangeClosed(1, 4)
                    .filter(id -> id != leader)
                    .boxed()
                    .toArray(Integer[]::new);
            // The reply can be lost with the connection, because the member's leader may change.
            shell(ensemble, "reconfig -remove " + leader);
            awaitVoters(ensemble, left);
            ensemble.kill(leader);
            ensemble.awaitServing();
            assertThat(ensemble.leader().orElseThrow()).isIn((Object[]) left);
        }
    }

    static Stream<Arguments> compositions() {
        return Stream.of(
                arguments(List.of(APACHE, APACHE, APACHE), BATON),
                arguments(List.of(BATON, BATON, BATON), APACHE),
                arguments(List.of(APACHE, BATON, BATON), APACHE),
                arguments(List.of(BATON, APACHE, APACHE), BATON));
    }

    /**
     * A server of the other product joins and becomes a voter. The test then removes the current leader while a client
     * writes.
     */
    @ParameterizedTest
    @MethodSource("compositions")
    @EnabledIfSystemProperty(named = FULL, matches = "true")
    void bothMakesJoinAndLeave(List<Part> parts, Part other) {
        try (EnsembleUnderTest ensemble =
                EnsembleUnderTest.reconfigurable(parts).start()) {
            try (Ledger ledger = Ledger.open(ensemble.connectString(), 1)) {
                ledger.awaitProgress(30);
                int joiner = ensemble.join(other);
                assertThat(shell(ensemble, "reconfig -add " + ensemble.joining(joiner)))
                        .contains("Committed new configuration:");
                awaitVoters(ensemble, 1, 2, 3, 4);
                ledger.awaitProgress(30);
                for (int round = 0; round < 2; round++) {
                    int leader = ensemble.leader().orElseThrow();
                    Integer[] left = IntStream.rangeClosed(1, 4)
                            .filter(id -> id != leader)
                            .boxed()
                            .toArray(Integer[]::new);
                    shell(ensemble, "reconfig -remove " + leader);
                    awaitVoters(ensemble, left);
                    ledger.awaitProgress(30);
                    shell(ensemble, "reconfig -add " + ensemble.joining(leader));
                    awaitVoters(ensemble, 1, 2, 3, 4);
                    ledger.awaitProgress(30);
                }
                ledger.stop();
                EnsembleChecks.nothingLost(ensemble, ledger.acknowledged());
            }
            EnsembleChecks.equalTrees(ensemble);
            for (int id = 1; id <= 4; id++) {
                assertThat(dynamicFiles(ensemble.member(id).configFile())).isNotEmpty();
            }
        }
    }

    static Stream<Arguments> movers() {
        return Stream.of(arguments(List.of(BATON, BATON, BATON)), arguments(List.of(APACHE, BATON, BATON)));
    }

    /** Each member in turn gets new ports while a client writes. Then the test kills the leader. */
    @ParameterizedTest
    @MethodSource("movers")
    @EnabledIfSystemProperty(named = FULL, matches = "true")
    void allMembersMove(List<Part> parts) {
        try (EnsembleUnderTest ensemble =
                EnsembleUnderTest.reconfigurable(parts).start()) {
            Set<String> acknowledged = new TreeSet<>();
            try (Ledger ledger = Ledger.open(ensemble.connectString(), 1)) {
                ledger.awaitProgress(30);
                for (int id = 1; id <= parts.size(); id++) {
                    String moved = ensemble.move(id);
                    // The request gets lost if a busy machine makes the members elect another leader.
                    await("the new ports of member " + id)
                            .atMost(LIMIT)
                            .until(() ->
                                    shell(ensemble, "reconfig -add " + moved).contains("Committed new configuration:"));
                    awaitVoters(ensemble, 1, 2, 3);
                }
                ledger.stop();
                acknowledged.addAll(ledger.acknowledged());
            }
            try (Ledger ledger = Ledger.open(ensemble.connectString(), 2)) {
                ledger.awaitProgress(30);
                ensemble.kill(ensemble.leader().orElseThrow());
                ledger.awaitProgress(30);
                ledger.stop();
                acknowledged.addAll(ledger.acknowledged());
            }
            ensemble.awaitServing();
            EnsembleChecks.nothingLost(ensemble, acknowledged);
            EnsembleChecks.equalTrees(ensemble);
        }
    }

    private static List<String> dynamicFiles(Path main) {
        try (Stream<Path> files = Files.list(main.getParent())) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("zoo\\.cfg\\.dynamic\\.[0-9a-f]+"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
