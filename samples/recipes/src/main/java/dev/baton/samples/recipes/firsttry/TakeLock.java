package dev.baton.samples.recipes.firsttry;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import java.time.Duration;

final class TakeLock {
    private TakeLock() {}

    static void run(BatonClient client) throws Exception {
        Mutex mutex = Mutex.on(client, "/locks/a");
        try (LockHandle handle = mutex.acquire(Duration.ofSeconds(10))) {
            long token = handle.fencingToken();
            System.out.println("writing with token " + token);
        }
    }
}
