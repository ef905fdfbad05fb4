package dev.baton.conformance.ensemble;

import static dev.baton.conformance.harness.EnsembleUnderTest.Part.BATON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.conformance.harness.ClientKind;
import dev.baton.conformance.harness.ClientUnderTest;
import dev.baton.conformance.harness.EnsembleUnderTest;
import dev.baton.conformance.harness.Ports;
import dev.baton.conformance.harness.ServerLogs;
import dev.baton.data.CreateMode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests what operators see of a leader with {@code leaderServes=no}. */
@ExtendWith(ServerLogs.class)
class LeaderServesIT {
    private final List<Integer> adminPorts = new ArrayList<>();

    private HttpResponse<String> ask(int member, String method, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + adminPorts.get(member - 1) + path))
                .header("Authorization", "digest operator:any")
                .method(method, HttpRequest.BodyPublishers.noBody())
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
                                    .withConfig(
                                            "admin.serverPort", String.valueOf(adminPorts.get(adminPorts.size() - 1)));
                        })
                        .start();
                ClientUnderTest client = ClientKind.APACHE.connect(ensemble.connectString())) {
            int leader = ensemble.leader().orElseThrow();
            HttpResponse<String> ready = ask(leader, "GET", "/health/ready");
            assertThat(ready.statusCode()).isEqualTo(200);
            assertThat(ready.body()).containsPattern("\"accepts_clients\" ?: ?false");
            assertThat(ask(3 - leader, "GET", "/health/ready").body()).doesNotContain("accepts_clients");

            client.create("/lock", new byte[0], CreateMode.PERSISTENT);
            client.create("/lock/holder-", new byte[0], CreateMode.EPHEMERAL_SEQUENTIAL);
            long token = client.getData("/lock/holder-0000000000").stat().czxid();
            HttpResponse<String> released =
                    ask(leader, "POST", "/commands/release_lock?path=/lock&holders=0x" + Long.toHexString(token));
            assertThat(released.statusCode()).as(released.body()).isEqualTo(200);
            await("the release").until(() -> client.getData("/lock").stat().numChildren() == 0);
        }
    }
}
