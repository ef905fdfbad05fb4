package dev.baton.samples.recipes.firsttry;

import dev.baton.client.BatonClient;
import dev.baton.recipes.barrier.DistributedBarrier;
import java.time.Duration;

final class LetOthersWait {
    private LetOthersWait() {}

    static void run(BatonClient client) throws Exception {
        DistributedBarrier barrier = DistributedBarrier.on(client, "/barriers/a");
        barrier.setBarrier();
        barrier.removeBarrier();
        boolean open = barrier.await(Duration.ofSeconds(10));
        System.out.println(open);
    }
}
