package dev.baton.samples.recipes.firsttry;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import java.time.Duration;
import java.util.Optional;

@SuppressWarnings("try")
final class TryLock {
    private TryLock() {}

    static void run(BatonClient client) throws Exception {
        Mutex mutex = Mutex.on(client, "/locks/a");
        Optional<LockHandle> held = mutex.tryAcquire(Duration.ofSeconds(1));
        if (held.isEmpty()) {
            return;
        }
        try (LockHandle handle = held.get()) {
            System.out.println("working");
        }
    }
}
