package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.event.ConnectionState;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ClientPause;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.TestMember;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests faults that affect a single client: a process pause and a lost reply. */
@BatonTest(sessionTimeoutMillis = 1_000)
@Timeout(120)
class ClientFaultsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void aPausedClientLosesItsLockAndLearnsItLater(BatonClient first, TestMember server) throws InterruptedException {
        List<ConnectionState> states = new CopyOnWriteArrayList<>();
        first.addConnectionStateListener(change -> states.add(change.state()));
        LockHandle lost = Mutex.on(first, "/paused").acquire(LIMIT);
        CompletableFuture<?> read;
        int before;
        try (BatonClient second = BatonClient.connect(server.connectString());
                ClientPause pause = ClientPause.of(first)) {
            // On a heavily loaded host, the short session may expire even before the pause.
            before = states.size();
            read = first.existsAsync("/paused");
            LockHandle next = Mutex.on(second, "/paused").acquire(LIMIT);
            assertThat(next.fencingToken()).isGreaterThan(lost.fencingToken());
            assertThat(states).hasSize(before);
            assertThat(read).isNotDone();
        }
        await().atMost(LIMIT)
                .until(() -> states.stream().skip(before).anyMatch(state -> state == ConnectionState.LOST));
        await().atMost(LIMIT).until(read::isDone);
        assertThat(lost.isHeld()).isFalse();
    }

    @Test
    void losesTheReplyOfTheChosenWrite(TestMember server, BatonClient direct) throws InterruptedException {
        try (FaultProxy proxy = FaultProxy.to(server);
                BatonClient client = BatonClient.connect(proxy.connectString())) {
            client.create("/counter", null);
            proxy.loseReply(2);
            client.setData("/counter", null);
            client.exists("/counter");
            assertThatThrownBy(() -> client.setData("/counter", null)).isInstanceOf(OutcomeUnknownException.class);
            direct.sync("/");
            assertThat(direct.getData("/counter").stat().version()).isEqualTo(2);
            assertThat(client.setData("/counter", null).version()).isEqualTo(3);
        }
    }
}
