package dev.baton.samples.recipes.firsttry;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.LockHandle;
import java.time.Duration;

@SuppressWarnings("try")
final class LimitConcurrency {
    private LimitConcurrency() {}

    static void run(BatonClient client) throws Exception {
        DistributedSemaphore semaphore = DistributedSemaphore.on(client, "/semaphores/a", 5);
        try (LockHandle permit = semaphore.acquire(Duration.ofSeconds(10))) {
            System.out.println("working");
        }
    }
}
