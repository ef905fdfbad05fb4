package dev.baton.server.net.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.baton.server.ChangingEnsemble;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the admin API without a quorum, which is when operators need it most. */
@Timeout(180)
class NoQuorumTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void aMemberWithoutAQuorumAnswersAndSaysWhyItIsNotReady(@TempDir Path dir) throws IOException {
        try (ChangingEnsemble ensemble = ChangingEnsemble.withHttp(dir, options -> options)) {
            long leader = ensemble.awaitServing(1, 2, 3);
            int port = ensemble.server(leader).adminPort();
            assertThat(HttpCalls.get(port, "/health/ready").status()).isEqualTo(200);

            LongStream.of(1, 2, 3)
                    .filter(id -> id != leader)
                    .forEach(id -> ensemble.server(id).kill());

            await().atMost(LIMIT)
                    .until(() -> HttpCalls.get(port, "/health/ready").status() == 503);
            JsonNode ready = HttpCalls.get(port, "/health/ready").json();
            assertThat(ready.get("ready").asBoolean()).isFalse();
            assertThat(ready.get("phase").asText()).isNotEmpty();
            await().atMost(LIMIT)
                    .until(() -> HttpCalls.get(port, "/health/ready")
                                    .json()
                                    .get("unreachable")
                                    .size()
                            == 2);
            for (String path : List.of("/health/live", "/metrics", "/commands/monitor", "/commands/members")) {
                assertThat(HttpCalls.get(port, path).status()).as(path).isEqualTo(200);
            }
            assertThat(HttpCalls.get(port, "/metrics").body()).contains("\nbaton_ready 0.0\n");
            await().atMost(LIMIT)
                    .until(() -> HttpCalls.get(port, "/commands/stats").status() == 503);
        }
    }
}
