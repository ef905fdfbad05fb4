package dev.baton.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.spring.TestServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** Checks Spring Integration's leader election, which re-acquires a lock at each heartbeat. */
@Timeout(180)
class LeaderInitiatorTest {
    private static final String ROLE = "reports";

    @Test
    void aLeaderWhoseSessionExpiredIsRevoked(@TempDir Path dir) throws InterruptedException {
        try (TestServer server = TestServer.start(dir);
                BatonClient here = client(server);
                BatonClient there = client(server)) {
            BatonLockRegistry registry = new BatonLockRegistry(here, "/initiators");
            LockRegistryLeaderInitiator first = initiator("first", registry, Duration.ofMillis(50));
            // The second initiator waits in the lock's queue the whole time, so it becomes the next leader.
            LockRegistryLeaderInitiator second =
                    initiator("second", new BatonLockRegistry(there, "/initiators"), Duration.ofMinutes(2));
            try {
                first.start();
                until("the first leads", () -> isLeader(first));
                second.start();
                until("the second waits", () -> participants(there, registry) == 2);

                assertThat(server.expireSession(here.sessionId())).isTrue();
                until("the second leads", () -> isLeader(second));
                until("the first is revoked", () -> !isLeader(first));

                second.stop();
                until("the first leads again", () -> isLeader(first));
                first.stop();
                FencedRegistryLock lock = new BatonLockRegistry(there, "/initiators").obtain(ROLE);
                assertThat(lock.tryLock(60, TimeUnit.SECONDS))
                        .as("the initiators leave nothing behind")
                        .isTrue();
                lock.unlock();
            } finally {
                first.stop();
                second.stop();
            }
        }
    }

    /**
     * A leader initiator does not notice that it lost its lock unless another participant has taken the lock. Its next
     * heartbeat must therefore acquire the lock again in the ensemble.
     */
    @Test
    void aLeaderThatStaysAfterALossHoldsTheLockAgain(@TempDir Path dir) {
        try (TestServer server = TestServer.start(dir);
                BatonClient here = client(server);
                BatonClient there = client(server)) {
            BatonLockRegistry registry = new BatonLockRegistry(here, "/alone");
            LockRegistryLeaderInitiator only = initiator("only", registry, Duration.ofMillis(50));
            try {
                only.start();
                until("it leads", () -> isLeader(only));
                long session = here.sessionId();
                assertThat(server.expireSession(session)).isTrue();
                // The old znode is not deleted yet when expireSession returns.
                until("a new session", () -> here.sessionId() != 0 && here.sessionId() != session);
                until("it has acquired the lock anew", () -> participants(there, registry) == 1 && isLeader(only));
                await("several heartbeats")
                        .during(Duration.ofMillis(300))
                        .atMost(Duration.ofSeconds(60))
                        .until(() -> !isLeader(only) || participants(there, registry) == 1);
            } finally {
                only.stop();
            }
        }
    }

    private static LockRegistryLeaderInitiator initiator(String id, BatonLockRegistry registry, Duration heartbeat) {
        LockRegistryLeaderInitiator initiator =
                new LockRegistryLeaderInitiator(registry, new DefaultCandidate(id, ROLE));
        initiator.setHeartBeatMillis(heartbeat.toMillis());
        return initiator;
    }

    private static boolean isLeader(LockRegistryLeaderInitiator initiator) {
        return initiator.getContext().isLeader();
    }

    private static int participants(BatonClient client, BatonLockRegistry registry) {
        return client.getChildren(registry.pathOfKey(ROLE)).names().size();
    }

    private static void until(String what, Callable<Boolean> condition) {
        await(what).ignoreExceptions().atMost(Duration.ofSeconds(60)).until(condition);
    }

    private static BatonClient client(TestServer server) {
        return BatonClient.connect(ClientOptions.of(server.connectString()).withSessionTimeout(Duration.ofSeconds(30)));
    }
}
