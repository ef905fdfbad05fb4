package dev.baton.integration.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest.Part;
import dev.baton.testing.harness.Ports;
import dev.baton.testing.harness.ServerLogs;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the leadership around three processes while a client writes, and logs how long the writes pause.
 * {@code -Dbaton.moves=100} sets the number of moves.
 */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class LeaderMovesIT {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderMovesIT.class);
    private static final int MOVES = Integer.getInteger("baton.moves", Boolean.getBoolean("baton.full") ? 100 : 10);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(10);
    private static final int OK = 200;
    private static final int UNAVAILABLE = 503;

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Integer> adminPorts = new ArrayList<>();

    private EnsembleUnderTest start(Part... parts) {
        return EnsembleUnderTest.of(List.of(parts), settings -> {
                    adminPorts.add(Ports.free());
                    return settings.withConfig("admin.enableServer", "true")
                            .withConfig("admin.serverAddress", "127.0.0.1")
                            .withConfig("admin.serverPort", String.valueOf(adminPorts.get(adminPorts.size() - 1)));
                })
                .start();
    }

    private HttpResponse<String> move(int member, String query) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + adminPorts.get(member - 1) + "/commands/move_leader" + query);
        HttpRequest request = HttpRequest.newBuilder(uri)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void writesPauseForAMomentAndNothingIsLost() throws IOException, InterruptedException {
        List<Duration> pauses = new ArrayList<>();
        try (EnsembleUnderTest ensemble = start(Part.BATON, Part.BATON, Part.BATON)) {
            try (Ledger ledger = Ledger.open(ensemble.connectString(), 1)) {
                int refused = 0;
                while (pauses.size() < MOVES) {
                    ledger.awaitProgress(50);
                    int leader = ensemble.leader().orElseThrow();
                    int next = leader % ensemble.size() + 1;
                    ledger.takeLongestGap();
                    HttpResponse<String> answer = move(leader, "?to=" + next);
                    if (answer.statusCode() != OK) {
                        // On a busy machine, the disk can take longer than the leader is willing to wait.
                        LOG.warn("move refused answer={}", answer.body());
                        assertThat(++refused).as(answer.body()).isLessThan(MOVES);
                        ensemble.awaitServing();
                        continue;
                    }
                    assertThat(answer.body()).contains("\"leader\" : " + next);
                    ledger.awaitProgress(20);
                    pauses.add(ledger.takeLongestGap());
                    ensemble.awaitServing();
                    assertThat(ensemble.leader()).hasValue(next);
                }
                ledger.stop();
                EnsembleChecks.nothingLost(ensemble, ledger.acknowledged());
            }
            EnsembleChecks.equalTrees(ensemble);
        }
        Collections.sort(pauses);
        LOG.warn(
                "write outage during a leader move moves={} medianMillis={} maxMillis={} all={}",
                MOVES,
                pauses.get(pauses.size() / 2).toMillis(),
                pauses.get(pauses.size() - 1).toMillis(),
                pauses.stream().map(Duration::toMillis).toList());
        assertThat(pauses).allMatch(pause -> pause.compareTo(PAUSE_MAX) < 0);
    }

    @Test
    void theLeadershipDoesNotMoveToAMemberThatCannotTakeIt() throws IOException, InterruptedException {
        try (EnsembleUnderTest ensemble = start(Part.BATON, Part.BATON, Part.APACHE, Part.BATON_OBSERVER)) {
            int leader = ensemble.leader().orElseThrow();
            if (leader == 3) {
                assertRefused(move(1, ""), "follows member 3, which runs Apache ZooKeeper");
                ensemble.kill(leader);
                ensemble.awaitServing();
                ensemble.restart(leader);
                leader = ensemble.leader().orElseThrow();
            }
            int follower = 3 - leader;
            assertRefused(move(leader, "?to=3"), "Member 3 runs Apache ZooKeeper");
            assertRefused(move(leader, "?to=4"), "Member 4 is not a voter");
            assertRefused(move(leader, "?to=9"), "Member 9 is not a voter");
            assertRefused(move(follower, "?to=3"), "Member 3 runs Apache ZooKeeper");
            // Member 3 runs Apache ZooKeeper, which does not understand relayed commands, so the leader must not
            // forward this one.
            URI relayed = URI.create("http://127.0.0.1:" + adminPorts.get(follower - 1) + "/commands/monitor?member=3");
            assertRefused(
                    http.send(HttpRequest.newBuilder(relayed).build(), HttpResponse.BodyHandlers.ofString()),
                    "runs Apache ZooKeeper, which accepts no relayed commands");
            assertThat(ensemble.leader()).hasValue(leader);

            // Send the command to the observer, which must forward it to the leader.
            assertThat(move(4, "").body()).contains("\"leader\" : " + follower);
            ensemble.awaitServing();
            assertThat(ensemble.leader()).hasValue(follower);

            ensemble.kill(leader);
            assertRefused(move(follower, "?to=" + leader), "Member " + leader + " is not connected to the leader");
        }
    }

    private static void assertRefused(HttpResponse<String> answer, String reason) {
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(UNAVAILABLE);
        assertThat(answer.body()).contains(reason);
    }
}
