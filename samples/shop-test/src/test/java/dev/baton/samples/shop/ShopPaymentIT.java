package dev.baton.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.samples.shop.Instance.Answer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Covers what the shop's own tests cannot: both services together, on PostgreSQL. */
@Timeout(900)
class ShopPaymentIT {
    @Test
    void aPaidOrderShipsAndAnUnpaidOneReturnsToTheStock(@TempDir Path folder) throws Exception {
        try (Shop shop = Shop.start(folder, Map.of(), "-Dmaven.test.skip")) {
            Instance orders = shop.instance("orders-1");
            Answer invalid = post(orders, "/orders?item=tea&quantity=-500", 400);
            assertThat(invalid.body()).contains("quantity must be at least 1");

            String paid = post(orders, "/orders?item=tea&quantity=2&payLater=true", 201)
                    .body();
            String unpaid = post(orders, "/orders?item=tea&quantity=5&payLater=true", 201)
                    .body();
            assertThat(teaInStock(shop)).isEqualTo(993);
            post(orders, "/orders/" + paid + "/pay", 200);

            // These processes follow the real clock, so move the deadline and the task instead.
            shop.update("update orders set deadline = deadline - interval '15 minutes'");
            shop.update("update baton_outbox_tasks set due_at = due_at - 15 * 60 * 1000");
            await("the restock").atMost(Instance.PATIENCE).until(() -> teaInStock(shop) == 998);
            post(orders, "/orders/" + unpaid + "/pay", 409);

            await("the shipment")
                    .atMost(Instance.PATIENCE)
                    .until(
                            () -> shop.query(String.class, "select id from orders where shipment is not null"),
                            List.of(paid)::equals);
            await("the sales report")
                    .atMost(Instance.PATIENCE)
                    .until(() -> shop.query(Integer.class, "select quantity from sales"), List.of(2)::equals);
        }
    }

    private static Answer post(Instance instance, String path, int expectedStatus) throws Exception {
        Answer answer = instance.post(path).get(90, TimeUnit.SECONDS);
        assertThat(answer.status()).as("%s", answer).isEqualTo(expectedStatus);
        return answer;
    }

    private static int teaInStock(Shop shop) throws Exception {
        return shop.query(Integer.class, "select quantity from stock where item = 'tea'")
                .getFirst();
    }
}
