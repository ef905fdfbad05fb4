package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON_OBSERVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.baton.cli.ExitCode;
import dev.baton.cli.net.AdminClient;
import dev.baton.data.CreateMode;
import dev.baton.integration.harness.ClientKind;
import dev.baton.integration.harness.ClientUnderTest;
import dev.baton.integration.harness.Terminal;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.LoopDisk;
import dev.baton.testing.harness.Ports;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerSettings;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.opentest4j.TestAbortedException;

/**
 * Puts one ensemble of three voters and an observer through a series of faults. After each, it compares the truth with
 * the verdict that each surviving member gives the console, with its list of members and its metrics, with
 * {@code baton status} and {@code baton doctor}, and with the alerts that the shipped rules raise on those metrics.
 *
 * <p>The alerts need {@code promtool}, and the full disk needs permission to mount a file system.
 */
@ExtendWith(ServerLogs.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("extended")
class HealthUnderFaultsIT {
    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final Path RULES =
            Path.of("../../reference-server/monitoring/alerts.yml").toAbsolutePath();
    private static final List<Integer> MEMBERS = List.of(1, 2, 3, 4);
    private static final int NOBODY = 0;

    /** The member that has its own small disk. It is also the first leader. */
    private static final int SMALL_DISK = 3;

    /** The evaluation time, which is longer than any alert rule waits before it fires. */
    private static final int MINUTES = 20;

    private static final List<String> ADMINS = new ArrayList<>();

    @TempDir
    private static Path temp;

    private static Optional<LoopDisk> disk = Optional.empty();
    private static EnsembleUnderTest ensemble;

    /** The levels of a verdict, in the order of the metric {@code baton_health}. */
    private enum Level {
        GOOD("good", "OK"),
        UNKNOWN("unknown", "SKIPPED"),
        WARNING("warning", "WARN"),
        ERROR("error", "ERROR");

        private final String json;
        private final String doctor;

        Level(String json, String doctor) {
            this.json = json;
            this.doctor = doctor;
        }
    }

    /**
     * The actual state of the ensemble, which every report must reflect.
     *
     * @param absent the member that the others cannot reach, or {@link #NOBODY}
     * @param alerts the firing alerts, besides {@code MemberUnreachable} for the absent member
     */
    private record Truth(int absent, Level level, String sentence, int exitCode, List<String> alerts) {
        static final Truth HEALTHY =
                new Truth(NOBODY, Level.GOOD, "Healthy: tolerates one failure", ExitCode.OK, List.of());

        static Truth missing(int voter, String... alerts) {
            String sentence = "Member " + voter + " is missing. The ensemble tolerates no further failure.";
            return new Truth(voter, Level.WARNING, sentence, ExitCode.VOTER_MISSING, List.of(alerts));
        }
    }

    @BeforeAll
    static void start() throws IOException {
        FileStore machine = Files.getFileStore(temp);
        assumeTrue(machine.getUsableSpace() > machine.getTotalSpace() / 8, "the disk of this machine is nearly full");
        disk = LoopDisk.mount(64);
        ensemble = EnsembleUnderTest.proxied(List.of(BATON, BATON, BATON, BATON_OBSERVER), settings -> {
            int port = Ports.free();
            ADMINS.add("http://127.0.0.1:" + port);
            ServerSettings own = ADMINS.size() == SMALL_DISK && disk.isPresent()
                    ? settings.withDataDir(disk.get().directory().resolve("data"))
                    : settings;
            return own.inOwnProcess()
                    .withConfig("treeHeapPercent", "1")
                    .withConfig("admin.enableServer", "true")
                    .withConfig("admin.serverPort", Integer.toString(port));
        });
        ensemble.start();
    }

    @AfterAll
    static void stop() {
        if (ensemble != null) {
            ensemble.close();
        }
        disk.ifPresent(LoopDisk::close);
    }

    @Test
    @Order(1)
    void allMembersAreHealthyAndCountTheSameSessions() throws InterruptedException, IOException {
        try (ClientUnderTest first = connect(1);
                ClientUnderTest second = connect(2)) {
            first.sync("/");
            second.sync("/");
            await().atMost(LIMIT).untilAsserted(() -> {
                for (int id : MEMBERS) {
                    assertThat(metrics(id)).as("member " + id).containsEntry("global_sessions", "2.0");
                    assertThat((List<?>) admin(id).get("sessions").get("sessions"))
                            .hasSize(2);
                }
            });
        }
        assertReported(Truth.HEALTHY);
    }

    @Test
    @Order(2)
    void theDiskOfAMemberIsNearlyFull() throws IOException, InterruptedException {
        assumeTrue(disk.isPresent(), "this machine does not permit mounting a file system");
        Path ballast = disk.get().directory().resolve("ballast");
        FileStore store = Files.getFileStore(disk.get().directory());
        Files.write(ballast, new byte[(int) (store.getUsableSpace() - store.getTotalSpace() * 6 / 100)]);
        try {
            String sentence = "Disk space is low on member " + SMALL_DISK + ". The ensemble tolerates one failure.";
            assertReported(new Truth(NOBODY, Level.WARNING, sentence, ExitCode.OK, List.of("DiskFull")));
        } finally {
            Files.delete(ballast);
        }
    }

    @Test
    @Order(3)
    void aFollowerIsKilled() throws IOException, InterruptedException {
        int victim = voter(false);
        ensemble.kill(victim);
        try {
            assertReported(Truth.missing(victim, "FollowerBehind"));
        } finally {
            ensemble.restart(victim);
        }
    }

    @ParameterizedTest(name = "leader: {0}")
    @Order(4)
    @ValueSource(booleans = {true, false})
    void aVoterHangs(boolean leader) throws IOException, InterruptedException {
        int victim = voter(leader);
        ensemble.freeze(victim);
        try {
            assertReported(Truth.missing(victim, "FollowerBehind"));
        } finally {
            ensemble.thaw(victim);
        }
    }

    @Test
    @Order(5)
    void theLeaderIsCutOff() throws IOException, InterruptedException {
        int victim = voter(true);
        ensemble.links().isolate(victim);
        try {
            assertReported(Truth.missing(victim, "FollowerBehind", "MemberNotReady"));
        } finally {
            ensemble.links().heal();
        }
    }

    /**
     * Two voters have different data. With the third voter down, no quorum can decide which of them is right, so the
     * mismatch persists.
     */
    @Test
    @Order(6)
    void twoVotersHaveDifferentData() throws IOException, InterruptedException {
        // Wait until all members are in sync, since one that receives a snapshot later would not have the value in its
        // log.
        awaitReports(Truth.HEALTHY);
        try (ClientUnderTest client = connect(2)) {
            client.create("/value", "genuine");
        }
        await().atMost(LIMIT).until(() -> LogDamage.in(ensemble.member(2)).contains("genuine"));
        ensemble.kill(1);
        ensemble.kill(2);
        LogDamage.replaceText(ensemble.member(2), "genuine", "altered");
        ensemble.member(2).spawn();
        try {
            String sentence = "Members have different data: clients can read wrong values.";
            assertReported(
                    new Truth(1, Level.ERROR, sentence, ExitCode.FAILED, List.of("FollowerBehind", "DataDiffers")));
        } finally {
            ensemble.member(1).spawn();
        }
        awaitReports(Truth.HEALTHY);
    }

    @Test
    @Order(7)
    void theTreeGrowsToItsLimit() throws IOException, InterruptedException {
        awaitReports(Truth.HEALTHY);
        List<String> paths = new ArrayList<>();
        try (ClientUnderTest client = connect(2)) {
            Runnable grow = () -> {
                String path = "/leak" + paths.size();
                client.create(path, new byte[50_000], CreateMode.PERSISTENT);
                paths.add(path);
                client.sync("/");
            };
            while (metrics(2)
                    .getOrDefault("baton_condition{condition=\"znode-memory-near-limit\"}", "")
                    .equals("0.0")) {
                grow.run();
            }
            String near =
                    "The limit on memory for znodes is nearly reached on members 1, 2, 3 and 4. The ensemble tolerates one failure.";
            assertReported(new Truth(NOBODY, Level.WARNING, near, ExitCode.OK, List.of("LimitNear")));

            assertThatThrownBy(() -> IntStream.range(0, paths.size()).forEach(i -> grow.run()))
                    .hasMessageContaining("SYSTEM_ERROR");
            String full =
                    "The limit on memory for znodes is reached on members 1, 2, 3 and 4: writes that add data fail.";
            assertReported(new Truth(NOBODY, Level.ERROR, full, ExitCode.FAILED, List.of("LimitNear", "LimitReached")));

            paths.forEach(client::delete);
        }
        awaitReports(Truth.HEALTHY);
    }

    @Test
    @Order(8)
    void theQuorumPortsAreBlockedButVotesArrive() throws IOException, InterruptedException {
        for (int from : MEMBERS) {
            MEMBERS.stream()
                    .filter(to -> to != from)
                    .forEach(to -> ensemble.links().holdQuorumPort(from, to));
        }
        try {
            Map<Integer, Map<String, String>> scraped = new TreeMap<>();
            await().atMost(LIMIT).ignoreExceptions().untilAsserted(() -> {
                // The member with the lowest ID loses an election among equals.
                List<Long> blocked = unreachableFrom(1);
                assertThat(blocked).isNotEmpty();
                String address = "quorum port 127.0.0.1:"
                        + ensemble.links().quorumPort(1, blocked.get(0).intValue());
                assertThat(admin(1).get("health").toString()).contains(address);
                assertThat(ensemble.member(1).log()).contains(address);
                assertThat(terminal().run("status")).contains("No quorum", address);
                assertThat(terminal().run("doctor")).containsPattern("ERROR +member .*" + address);
                for (int id : MEMBERS) {
                    scraped.put(id, metrics(id));
                }
                assertThat(scraped.get(1)).containsEntry("baton_condition{condition=\"link-failing\"}", "1.0");
            });
            // Leave out the members' opinions of each other, which depend on the moment of the election.
            scraped.values().forEach(metrics -> metrics.keySet().removeIf(name -> name.startsWith("baton_member_")));
            assertAlerts(
                    new Truth(
                            NOBODY,
                            Level.ERROR,
                            "",
                            ExitCode.FAILED,
                            List.of("NoQuorum", "MemberNotReady", "LinkFailing")),
                    scraped);
        } finally {
            ensemble.links().heal();
        }
        awaitReports(Truth.HEALTHY);
    }

    @Test
    @Order(9)
    void oneFollowerCannotReachTheQuorumPort() {
        int leader = voter(true);
        int victim = voter(false);
        ensemble.links().holdQuorumPort(victim, leader);
        try {
            String address = "quorum port 127.0.0.1:" + ensemble.links().quorumPort(victim, leader);
            await().atMost(LIMIT).ignoreExceptions().untilAsserted(() -> {
                assertThat(terminal().run("status")).contains("Member " + victim + " is missing", address);
                assertThat(admin(leader).get("health").toString()).contains("not connected to quorum port");
            });
        } finally {
            ensemble.links().heal();
        }
    }

    @Test
    @Order(10)
    void aMemberHasOtherSettings() {
        awaitReports(Truth.HEALTHY);
        assertThat(terminal().run("doctor"))
                .contains("All members have the same settings")
                .containsPattern("WARN +sessionSecret +No member has one");
        String secret = "known only to member 1";
        ensemble.kill(1);
        ensemble.configure(
                1, settings -> settings.withConfig("sessionSecret", secret).withConfig("skipACL", "yes"));
        ensemble.restart(1);
        awaitReports(Truth.HEALTHY);

        assertThat(terminal().run("doctor"))
                .containsPattern(
                        "ERROR +sessionSecret +.*\\[" + ensemble.member(1).connectString() + "]")
                .containsPattern("WARN +settings +skipACL differs: yes on "
                        + ensemble.member(1).connectString() + ";")
                .containsPattern("WARN +settings +Option skipACL: ")
                .doesNotContain(secret);
    }

    /** Returns the voters that a member's console shows as unreachable. */
    private static List<Long> unreachableFrom(int id) {
        return ((List<?>) admin(id).get("members").get("members"))
                .stream()
                        .map(member -> (Map<?, ?>) member)
                        .filter(member -> Boolean.TRUE.equals(member.get("voter"))
                                && Boolean.FALSE.equals(member.get("reachable")))
                        .map(member -> (Long) member.get("id"))
                        .toList();
    }

    private static Terminal terminal() {
        return new Terminal(
                Map.of("CONNECT", ensemble.connectString(), "ADMIN", String.join(",", ADMINS), "TIMEOUT", "2"));
    }

    private static int voter(boolean leader) {
        return await().atMost(LIMIT)
                .until(
                        () -> {
                            ensemble.awaitServing();
                            return leader ? ensemble.leader() : ensemble.follower();
                        },
                        Optional::isPresent)
                .orElseThrow();
    }

    private static void assertReported(Truth truth) throws IOException, InterruptedException {
        assertAlerts(truth, awaitReports(truth));
    }

    /** Waits until all reports are true in the same round, and returns the metrics of that round by member. */
    private static Map<Integer, Map<String, String>> awaitReports(Truth truth) {
        Map<Integer, Map<String, String>> scraped = new TreeMap<>();
        await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    List<Integer> running = MEMBERS.stream()
                            .filter(id -> ensemble.running().contains(ensemble.member(id)))
                            .toList();
                    // On a busy machine a sync can be slow, which the members would rightly report for a minute.
                    running.forEach(id -> ensemble.member(id).fourLetterWord("srst"));
                    for (int id : running) {
                        scraped.put(id, metrics(id));
                        assertMember(id, truth, scraped.get(id));
                    }
                    assertCommandLine(truth);
                });
        return scraped;
    }

    private static void assertMember(int id, Truth truth, Map<String, String> metrics) {
        String name = "member " + id;
        if (id == truth.absent()) {
            assertThat(metrics).as(name).containsEntry("baton_ready", "0.0").containsEntry("baton_health", "3.0");
        } else {
            assertThat(metrics).as(name).containsEntry("baton_ready", "1.0");
        }
        Map<Object, Object> listed = new TreeMap<>();
        for (Object member : (List<?>) admin(id).get("members").get("members")) {
            listed.put(((Map<?, ?>) member).get("id"), ((Map<?, ?>) member).get("reachable"));
        }
        for (int other : MEMBERS) {
            if (other != id) {
                boolean reachable = other != truth.absent() && id != truth.absent();
                assertThat(listed).as(name).containsEntry((long) other, reachable);
                assertThat(metrics.get("baton_member_reachable{member=\"" + other + "\"}"))
                        .as(name + " about member " + other)
                        .isEqualTo(reachable ? "1.0" : "0.0");
            }
        }
        boolean diskLow = id == SMALL_DISK && truth.alerts().contains("DiskFull");
        assertThat(metrics)
                .as(name)
                .containsEntry("baton_condition{condition=\"disk-low\"}", diskLow ? "1.0" : "0.0")
                .containsEntry("baton_condition{condition=\"disk-slow\"}", "0.0");
        if (metrics.containsKey("synced_followers")) {
            // Wait for the count of synced followers too, since the leader reports a silent follower some time before
            // it drops it.
            assertThat(metrics).containsEntry("synced_followers", truth.absent() == NOBODY ? "2.0" : "1.0");
        }
        Map<?, ?> headline = (Map<?, ?>) ((List<?>) admin(id).get("health").get("findings")).get(0);
        if (id == truth.absent()) {
            assertThat(headline.get("level")).as(name).isEqualTo(Level.ERROR.json);
        } else {
            assertThat(headline.get("sentence")).as(name).isEqualTo(truth.sentence());
            assertThat(headline.get("level")).as(name).isEqualTo(truth.level().json);
            assertThat(metrics)
                    .as(name)
                    .containsEntry("baton_health", List.of(Level.values()).indexOf(truth.level()) + ".0");
        }
    }

    private static void assertCommandLine(Truth truth) {
        Terminal terminal = terminal();
        String sentence = Pattern.quote(truth.sentence());
        String status = terminal.run("status");
        assertThat(status).containsPattern("(?m)^" + sentence + "$");
        assertThat(terminal.exitCode()).as(status).isEqualTo(truth.exitCode());
        assertThat(terminal.run("doctor")).containsPattern("(?m)^" + truth.level().doctor + " +health +" + sentence);
        if (truth.level() == Level.ERROR || truth.alerts().contains("DiskFull")) {
            assertThat(terminal.exitCode()).as("doctor").isEqualTo(ExitCode.FAILED);
        }
    }

    /**
     * Evaluates the alert rules with Prometheus's own evaluator, holding the metrics constant at their scraped values.
     */
    private static void assertAlerts(Truth truth, Map<Integer, Map<String, String>> scraped)
            throws IOException, InterruptedException {
        String rules = Files.readString(RULES);
        StringBuilder test =
                new StringBuilder("rule_files: [" + RULES + "]\ntests:\n- interval: 1m\n  input_series:\n");
        scraped.forEach((id, metrics) -> metrics.forEach((series, value) -> {
            String name = series.replaceFirst("\\{.*", "");
            // Skip the heap metrics, which describe this test's JVM rather than a single member.
            if (rules.contains(name) && !name.startsWith("jvm_")) {
                String labels = series.equals(name) ? "}" : "," + series.substring(name.length() + 1);
                String plain = value.equals("NaN") ? value : new BigDecimal(value).toPlainString();
                test.append("  - {series: '%s{job=\"zk\",instance=\"%d\"%s', values: '%s'}\n"
                        .formatted(
                                name,
                                id,
                                labels,
                                (plain + " ").repeat(MINUTES + 1).strip()));
            }
        }));
        List<String> expected = new ArrayList<>();
        truth.alerts().forEach(alert -> expected.add("alertname=\"" + alert + "\""));
        if (truth.absent() != NOBODY) {
            expected.add("alertname=\"MemberUnreachable\",member=\"" + truth.absent() + "\"");
        }
        test.append("""
                  promql_expr_test:
                  - expr: group by (alertname, member) (ALERTS{alertstate="firing"})
                    eval_time: %dm
                    exp_samples: [%s]
                """.formatted(
                        MINUTES,
                        expected.stream()
                                .map(labels -> "{labels: '{" + labels + "}', value: 1}")
                                .collect(Collectors.joining(", "))));
        Path file = Files.writeString(temp.resolve("alerts-test.yml"), test);
        Process promtool;
        try {
            promtool = new ProcessBuilder("promtool", "test", "rules", file.toString())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            throw new TestAbortedException(
                    "the reports are true, but promtool is not installed to check the alerts", e);
        }
        String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(promtool.waitFor()).as(output).isZero();
        assertThat(output).contains("SUCCESS").doesNotContain("WARNING");
    }

    private static ClientUnderTest connect(int id) {
        return ClientKind.BATON.connect(ensemble.member(id).connectString());
    }

    private static AdminClient admin(int id) {
        return new AdminClient(ADMINS.get(id - 1), null, null, 30_000, null, true);
    }

    /** Scrapes a member as Prometheus does, and returns the value of each series. */
    private static Map<String, String> metrics(int id) throws IOException {
        try (InputStream in =
                URI.create(ADMINS.get(id - 1) + "/metrics").toURL().openStream()) {
            Map<String, String> values = new TreeMap<>();
            new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .forEach(line -> values.put(
                            line.substring(0, line.lastIndexOf(' ')), line.substring(line.lastIndexOf(' ') + 1)));
            return values;
        }
    }
}
