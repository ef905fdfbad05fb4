package dev.baton.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.testing.TestMember;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restarts each server and kills the ensemble's leader while customers order. */
@Timeout(900)
class ShopRestartsIT {
    /** The default session timeout. The sample shortens it so that its demonstrations take less time. */
    private static final Map<String, String> ENVIRONMENT = Map.of("BATON_SESSIONTIMEOUT", "20s");

    @Test
    void theShopDoesNotNoticeRestarts(@TempDir Path folder) throws Exception {
        try (Shop shop = Shop.start(folder, ENVIRONMENT, "-Dmaven.test.skip")) {
            int stockBefore = sum(shop, "stock");
            Customers first = new Customers(shop.instance("orders-1"));
            Customers second = new Customers(shop.instance("orders-2"));
            try (first;
                    second) {
                first.awaitOrders(10);
                second.awaitOrders(10);
                for (TestMember member : shop.servers().members()) {
                    member.restart();
                    first.awaitOrders(30);
                }
                TestMember leader = shop.servers().leader();
                leader.kill();
                first.awaitOrders(30);
                leader.restart();
            }
            assertThat(first.failures()).as("%s", shop.logs()).isEmpty();
            assertThat(second.failures()).as("%s", shop.logs()).isEmpty();
            int orders = first.orders().size() + second.orders().size();

            // @ClusterLock and the fence
            assertThat(sum(shop, "stock")).isEqualTo(stockBefore - orders);
            // @QueueListener
            await("all shipped")
                    .atMost(Instance.PATIENCE)
                    .until(() -> shop.query(String.class, "select id from orders where shipment is null")
                            .isEmpty());
            assertThat(shop.query(Integer.class, "select attempt from orders"))
                    .hasSize(orders)
                    .containsOnly(1);
            // @LeaderOnly
            assertThat(shop.query(Long.class, "select distinct token from shipments"))
                    .hasSize(1);
            // @ClusterScheduled
            await("the sales report").atMost(Instance.PATIENCE).until(() -> sum(shop, "sales") == orders);
            // Jobs, listeners and scheduled methods have no caller, so their failures appear only in the log.
            assertThat(shop.logs())
                    .doesNotContain(
                            "LockLostException", "OutcomeUnknownException", "a job failed", "a job was abandoned");
        }
    }

    private static int sum(Shop shop, String table) throws SQLException {
        List<Integer> quantities = shop.query(Integer.class, "select quantity from " + table);
        return quantities.stream().mapToInt(Integer::intValue).sum();
    }
}
