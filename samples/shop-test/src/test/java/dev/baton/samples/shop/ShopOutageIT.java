package dev.baton.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.samples.shop.Instance.Answer;
import dev.baton.testing.TestMember;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills the whole ensemble in the middle of an order's transaction. */
@Timeout(900)
class ShopOutageIT {
    @Test
    void theOrderIsConfirmedAndShipsAfterwards(@TempDir Path folder) throws Exception {
        try (Shop shop = Shop.start(folder, Map.of(), "-Dmaven.test.skip")) {
            Instance producer = shop.instance("orders-1");
            CompletableFuture<Answer> order;
            // An uncommitted row with the same unique key holds up the order's insert.
            shop.update("create unique index hold_up on orders (quantity)");
            try (Connection blocker = shop.connect()) {
                blocker.setAutoCommit(false);
                blocker.createStatement().execute("insert into orders(id, item, quantity) values ('x', 'tea', 7)");
                order = producer.post("/orders?item=tea&quantity=7");
                String inserts = "select pid from pg_stat_activity"
                        + " where wait_event_type = 'Lock' and query like 'insert into orders%'";
                await("the order's transaction")
                        .atMost(Instance.PATIENCE)
                        .until(() -> !shop.query(Integer.class, inserts).isEmpty());
                shop.servers().members().forEach(TestMember::kill);
                blocker.rollback();
            }

            Answer confirmed = order.get(10, TimeUnit.SECONDS);
            assertThat(confirmed.status()).as("%s", confirmed).isEqualTo(201);
            producer.process().close(); // only the database knows of the item now

            shop.servers().members().forEach(TestMember::restart);
            await("the shipment")
                    .atMost(Instance.PATIENCE)
                    .until(
                            () -> shop.query(String.class, "select id from orders where shipment is not null"),
                            List.of(confirmed.body())::equals);
        }
    }
}
