package dev.baton.samples.testing.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.BatonTest;
import dev.baton.testing.TestEnsemble;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Runs the first test of {@code docs/how-to/write-tests.md}. */
@BatonTest
class LedgerLockTest {
    @Test
    void aLostSessionFreesTheLock(BatonClient first, BatonClient second, TestEnsemble servers)
            throws InterruptedException {
        LockHandle lost = Mutex.on(first, "/locks/ledger").acquire(Duration.ofSeconds(30));
        servers.expireSession(first);
        LockHandle next = Mutex.on(second, "/locks/ledger").acquire(Duration.ofSeconds(30));
        assertTrue(next.fencingToken() > lost.fencingToken());
    }
}
