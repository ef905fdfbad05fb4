package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.error.ClientClosedException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Checks calls on a closed client whose event loop has also terminated. */
@Isolated("It waits for the end of all clients.")
@Timeout(180)
class ClosedForLongTest {
    @Test
    void everyCallFailsAndNotTheFirstOnly() {
        try (FakeServer server = new FakeServer(FakeServer::wellBehaved)) {
            BatonClient client = BatonClient.connect(ClientOptions.of(server.address()));
            client.getDataAsync("/x").join();
            client.close();
            await("end of the loops")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> Thread.getAllStackTraces().keySet().stream()
                            .noneMatch(thread -> thread.getName().startsWith("baton-client-loop")));
            for (int i = 0; i < 3; i++) {
                assertThatThrownBy(() -> client.getDataAsync("/x").get(10, TimeUnit.SECONDS))
                        .as("call %d", i)
                        .hasCauseInstanceOf(ClientClosedException.class);
            }
        }
    }
}
