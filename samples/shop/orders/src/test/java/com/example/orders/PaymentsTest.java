package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.spring.annotation.QueueListener;
import dev.baton.spring.queue.QueueTemplate;
import dev.baton.testing.BatonTest;
import dev.baton.testing.TestClock;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Tasks follow the test's clock, so these tests never sleep. */
@BatonTest
// A database of its own keeps these orders out of the shipments of other tests.
@SpringBootTest(properties = "spring.datasource.url=jdbc:h2:mem:payments")
class PaymentsTest {
    private static final List<Warehouse.Order> RESTOCKS = new CopyOnWriteArrayList<>();

    private final String id = UUID.randomUUID().toString();

    @Autowired
    private Payments payments;

    @Autowired
    private JdbcClient database;

    @Autowired
    private QueueTemplate queues;

    @Autowired
    private TestClock clock;

    @TestConfiguration
    static class Fakes {
        @Bean
        @Primary
        TestClock testClock() {
            return new TestClock();
        }

        /** Stands in for the inventory service. */
        @QueueListener("restocks")
        void restock(Warehouse.Order order) {
            RESTOCKS.add(order);
        }
    }

    @BeforeEach
    void placeAnUnpaidOrder() {
        RESTOCKS.clear();
        database.sql("insert into orders(id, item, quantity) values (?, 'tea', 2)")
                .param(id)
                .update();
        payments.awaitPayment(id);
    }

    @Test
    void anUnpaidOrderIsClosedAfter15Minutes() {
        advanceMinutes(14);
        assertThat(state()).isEqualTo("UNPAID");

        advanceMinutes(1);
        assertThat(state()).isEqualTo("CLOSED");
        assertThat(RESTOCKS).containsExactly(new Warehouse.Order(id, "tea", 2));
        assertThat(payments.pay(id)).isFalse();
        assertThat(isShipped()).isFalse();
    }

    @Test
    void aPaidOrderShipsAndStaysPaid() {
        advanceMinutes(14);
        assertThat(payments.pay(id)).isTrue();
        assertThat(queues.findTask("unpaid-orders", id, String.class)).isEmpty();

        queues.put("unpaid-orders", id); // as if the cancellation had come too late
        advanceMinutes(1);
        assertThat(state()).isEqualTo("PAID");
        assertThat(isShipped()).isTrue();
        assertThat(RESTOCKS).isEmpty();
    }

    @Test
    void aTaskThatArrivesTwiceRestocksOnce() {
        advanceMinutes(15);
        queues.put("unpaid-orders", id);
        queues.deliverDue();
        assertThat(RESTOCKS).hasSize(1);
    }

    @Test
    void aTaskThatArrivesEarlyWaitsForTheDeadline() {
        assertThat(queues.runNow("unpaid-orders", id)).isTrue();
        queues.deliverDue();
        assertThat(state()).isEqualTo("UNPAID");

        advanceMinutes(15);
        assertThat(state()).isEqualTo("CLOSED");
    }

    private void advanceMinutes(int minutes) {
        clock.advance(Duration.ofMinutes(minutes));
        queues.deliverDue();
    }

    private String state() {
        return database.sql("select state from orders where id = ?")
                .param(id)
                .query(String.class)
                .single();
    }

    private boolean isShipped() {
        return database.sql("select attempt is not null from orders where id = ?")
                .param(id)
                .query(Boolean.class)
                .single();
    }
}
