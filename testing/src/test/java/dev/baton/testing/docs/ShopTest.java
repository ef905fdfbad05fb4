package dev.baton.testing.docs;

import dev.baton.client.BatonClient;
import dev.baton.testing.BatonTest;
import dev.baton.testing.history.History;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Runs an example from the documentation. */
@BatonTest(members = 3)
class ShopTest {
    @Test
    void everyInstanceShowsTheNewestPrice(BatonClient first, BatonClient second, History history) {
        first.create("/price", null);
        for (int i = 1; i <= 100; i++) {
            byte[] price = Integer.toString(i).getBytes(StandardCharsets.UTF_8);
            history.write("price", price, () -> first.setData("/price", price));
            history.read("price", () -> {
                second.sync("/price"); // without this line, the second instance can show an old price
                return second.getData("/price").data();
            });
        }
    }
}
