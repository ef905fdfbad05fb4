package dev.baton.samples.recipes.firsttry;

import dev.baton.client.BatonClient;
import dev.baton.client.event.ConnectionState;

final class SessionEvents {
    private SessionEvents() {}

    static void run() throws Exception {
        try (BatonClient client = BatonClient.connect("localhost:2181")) {
            client.addConnectionStateListener(change -> {
                if (change.state() == ConnectionState.SUSPENDED) System.out.println("pause");
                if (change.state() == ConnectionState.LOST) System.out.println("session lost");
            });
            Thread.sleep(60_000);
        }
    }
}
