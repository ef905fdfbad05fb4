package dev.baton.samples.recipes.firsttry;

import dev.baton.client.BatonClient;
import dev.baton.recipes.barrier.DistributedDoubleBarrier;
import dev.baton.recipes.barrier.DoubleBarrierEntry;
import java.time.Duration;

final class MeetOthers {
    private MeetOthers() {}

    // Each of the three workers runs this.
    static void run(BatonClient client) throws Exception {
        DistributedDoubleBarrier barrier = DistributedDoubleBarrier.on(client, "/barriers/meet", 3);
        DoubleBarrierEntry entry = barrier.enter(Duration.ofSeconds(30));
        System.out.println("working");
        System.out.println("all have left: " + entry.leave(Duration.ofSeconds(30)));
    }
}
