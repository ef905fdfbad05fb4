package dev.baton.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.samples.shop.Instance.Answer;
import dev.baton.testing.TestMember;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Builds a copy of the shop outside this repository, and kills instances and servers while customers order. */
@Timeout(1800)
// The tests run in name order, because the first kills an instance that the later ones do not need.
@TestMethodOrder(MethodOrderer.MethodName.class)
@EnabledIfSystemProperty(named = "baton.full", matches = "true")
class ShopIT {
    @TempDir
    private static Path folder;

    private static Shop shop;
    private static Instance inventory1;
    private static Instance inventory2;

    @BeforeAll
    static void start() throws Exception {
        shop = Shop.start(folder, Map.of());
        inventory1 = shop.instance("inventory-1");
        inventory2 = shop.instance("inventory-2");
    }

    @AfterAll
    static void stop() {
        if (shop != null) {
            shop.close();
        }
    }

    @Test
    void customersNoticeNothing() throws Exception {
        int stockBefore = stock("coffee") + stock("tea");
        await("a leader").atMost(Instance.PATIENCE).until(() -> orders(true) != null);
        Instance leader = orders(true);
        Instance other = orders(false);
        List<String> accepted = new ArrayList<>();
        Customers customers = new Customers(other);
        try (customers) {
            customers.awaitOrders(10);

            // An instance shuts down gracefully and restarts.
            inventory1.process().terminate();
            customers.awaitOrders(40);
            inventory1.start().awaitReady();

            // The ensemble's leader is killed.
            TestMember member = shop.servers().leader();
            member.kill();
            customers.awaitOrders(20);
            member.restart();

            // A new configuration is published.
            shop.configure("inventory.picking-time", "5ms");
            customers.awaitOrders(20);

            // The instance that records the shipments pauses, and resumes after another has become the leader.
            leader.process().pause();
            await("another leader").atMost(Instance.PATIENCE).until(other::leads);
            customers.awaitOrders(10);
            leader.process().resume();
            customers.awaitOrders(10);
        }
        accepted.addAll(noFailures(customers));

        // The instance that records the shipments is killed.
        Customers next = new Customers(leader);
        try (next) {
            next.awaitOrders(10);
            other.process().close();
            await("another leader").atMost(Instance.PATIENCE).until(leader::leads);
            next.awaitOrders(10);
        }
        accepted.addAll(noFailures(next));
        assertThat(stock("coffee") + stock("tea")).isEqualTo(stockBefore - accepted.size());

        await("all shipped")
                .atMost(Instance.PATIENCE)
                .until(() -> shop.query(String.class, "select id from orders where shipment is null")
                        .isEmpty());
        assertThat(shop.query(String.class, "select id from orders")).containsExactlyInAnyOrderElementsOf(accepted);
        assertThat(shop.query(Long.class, "select sum(orders) from shipments")).containsExactly((long) accepted.size());
        noJobRanWithAnOldToken(leader);
    }

    private static List<String> noFailures(Customers customers) {
        assertThat(customers.failures()).as("%s", shop.logs()).isEmpty();
        return customers.orders();
    }

    /**
     * Checks that no shipment was recorded with a stale fencing token. Shipment numbers increase with each commit, so
     * they give the order of the runs.
     */
    private static void noJobRanWithAnOldToken(Instance lastLeader) throws Exception {
        assertThat(shop.query(Long.class, "select token from shipments order by number"))
                .isSorted();
        assertThat(shop.query(Long.class, "select count(distinct instance) from shipments group by token"))
                .hasSizeGreaterThan(2)
                .containsOnly(1L);
        assertThat(shop.query(String.class, "select instance from shipments order by number desc limit 1"))
                .containsExactly(lastLeader.toString());
    }

    private static Instance orders(boolean leads) {
        return List.of(shop.instance("orders-1"), shop.instance("orders-2")).stream()
                .filter(one -> one.leads() == leads)
                .findFirst()
                .orElse(null);
    }

