package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.spring.queue.QueueTemplate;
import dev.baton.testing.BatonTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.simple.JdbcClient;

/** {@code @BatonTest} starts a server, and this instance becomes the leader. */
@BatonTest
@SpringBootTest
class ShippingTest {
    @Autowired
    private JdbcClient database;

    @Autowired
    private OrderController orders;

    @Autowired
    private QueueTemplate queues;

    @Test
    void anOrderThatCannotBeShippedBecomesADeadLetter() {
        queues.put("orders", new Warehouse.Order("unknown", "tea", 1));
        await().atMost(Duration.ofSeconds(60))
                .until(() -> !queues.queue("orders").deadLetters().isEmpty());
        assertThat(queues.queue("orders").deadLetters()).singleElement().satisfies(letter -> {
            assertThat(letter.attempts()).isEqualTo(3);
            assertThat(letter.lastError()).contains("there is no order unknown");
        });
    }

    @Test
    void anOrderIsShippedOnce() {
        database.sql("insert into orders(id, item, quantity) values ('1', 'tea', 2)")
                .update();
        queues.put("orders", new Warehouse.Order("1", "tea", 2));
        await().atMost(Duration.ofSeconds(60))
                .until(() -> !orders.latestShipments().isEmpty());
        assertThat(orders.latestShipments()).singleElement().satisfies(shipment -> {
            assertThat(shipment.orders()).isEqualTo(1);
            assertThat(shipment.token()).isPositive();
        });
    }
}
