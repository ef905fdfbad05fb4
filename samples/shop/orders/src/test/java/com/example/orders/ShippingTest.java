package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.spring.queue.QueueTemplate;
import dev.baton.testing.BatonTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.context.WebApplicationContext;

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

    /** No inventory is running, so a request that got as far as calling it would fail with another error. */
    @ParameterizedTest
    @CsvSource({"tea, 0", "tea, -500", "tea, 2147483648", "tea, ' '", "'', 1", "' ', 1"})
    void anInvalidOrderIsRejected(String item, String quantity, @Autowired WebApplicationContext application) {
        assertThat(MockMvcTester.from(application)
                        .post()
                        .uri("/orders")
                        .param("item", item)
                        .param("quantity", quantity))
                .hasStatus(HttpStatus.BAD_REQUEST);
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
