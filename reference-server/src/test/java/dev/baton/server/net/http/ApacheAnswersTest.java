package dev.baton.server.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.baton.data.Acl;
import dev.baton.server.BatonServer;
import dev.baton.server.ChangingEnsemble;
import dev.baton.server.GeneratedPart;
import dev.baton.server.RawClient;
import dev.baton.server.options.OptionTable;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Exists;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the field names and types of all responses with those recorded from an Apache ZooKeeper 3.9.5 leader and
 * follower.
 */
@Timeout(300)
class ApacheAnswersTest {
    /** The series that this server does not have, as regular expressions, with the reasons. */
    private static final Map<String, String> MISSING_SERIES = missingSeries();

    /** JSON fields that this server does not have, with the reasons. */
    private static final Map<String, String> MISSING_MEMBERS = Map.of(
            "server_stats.non_mtlsremote_conn_count", "It does not count connections by their kind of TLS.",
            "server_stats.non_mtlslocal_conn_count", "It does not count connections by their kind of TLS.");

    /** Commands whose field names depend on the machine or on the data. */
    private static final Set<String> VARIABLE_MEMBERS = Set.of("system_properties", "monitor");

    private static final String EMPTY = "empty ";

    private static ChangingEnsemble ensemble;
    private static RawClient client;
    private static JsonNode recorded;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        ensemble = ChangingEnsemble.withHttp(dir, options -> options.with(OptionTable.SNAP_COUNT, 2));
        ensemble.awaitServing(1, 2, 3);
        client = RawClient.session(server("follower").clientPort());
        client.call(new Create.Request("/recorded", new byte[1], Acl.OPEN, 1));
        client.call(new Exists.Request("/recorded", true));
        try (InputStream answers = ApacheAnswersTest.class.getResourceAsStream("/apache-answers.json")) {
            recorded = new ObjectMapper().readTree(answers);
        }
    }

    @AfterAll
    static void stop() throws IOException {
        client.close();
        ensemble.close();
    }

    private static BatonServer server(String role) {
        long leader = ensemble.awaitServing(1, 2, 3);
        return ensemble.server(role.equals("leader") ? leader : leader % 3 + 1);
    }

    static Stream<List<String>> commands() throws IOException {
        List<List<String>> all = new ArrayList<>();
        for (String role : List.of("leader", "follower")) {
            recorded.get(role).fieldNames().forEachRemaining(command -> all.add(List.of(role, command)));
        }
        return all.stream();
    }

    @ParameterizedTest
    @MethodSource("commands")
    void namesAndTypesAreThoseOfApacheZooKeeper(List<String> roleAndCommand) throws IOException {
        String role = roleAndCommand.get(0);
        String command = roleAndCommand.get(1);
        HttpCalls.Reply reply = HttpCalls.get(server(role).adminPort(), "/commands/" + command);
        assertThat(reply.status()).as(reply.body()).isEqualTo(200);
        Map<String, String> expected = new TreeMap<>();
        describe("", recorded.get(role).get(command), expected);
        Map<String, String> actual = new TreeMap<>();
        describe("", reply.json(), actual);
        if (VARIABLE_MEMBERS.contains(command)) {
            expected.keySet().retainAll(actual.keySet());
            assertThat(expected).hasSizeGreaterThan(20);
            actual.keySet().retainAll(expected.keySet());
        } else {
            expected.keySet().removeAll(MISSING_MEMBERS.keySet());
        }
        // An empty list or object reveals nothing about its fields.
        expected.keySet().removeIf(name -> isInEmpty(name, actual));
        actual.keySet().removeIf(name -> isInEmpty(name, expected));
        expected.replaceAll((name, type) -> type.replace(EMPTY, ""));
        actual.replaceAll((name, type) -> type.replace(EMPTY, ""));
        assertThat(actual).isEqualTo(expected);
    }

    private static boolean isInEmpty(String name, Map<String, String> described) {
        return described.entrySet().stream()
                .anyMatch(entry -> entry.getValue().startsWith(EMPTY)
                        && name.startsWith(entry.getKey())
                        && !name.equals(entry.getKey()));
    }

    /** Adds the type of each field. Keys that are numbers or paths are treated as a single name. */
    private static void describe(String name, JsonNode node, Map<String, String> types) {
        if (node.isObject() || node.isArray()) {
            types.put(name, (node.isEmpty() ? EMPTY : "") + node.getNodeType());
            if (node.isObject()) {
                node.properties()
                        .forEach(member -> describe(
                                (name.isEmpty() ? "" : name + ".") + generalized(member.getKey()),
                                member.getValue(),
                                types));
            } else {
                node.forEach(element -> describe(name + "[]", element, types));
            }
        } else {
            // A quantile without any samples is reported as the string NaN.
            types.put(
                    name,
                    node.asText().equals("NaN") ? "NUMBER" : node.getNodeType().toString());
        }
    }

    private static String generalized(String key) {
        return key.matches("\\d+|/.*") ? "*" : key;
    }

    private static Map<String, String> missingSeries() {
        Map<String, String> reasons = new LinkedHashMap<>();
        reasons.put(
                ".*(commit_?proc_|processor|session_queue|outstanding_changes).*|(prep|sync|proposal)_process_time"
                        + "|commit_process_time|close_session_prep_time|proposal_ack_creation_latency"
                        + "|(read|write)_final_proc_time_ms|(local|server)_write_committed_time_ms|request_commit_queued",
                "They describe the queues and threads between Apache ZooKeeper's request processors. Baton handles"
                        + " requests on one thread. `baton_write_stage_seconds` shows where writes wait.");
        reasons.put(
                "(request_throttle|stale)_.*|throttled_ops|large_requests_rejected|connection_token_deficit",
                "Baton does not delay or drop individual requests. It stops reading from connections.");
        reasons.put(
                "learner_handler_.*|inflight_.*|socket_closing_time|netty_queued_buffer_capacity",
                "Baton has no per-learner queue, and does not limit how many learners synchronize."
                        + " `baton_member_lag_transactions` shows how far learners are behind.");
        reasons.put("om_.*", "Baton does not time how an observer master forwards transactions.");
        reasons.put("(add_)?dead_watcher.*", "Baton removes the watches of a closed connection immediately.");
        reasons.put(
                ".*_per_namespace",
                "Baton does not group requests and quotas by the first element of the path. The log line"
                        + " `quota exceeded` names the path.");
        reasons.put(
                "(restore|snapshot)_.*|insecure_admin_count",
                "Baton does not count admin commands. The audit log records them.");
        reasons.put("non_mtls_.*", "Baton does not count connections by their kind of TLS.");
        reasons.put("quit_leading_due_to_disloyal_voter", "Baton does not have this optional check.");
        reasons.put(
                "jvm_memory_pool_allocated_bytes_total",
                "The JVM does not count these bytes. `jvm_memory_pool_bytes_used` shows the current size.");
        return reasons;
    }

    private static Map<String, String> typesOf(String role) throws IOException {
        HttpCalls.Reply reply = HttpCalls.get(server(role).adminPort(), "/metrics");
        assertThat(reply.status()).isEqualTo(200);
        assertThat(reply.headers()).contains("text/plain; version=0.0.4");
        return reply.body()
                .lines()
                .filter(line -> line.startsWith("# TYPE "))
                .map(line -> line.split(" "))
                .collect(Collectors.toMap(
                        words -> words[2], words -> words[3], (a, b) -> a + " and " + b, TreeMap::new));
    }

    static Stream<String> roles() {
        return Stream.of("leader", "follower");
    }

    /** Each of Apache ZooKeeper's series exists with the same type, or the reference page explains why not. */
    @ParameterizedTest
    @MethodSource("roles")
    void seriesHaveTheNamesAndTypesOfApacheZooKeeper(String role) throws IOException {
        Map<String, String> actual = typesOf(role);
        Map<String, Set<String>> missing = new LinkedHashMap<>();
        MISSING_SERIES.values().forEach(reason -> missing.put(reason, new TreeSet<>()));
        Map<String, String> expected = new TreeMap<>();
        try (InputStream names = ApacheAnswersTest.class.getResourceAsStream("/apache-metrics.txt")) {
            for (String line : new String(names.readAllBytes(), StandardCharsets.US_ASCII).split("\n")) {
                String[] words = line.split(" ");
                String name = words[0];
                boolean exists = words.length == 2 || words[2].equals(role);
                List<String> reasons = MISSING_SERIES.keySet().stream()
                        .filter(name::matches)
                        .map(MISSING_SERIES::get)
                        .toList();
                if (exists && (actual.containsKey(name) || reasons.isEmpty())) {
                    expected.put(name, words[1]);
                } else if (exists) {
                    assertThat(reasons).as(name).hasSize(1);
                    missing.get(reasons.get(0)).add("`" + name + "`");
                }
            }
        }
        if (!Files.exists(Path.of("/proc/self/status"))) {
            expected.remove("process_resident_memory_bytes"); // only Linux reports it
        }
        assertThat(actual).containsAllEntriesOf(expected);
        assertThat(missing)
                .as("reasons without a missing series")
                .allSatisfy((reason, names) -> assertThat(names).isNotEmpty());
        StringBuilder page = new StringBuilder("\n| Series | Reason |\n|---|---|\n");
        missing.forEach((reason, names) -> page.append("| ")
                .append(String.join(", ", names))
                .append(" | ")
                .append(reason)
                .append(" |\n"));
        GeneratedPart.holds(
                "metrics.md",
                "missing",
                ApacheAnswersTest.class,
                page.append('\n').toString());
    }

    @Test
    void seriesHaveTheValuesOfTheEnsemble() throws IOException {
        String leader = HttpCalls.get(server("leader").adminPort(), "/metrics").body();
        assertThat(leader)
                .contains("\nquorum_size 3.0\n", "\nlearners 2.0\n", "\nephemerals_count 1.0\n")
                .contains("\nbaton_member_reachable{member=\"")
                .contains("\nbaton_write_stage_seconds_count{stage=\"quorum\"} ");
        String follower =
                HttpCalls.get(server("follower").adminPort(), "/metrics").body();
        assertThat(follower)
                .contains("\nnum_alive_connections 1.0\n", "\nwatch_count 1.0\n", "\nglobal_sessions 1.0\n");
    }

    @Test
    void aliasesGiveTheSameAnswers() throws IOException {
        int port = server("leader").adminPort();
        for (String alias : List.of(
                "conf", "config", "cons", "env", "envi", "isro", "icfg", "lsnp", "lead", "mntr", "obsr", "srvr", "stat",
                "sysp", "wchs", "wchc", "wchp")) {
            HttpCalls.Reply reply = HttpCalls.get(port, "/commands/" + alias);
            assertThat(reply.status()).as(alias).isEqualTo(200);
            assertThat(reply.json().get("command").asText()).as(alias).hasSizeGreaterThan(4);
        }
    }

    @Test
    void membersShowsHowFarTheOthersAre() throws IOException {
        JsonNode members =
                HttpCalls.get(server("leader").adminPort(), "/commands/members").json();
        assertThat(members.get("members")).hasSize(2);
        members.get("members").forEach(member -> {
            assertThat(member.get("reachable").asBoolean()).isTrue();
            assertThat(member.get("problem").isNull()).isTrue();
            assertThat(member.get("lag_transactions").isIntegralNumber()).isTrue();
            assertThat(member.get("lag_millis").isIntegralNumber()).isTrue();
            assertThat(member.has("last_problem")).isTrue();
        });
    }
}
