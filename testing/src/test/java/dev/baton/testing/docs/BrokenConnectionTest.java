package dev.baton.testing.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.data.Stat;
import dev.baton.testing.BatonTest;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.TestMember;
import dev.baton.testing.TrafficRecorder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Runs the documentation's examples that use a fault proxy. */
@BatonTest
class BrokenConnectionTest {
    @Test
    void aReplyGetsLost(TestMember server) {
        try (FaultProxy proxy = FaultProxy.to(server);
                BatonClient client = BatonClient.connect(proxy.connectString())) {
            client.create("/balance", null);
            proxy.loseReply(1); // the server executes the next write, and then the connection breaks
            assertThatThrownBy(() -> client.setData("/balance", null)).isInstanceOf(OutcomeUnknownException.class);
        }
    }

    @Test
    void allRepliesGetLost(TestMember server, BatonClient direct) {
        try (FaultProxy proxy = FaultProxy.to(server);
                BatonClient client = BatonClient.connect(proxy.connectString())) {
            client.create("/orders", null);
            proxy.blackHole(Direction.TO_CLIENT); // requests arrive, replies do not
            CompletableFuture<Stat> change = client.setDataAsync("/orders", null);
            await().until(() -> direct.getData("/orders").stat().version() == 1);
            proxy.cut();
            proxy.heal();
            assertThat(change)
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .withCauseInstanceOf(OutcomeUnknownException.class);
        }
    }

    @Test
    void aRecorderSeesTheFrames(TestMember server) {
        TrafficRecorder recorder = new TrafficRecorder();
        try (FaultProxy proxy = FaultProxy.to(server.connectString(), recorder);
                BatonClient client = BatonClient.connect(proxy.connectString())) {
            client.create("/recorded", null);
            assertThat(recorder.frames(Direction.TO_SERVER)).hasSizeGreaterThanOrEqualTo(2);
        }
    }
}
