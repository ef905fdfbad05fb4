package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.error.BatonException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.error.RequestDiagnostics;
import dev.baton.client.error.RequestTooLargeException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks what the exception, the timeline and the flight recorder report about a failure. */
@Timeout(120)
class DiagnosticsTest {
    @TempDir
    Path dir;

    private static BatonException errorOf(CompletableFuture<?> future) {
        AtomicReference<Throwable> error = new AtomicReference<>();
        try {
            future.join();
        } catch (CompletionException e) {
            error.set(e.getCause());
        }
        return (BatonException) error.get();
    }

    /** Serves reads, but closes the connection after a write. */
    private static FakeServer hangingUp() {
        return new FakeServer(connection -> {
            connection.handshake(4_000);
            connection.readFrame();
        });
    }

    @Test
    void anExceptionTellsServerSessionTimeoutsAndSendings() {
        try (FakeServer fake = hangingUp();
                BatonClient client = BatonClient.connect(fake.address())) {
            OutcomeUnknownException error = (OutcomeUnknownException) errorOf(client.setDataAsync("/x", new byte[1]));
            RequestDiagnostics diagnostics = error.diagnostics();
            assertThat(diagnostics.server()).isEqualTo(fake.address());
            assertThat(diagnostics.sessionId()).isEqualTo(77);
            assertThat(diagnostics.requestedTimeoutMillis()).isEqualTo(20_000);
            assertThat(diagnostics.negotiatedTimeoutMillis()).isEqualTo(4_000);
            assertThat(diagnostics.sendCount()).isEqualTo(1);
            assertThat(diagnostics.elapsedMillis()).isBetween(0L, 60_000L);
            assertThat(error).hasMessageContaining("setData /x").hasMessageContaining("timeout=4000/20000ms");
        }
    }

    /**
     * The diagnostics must point out a port that speaks another protocol, such as HTTP, or TLS for a plaintext client.
     */
    @Test
    void theDiagnosticsSayThatThePortBelongsToAnotherProtocol() {
        FakeServer.Script http = connection ->
                connection.sendRaw("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        try (FakeServer fake = new FakeServer(http);
                BatonClient client = BatonClient.connect(fake.address())) {
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(client.diagnostics().toString())
                            .contains("data in another protocol", "check the port, and whether it requires TLS"));
            assertThatThrownBy(() -> client.withTimeout(Duration.ofMillis(200)).getData("/x"))
                    .isInstanceOf(DeadlineExceededException.class);
        }
    }

    @Test
    void theTimelineTellsAttemptsStatesAndFailures() {
        try (FakeServer fake = hangingUp();
                BatonClient client = BatonClient.connect(
                        ClientOptions.of("127.0.0.1:1," + fake.address()).withShuffledServers(false))) {
            errorOf(client.setDataAsync("/x", new byte[1]));
            ConnectionDiagnostics diagnostics = await().atMost(Duration.ofSeconds(30))
                    .until(client::diagnostics, now -> now.toString().startsWith("state CONNECTED"));
            assertThat(diagnostics.timeline())
                    .extracting(ConnectionDiagnostics.Entry::event)
                    .anyMatch(what -> what.startsWith("attempt 1: connecting to [127.0.0.1:1, "))
                    .anyMatch(what -> what.startsWith("CONNECTING -> CONNECTED reason=SESSION_OPENED"))
                    .anyMatch(what -> what.contains("asked=20000ms granted=4000ms"))
                    .anyMatch(what -> what.startsWith("CONNECTED -> SUSPENDED reason=CONNECTION_BROKEN"))
                    .anyMatch(what -> what.contains("BTN-1001"));
            assertThat(diagnostics.timeline())
                    .isSortedAccordingTo((a, b) -> a.time().compareTo(b.time()));
            assertThat(diagnostics.toString())
                    .startsWith("state CONNECTED, session 0x4d, session timeout 4000 ms (requested 20000 ms)");
        }
    }

    @Test
    void aRequestListenerReceivesEachRequestAndMayThrow() throws InterruptedException {
        List<String> seen = new java.util.concurrent.CopyOnWriteArrayList<>();
        try (FakeServer fake = new FakeServer(FakeServer::wellBehaved);
                BatonClient client = BatonClient.connect(ClientOptions.of(fake.address())
                        .withRequestListener((operation, path, elapsedNanos, error) -> {
                            seen.add(operation + " " + path + " " + (elapsedNanos >= 0) + " "
                                    + (error == null ? "ok" : error.errorId()));
                            throw new IllegalStateException("an observer that fails");
                        }))) {
            client.getData("/x");
            assertThat(errorOf(client.setDataAsync("/y", new byte[1 << 20])))
                    .isInstanceOf(RequestTooLargeException.class);
            assertThat(seen).containsExactly("getData /x true ok", "setData /y true BTN-1006");
        }
    }

    @Test
    void theTimelineIsBounded() {
        try (FakeServer fake = new FakeServer(FakeServer::wellBehaved);
                BatonClient client = BatonClient.connect(fake.address())) {
            byte[] large = new byte[1 << 20];
            for (int i = 0; i < 300; i++) {
                assertThat(errorOf(client.setDataAsync("/x", large))).isInstanceOf(RequestTooLargeException.class);
            }
            assertThat(client.diagnostics().timeline()).hasSize(128);
        }
    }

    @Test
    void whatWasNeverSentSaysSo() {
        try (BatonClient client = BatonClient.connect("127.0.0.1:1")) {
            assertThatThrownBy(() -> client.withTimeout(Duration.ofMillis(300)).getData("/x"))
                    .isInstanceOfSatisfying(DeadlineExceededException.class, error -> {
                        assertThat(error.diagnostics().sendCount()).isZero();
                        assertThat(error.diagnostics().server()).isNull();
                    })
                    .hasMessageContaining("BTN-1008 server=none")
                    .hasMessageContaining("attempts=0");
        }
    }

    @Test
    void aRequestWithoutAReplyDoesNotBlameAnEarlierFailure() throws InterruptedException {
        try (FakeServer fake = new FakeServer(connection -> {
                    connection.handshake();
                    connection.silence();
                });
                BatonClient client = BatonClient.connect(fake.address())) {
            assertThat(client.awaitConnected(Duration.ofSeconds(30))).isTrue();
            assertThatThrownBy(() -> client.withTimeout(Duration.ofMillis(100)).getData("/x"))
                    .isInstanceOf(DeadlineExceededException.class)
                    .hasMessageContaining("last failure: none since " + fake.address() + " opened the session");
        }
    }

    @Test
    void theFlightRecorderSeesStatesAndFailures() throws IOException {
        Path file = dir.resolve("client.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("dev.baton.client.StateChange");
            recording.enable("dev.baton.client.OperationFailure");
            recording.start();
            try (FakeServer fake = hangingUp();
                    BatonClient client = BatonClient.connect(fake.address())) {
                errorOf(client.setDataAsync("/x", new byte[1]));
            }
            recording.stop();
            recording.dump(file);
        }
        assertThat(Files.size(file)).isPositive();
        List<RecordedEvent> events = RecordingFile.readAllEvents(file);
        assertThat(events)
                .anyMatch(event -> event.getEventType().getName().equals("dev.baton.client.StateChange")
                        && event.getString("current").equals("CONNECTED"))
                .anyMatch(event -> event.getEventType().getName().equals("dev.baton.client.OperationFailure")
                        && event.getString("error").equals("BTN-1001"));
    }
}
