package dev.baton.samples.testing.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ClientPause;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Runs an example from the documentation. */
@BatonTest(sessionTimeoutMillis = 4_000)
class PausedWorkerTest {
    @Test
    void aPausedWorkerLosesItsLock(BatonClient first, BatonClient second) throws InterruptedException {
        LockHandle lost = Mutex.on(first, "/locks/ledger").acquire(Duration.ofSeconds(30));
        try (ClientPause pause = ClientPause.of(first)) {
            // The session of the first client expires, and the client does not know it yet.
            LockHandle next = Mutex.on(second, "/locks/ledger").acquire(Duration.ofSeconds(30));
            assertThat(next.fencingToken()).isGreaterThan(lost.fencingToken());
        }
    }
}
