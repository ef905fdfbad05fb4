package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class AwaitConnectedTest {
    private static final Duration SECONDS_30 = Duration.ofSeconds(30);

    @Test
    void waitsForTheFirstConnection() throws InterruptedException {
        try (FakeServer server = new FakeServer(FakeServer::wellBehaved);
                BatonClient client = BatonClient.connect(server.address())) {
            assertThat(client.awaitConnected(SECONDS_30)).isTrue();
            assertThat(client.state().isConnected()).isTrue();
            assertThat(client.awaitConnected(Duration.ofNanos(1))).isTrue();
        }
    }

    @Test
    void theDiagnosticsShowWhyTheWaitHasEnded() throws InterruptedException {
        try (BatonClient client = BatonClient.connect("127.0.0.1:1")) {
            await().atMost(SECONDS_30)
                    .until(() -> client.diagnostics().toString().contains("connecting to"));
            assertThat(client.awaitConnected(Duration.ofMillis(50))).isFalse();
            assertThat(client.diagnostics().toString()).contains("CONNECTING", "connecting to [127.0.0.1:1]");
        }
    }

    @Test
    void aClosedClientIsReportedAtOnce() throws InterruptedException {
        BatonClient client = BatonClient.connect("127.0.0.1:1");
        client.close();
        assertThat(client.awaitConnected(Duration.ofDays(1))).isFalse();
    }

    @Test
    void aCallbackMayWait() {
        CompletableFuture<Void> asked = new CompletableFuture<>();
        try (FakeServer server = new FakeServer(FakeServer.wellBehavedAfter(asked));
                BatonClient client = BatonClient.connect(server.address())) {
            CompletableFuture<Void> waited = client.getDataAsync("/x")
                    .thenAccept(node -> assertThatCode(() -> assertThat(client.awaitConnected(SECONDS_30))
                                    .isTrue())
                            .doesNotThrowAnyException());
            asked.complete(null);
            waited.join();
        }
    }
}
