package dev.baton.integration.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.ErrorCode;
import dev.baton.data.Stat;
import dev.baton.integration.harness.RawConnection;
import dev.baton.integration.harness.RawConnection.Reply;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.MultiResult;
import dev.baton.wire.op.OpRequest;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends the same random requests to both servers, step by step, beginning with empty directories. All replies must be
 * equal, including their zxids, and so must all watch events.
 *
 * <p>The comparison ignores times and session ids.
 */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class DifferentialIT {
    private static final int STEPS = 1_500;
    private static final int SESSIONS = 3;

    private static final List<String> SAME_METRICS = List.of(
            "server_state",
            "znode_count",
            "ephemerals_count",
            "approximate_data_size",
            "watch_count",
            "global_sessions",
            "local_sessions",
            "num_alive_connections",
            "outstanding_requests",
            "connection_request_count",
            "connection_revalidate_count",
            "proposal_count",
            "commit_count",
            "min_client_response_size",
            "cnt_updatelatency");

    private static final Map<ServerProduct, ServerUnderTest> SERVERS = new TreeMap<>();

    @BeforeAll
    static void startServers() {
        for (ServerProduct kind : ServerProduct.values()) {
            SERVERS.put(
                    kind,
                    kind.server(ServerSettings.forSuites().withProperty("znode.container.checkIntervalMs", "3600000"))
                            .start());
        }
    }

    @AfterAll
    static void stopServers() {
        SERVERS.values().forEach(ServerUnderTest::close);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void answersAreTheSame(long seed) {
        Side original = new Side(SERVERS.get(ServerProduct.APACHE));
        Side baton = new Side(SERVERS.get(ServerProduct.BATON));
        RandomRequests requests = new RandomRequests(new Random(seed), "/d" + seed);
        try {
            for (int step = 0; step < STEPS; step++) {
                int session = step % SESSIONS;
                OpRequest request = requests.next();
                assertThat(baton.answer(session, request))
                        .as("step %d, session %d, %s", step, session, request)
                        .isEqualTo(original.answer(session, request));
            }
            for (int session = 0; session < SESSIONS; session++) {
                assertSameEvents(original.events().get(session), baton.events().get(session));
            }
            assertSameMetrics();
        } finally {
            original.close();
            baton.close();
        }
    }

    /** Checks that both servers report the same metric values after the same requests. */
    private static void assertSameMetrics() {
        Map<String, String> apache = Metrics.of(SERVERS.get(ServerProduct.APACHE));
        Map<String, String> baton = Metrics.of(SERVERS.get(ServerProduct.BATON));
        assertThat(Metrics.missing(apache, baton)).isEmpty();
        for (String key : SAME_METRICS) {
            assertThat(baton).containsEntry("zk_" + key, apache.get("zk_" + key));
        }
    }

    private static void assertSameEvents(List<String> original, List<String> baton) {
        int same = 0;
        while (same < Math.min(original.size(), baton.size())
                && original.get(same).equals(baton.get(same))) {
            same++;
        }
        assertThat(baton.subList(same, Math.min(same + 5, baton.size())))
                .as("events after %d equal ones", same)
                .isEqualTo(original.subList(same, Math.min(same + 5, original.size())));
    }

    /** The sessions on one server. */
    private static final class Side {
        private final List<RawConnection> connections = new ArrayList<>();
        private final List<List<String>> events = new ArrayList<>();

        Side(ServerUnderTest server) {
            for (int i = 0; i < SESSIONS; i++) {
                connections.add(RawConnection.session(server));
                events.add(new ArrayList<>());
            }
        }

        String answer(int session, OpRequest request) {
            RawConnection connection = connections.get(session);
            Reply reply = connection.call(request);
            takeEvents(session);
            String body = reply.error() == ErrorCode.OK ? masked(reply.as(request)) : "";
            return reply.error() + " zxid=" + reply.header().zxid() + " " + body;
        }

        private void takeEvents(int session) {
            RawConnection connection = connections.get(session);
            List<Long> zxids = connection.eventZxids();
            var taken = connection.takeEvents();
            for (int i = 0; i < taken.size(); i++) {
                events.get(session).add(taken.get(i) + " zxid=" + zxids.get(i));
            }
        }

        /** Returns the events of each session. */
        List<List<String>> events() {
            for (int i = 0; i < SESSIONS; i++) {
                answer(i, new dev.baton.wire.op.Sync.Request("/"));
            }
            return events;
        }

        private String masked(Object value) {
            if (value instanceof byte[] bytes) {
                return HexFormat.of().formatHex(bytes);
            }
            if (value instanceof List<?> list) {
                List<String> parts =
                        new ArrayList<>(list.stream().map(this::masked).toList());
                if (list.stream().noneMatch(MultiResult.class::isInstance)) {
                    parts.sort(null);
                }
                return parts.toString();
            }
            if (value instanceof Stat stat) {
                return masked(stat);
            }
            return value instanceof Record record ? maskedFields(record) : String.valueOf(value);
        }

        private String maskedFields(Record record) {
            StringBuilder text = new StringBuilder(record.getClass().getSimpleName());
            for (RecordComponent component : record.getClass().getRecordComponents()) {
                try {
                    component.getAccessor().setAccessible(true);
                    text.append(' ').append(masked(component.getAccessor().invoke(record)));
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException(e);
                }
            }
            return text.toString();
        }

        private String masked(Stat stat) {
            int owner =
                    connections.stream().map(RawConnection::sessionId).toList().indexOf(stat.ephemeralOwner());
            return Arrays.asList(
                            stat.czxid(),
                            stat.mzxid(),
                            stat.pzxid(),
                            stat.version(),
                            stat.cversion(),
                            stat.aversion(),
                            stat.ephemeralOwner() == 0 ? "none" : "session " + owner,
                            stat.dataLength(),
                            stat.numChildren())
                    .toString();
        }

        void close() {
            for (RawConnection connection : connections) {
                // An abandoned session would expire during a later seed, at a different step on each server.
                try (connection) {
                    connection.call(new CloseSession.Request());
                }
            }
        }
    }
}
