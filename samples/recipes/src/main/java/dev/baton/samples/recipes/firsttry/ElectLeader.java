package dev.baton.samples.recipes.firsttry;

import dev.baton.client.BatonClient;
import dev.baton.recipes.leader.EndReason;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderListener;
import dev.baton.recipes.leader.Leadership;

final class ElectLeader {
    private ElectLeader() {}

    static void run(BatonClient client) throws Exception {
        try (LeaderLatch latch = LeaderLatch.on(client, "/election/a")) {
            latch.addListener(new LeaderListener() {
                @Override
                public void onElected(Leadership leadership) {
                    System.out.println("leader");
                }

                @Override
                public void onEnded(Leadership leadership, EndReason reason) {
                    System.out.println("lost: " + reason);
                }
            });
            latch.start();
            Thread.sleep(60_000);
        }
    }
}
