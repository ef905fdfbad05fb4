package com.example.orders;

import dev.baton.recipes.queue.WorkItem;
import dev.baton.spring.annotation.QueueListener;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** Ships each order from the queue. All instances share the work, and take over the orders of one that dies. */
@Component
class Warehouse {
    private final JdbcClient database;

    Warehouse(JdbcClient database) {
        this.database = database;
    }

    /** The payload of a queue item. */
    record Order(String id, String item, int quantity) {}

    @QueueListener(value = "orders", concurrency = "4", maxAttempts = "3", backoff = "200ms")
    void ship(Order order, WorkItem<Order> item) throws InterruptedException {
        Thread.sleep(10L * order.quantity()); // packing takes time
        // An order can arrive twice, so the update is idempotent.
        int found = database.sql("update orders set attempt = coalesce(attempt, ?) where id = ?")
                .params(item.attempt(), order.id())
                .update();
        if (found == 0) {
            throw new IllegalArgumentException("there is no order " + order.id());
        }
    }
}