    @Test
    void noOrderIsLostWhenItsConsumerIsKilled() throws Exception {
        List<Instance> consumers = List.of(shop.instance("orders-1"), shop.instance("orders-2"));
        for (Instance consumer : consumers) {
            if (!consumer.process().isAlive()) {
                consumer.start().awaitReady();
            }
        }
        try (BatonClient client = BatonClient.connect(shop.servers().connectString());
                WorkQueue<String> queue = WorkQueue.on(client, "/queues/orders", DataCodec.utf8())) {
            await("an empty queue").atMost(Instance.PATIENCE).until(() -> queue.size() == 0);
            shop.update("insert into orders(id, item, quantity) values ('large', 'tea', 1500)");
            String large = queue.put("{\"id\": \"large\", \"item\": \"tea\", \"quantity\": 1500}");
            await("the large order")
                    .atMost(Instance.PATIENCE)
                    .until(
                            () -> consumers.stream()
                                    .filter(one -> one.processes(large))
                                    .findAny(),
                            Optional::isPresent)
                    .orElseThrow()
                    .process()
                    .close();
            String poison = queue.put("{\"id\": \"unknown\", \"item\": \"tea\", \"quantity\": 1}");

            await("an outcome for both").atMost(Instance.PATIENCE).until(() -> queue.size() == 0);
            assertThat(shop.query(Integer.class, "select attempt from orders where id = 'large'"))
                    .containsExactly(2);
            assertThat(shop.query(String.class, "select id from orders where attempt is null"))
                    .isEmpty();
            assertThat(queue.deadLetters()).singleElement().satisfies(letter -> {
                assertThat(letter.id()).isEqualTo(poison);
                assertThat(letter.attempts()).isEqualTo(3);
                assertThat(letter.lastError()).contains("there is no order unknown");
            });
        }
    }

    @Test
    void ordersDoNotFailWhileAKilledInstanceIsStillRegistered() throws Exception {
        Instance orders = List.of(shop.instance("orders-1"), shop.instance("orders-2")).stream()
                .filter(one -> one.process().isAlive())
                .findFirst()
                .orElseThrow();
        inventory1.process().close();
        for (int i = 0; i < 20; i++) {
            Answer answer = orders.post("/orders?item=tea").get(90, TimeUnit.SECONDS);
            assertThat(answer.status()).as("%s", answer).isEqualTo(201);
        }
        inventory1.start().awaitReady();
    }

    @Test
    void theLateWriterIsRefused() throws Exception {
        int before = stock("coffee");
        shop.configure("inventory.picking-time", "3s");
        CompletableFuture<Answer> late = inventory1.post("/stock/coffee/take?quantity=7");
        await("the lock").atMost(Instance.PATIENCE).until(() -> inventory1.holds("stock:coffee"));
        inventory1.process().pause();
        try {
            // The other instance can write only after the paused one's session has expired.
            await("the next writer")
                    .atMost(Instance.PATIENCE)
                    .until(() -> inventory2
                                    .post("/stock/coffee/take?quantity=1")
                                    .get(90, TimeUnit.SECONDS)
                                    .status()
                            == 200);
            assertThat(late).isNotDone();
        } finally {
            inventory1.process().resume();
        }
        Answer refused = late.get(90, TimeUnit.SECONDS);
        assertThat(refused.status()).as("%s", refused).isEqualTo(503);
        assertThat(refused.body()).contains("can no longer prove that it is the holder");
        assertThat(stock("coffee")).isEqualTo(before - 1);
        shop.configure("inventory.picking-time", "0s");
    }

    @Test
    void withoutAQuorumTheInstancesStayInTheLoadBalancer() throws Exception {
        List<? extends TestMember> stopped = shop.servers().members().subList(0, 2);
        stopped.forEach(TestMember::kill);
        inventory2.awaitHealth("/actuator/health", "DOWN");
        assertThat(inventory2.get("/actuator/health/readiness").status()).isEqualTo(200);
        assertThat(inventory2.get("/actuator/health/liveness").status()).isEqualTo(200);
        assertThat(inventory2.get("/stock").status()).isEqualTo(200);
        stopped.forEach(TestMember::restart);
        inventory2.awaitHealth("/actuator/health", "UP");
        assertThat(inventory2.post("/stock/tea/take").get(90, TimeUnit.SECONDS).status())
                .isEqualTo(200);
    }

    private static int stock(String item) throws Exception {
        return shop.query(Integer.class, "select quantity from stock where item = '" + item + "'")
                .get(0);
    }
}
