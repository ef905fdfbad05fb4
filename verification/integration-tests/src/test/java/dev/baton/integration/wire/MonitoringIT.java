package dev.baton.integration.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest.Part;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerUnderTest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Compares the metrics of members with those of Apache ZooKeeper, for each role. Probes and dashboards read them. */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class MonitoringIT {
    private static final List<String> SAME_METRICS = List.of(
            "zk_peer_state",
            "zk_quorum_size",
            "zk_pending_syncs",
            "zk_znode_count",
            "zk_approximate_data_size",
            "zk_synced_observers",
            "zk_synced_non_voting_followers");

    @Test
    void membersHaveTheMetricsOfZooKeeper() {
        Map<String, Map<String, String>> found = new TreeMap<>();
        try (EnsembleUnderTest ensemble = EnsembleUnderTest.of(Part.BATON, Part.APACHE, Part.BATON)) {
            ensemble.start();
            collect(ensemble, found);
            assertThat(ensemble.member(ensemble.leader().orElseThrow()).monitored("zk_synced_followers"))
                    .startsWith("2");
            // Members 2 and 3 are different products, and one of them leads. Killing it makes the other one the leader.
            ensemble.kill(ensemble.leader().orElseThrow());
            ensemble.awaitServing();
            collect(ensemble, found);
        }
        for (String state : List.of("follower", "leader")) {
            Map<String, String> apache = found.get("APACHE " + state);
            Map<String, String> baton = found.get("BATON " + state);
            assertThat(apache).as("%s of Apache ZooKeeper", state).isNotNull();
            assertThat(baton).as("%s of Baton", state).isNotNull();
            assertThat(Metrics.missing(apache, baton)).as(state).isEmpty();
            for (String key : SAME_METRICS) {
                assertThat(baton.get(key)).as("%s of a %s", key, state).isEqualTo(apache.get(key));
            }
        }
    }

    private static void collect(EnsembleUnderTest ensemble, Map<String, Map<String, String>> found) {
        for (ServerUnderTest member : ensemble.running()) {
            Map<String, String> metrics = Metrics.of(member);
            found.putIfAbsent(member.kind() + " " + metrics.get("zk_server_state"), metrics);
        }
    }
}
