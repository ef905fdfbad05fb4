package dev.baton.samples.recipes.firsttry;

import dev.baton.client.BatonClient;
import dev.baton.client.TransactionResult;
import java.nio.charset.StandardCharsets;

final class ChangeTogether {
    private ChangeTogether() {}

    static void run(BatonClient client) throws Exception {
        TransactionResult result = client.transaction()
                .create("/app/a", "one".getBytes(StandardCharsets.UTF_8))
                .setData("/app/b", "two".getBytes(StandardCharsets.UTF_8))
                .commit();
        System.out.println(result);
    }
}
