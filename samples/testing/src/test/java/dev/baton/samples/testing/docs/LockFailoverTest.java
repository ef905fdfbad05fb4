package dev.baton.samples.testing.docs;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.BatonTest;
import dev.baton.testing.TestEnsemble;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Runs an example from the documentation. */
@BatonTest(members = 3)
class LockFailoverTest {
    @Test
    void theLockStaysHeldDuringTheFailover(BatonClient client, TestEnsemble servers) throws InterruptedException {
        LockHandle lock = Mutex.on(client, "/locks/ledger").acquire(Duration.ofSeconds(30));
        servers.leader().kill();
        servers.awaitServing(); // the others have a new leader
        lock.requireHeld();
        lock.release();
    }
}
