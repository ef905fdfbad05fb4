package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.integration.harness.Terminal;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.Ports;
import dev.baton.testing.harness.ServerLogs;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests what operators see of a leader with {@code leaderServes=no}. */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class LeaderServesIT {
    private final List<Integer> adminPorts = new ArrayList<>();

    private HttpResponse<String> ask(int member, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + adminPorts.get(member - 1) + path))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void theLeaderRefusesClientsAndServesOperators() throws IOException, InterruptedException {
        try (EnsembleUnderTest ensemble = EnsembleUnderTest.of(List.of(BATON, BATON), settings -> {
                    adminPorts.add(Ports.free());
                    return settings.withConfig("leaderServes", "no")
                            .withConfig("admin.enableServer", "true")
                            .withConfig("admin.serverAddress", "127.0.0.1")
                            .withConfig("admin.serverPort", String.valueOf(adminPorts.get(adminPorts.size() - 1)));
                })
                .start()) {
            int leader = ensemble.leader().orElseThrow();
            HttpResponse<String> ready = ask(leader, "/health/ready");
            assertThat(ready.statusCode()).isEqualTo(200);
            assertThat(ready.body()).containsPattern("\"accepts_clients\" ?: ?false");
            assertThat(ask(3 - leader, "/health/ready").body()).doesNotContain("accepts_clients");

            Terminal terminal = new Terminal(Map.of(
                    "CONNECT",
                    ensemble.member(leader).connectString(),
                    "ADMIN",
                    "http://127.0.0.1:" + adminPorts.get(leader - 1)));
            await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
                String status = terminal.run("status");
                assertThat(status).contains(" leader ").doesNotContain("cannot write", "NO WRITES");
                assertThat(terminal.exitCode()).as(status).isZero();
                assertThat(terminal.run("doctor"))
                        .contains("is serving as leader")
                        .doesNotContain("ERROR");
            });
        }
    }
}
