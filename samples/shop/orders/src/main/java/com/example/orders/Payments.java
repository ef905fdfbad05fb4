package com.example.orders;

import dev.baton.spring.annotation.QueueListener;
import dev.baton.spring.queue.QueueTemplate;
import java.sql.Timestamp;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Ships an order once it is paid, or closes it with a task if the payment does not arrive in time. */
@Service
class Payments {
    private final JdbcClient database;
    private final QueueTemplate queues;
    private final Clock clock;
    private final Duration period;

    Payments(
            JdbcClient database,
            QueueTemplate queues,
            Clock clock,
            @Value("${orders.payment-period}") Duration period) {
        this.database = database;
        this.queues = queues;
        this.clock = clock;
        this.period = period;
    }

    @Transactional
    void awaitPayment(String id) {
        Instant deadline = clock.instant().plus(period).truncatedTo(ChronoUnit.SECONDS); // the column could round it up
        database.sql("update orders set state = 'UNPAID', deadline = ? where id = ?")
                .params(Timestamp.from(deadline), id)
                .update();
        queues.schedule("unpaid-orders", id, id, deadline); // queue, key, payload, time
    }

    /** Returns false if the order is unknown, already paid or closed. */
    @Transactional
    boolean pay(String id) {
        if (lockIfUnpaid(id).isEmpty()) {
            return false;
        }
        queues.cancel("unpaid-orders", id);
        settle(id, "PAID", "orders");
        return true;
    }

    @QueueListener("unpaid-orders")
    @Transactional
    void closeIfUnpaid(String id) {
        // A task can arrive twice, or after a payment that came too late to cancel it.
        lockIfUnpaid(id).ifPresent(deadline -> {
            if (deadline.isAfter(clock.instant())) { // for example, this instance's clock is behind
                queues.schedule("unpaid-orders", id, id, deadline);
            } else {
                settle(id, "CLOSED", "restocks");
            }
        });
    }

    /** Returns the deadline of an unpaid order. The row lock keeps it from being both paid and closed. */
    private Optional<Instant> lockIfUnpaid(String id) {
        return database.sql("select deadline from orders where id = ? and state = 'UNPAID' for update")
                .param(id)
                .query(Timestamp.class)
                .optional()
                .map(Timestamp::toInstant);
    }

    /** Stores the order's final state, and hands it to the warehouse or the inventory in the same transaction. */
    private void settle(String id, String state, String queue) {
        database.sql("update orders set state = ? where id = ?")
                .params(state, id)
                .update();
        Warehouse.Order order = database.sql("select id, item, quantity from orders where id = ?")
                .param(id)
                .query(Warehouse.Order.class)
                .single();
        queues.putAfterCommit(queue, order);
    }
}
