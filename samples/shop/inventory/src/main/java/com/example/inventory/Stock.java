package com.example.inventory;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.QueueListener;
import java.util.List;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The items in the warehouse. Each item has its own lock, so different items can change concurrently. */
@Service
class Stock {
    private final JdbcClient database;
    private final TransactionTemplate transactions;
    private final InventoryProperties properties;

    Stock(JdbcClient database, TransactionTemplate transactions, InventoryProperties properties) {
        this.database = database;
        this.transactions = transactions;
        this.properties = properties;
    }

    record Item(String item, int quantity) {}

    /** The payload that the orders service queues when it closes an unpaid order. */
    record ClosedOrder(String id, String item, int quantity) {}

    /** Thrown when a request is rejected. The stock is unchanged. */
    static class RefusedException extends RuntimeException {
        RefusedException(String message) {
            super(message);
        }
    }

    List<Item> items() {
        return database.sql("select item, quantity from stock order by item")
                .query(Item.class)
                .list();
    }

    @ClusterLock(name = "stock", key = "#item") // one caller at a time for each item, on all instances
    void take(String item, int quantity) throws InterruptedException {
        // Slow work stays outside the transaction, where a pause would also block the next holder of the lock.
        Thread.sleep(properties.getPickingTime().toMillis());

        // Baton fences this transaction: it fails if the lock has been lost, or ends before the next holder reads.
        transactions.executeWithoutResult(status -> {
            int available = quantityOf(item);
            if (available < quantity) {
                throw new RefusedException("not enough stock of " + item);
            }
            database.sql("update stock set quantity = ? where item = ?")
                    .params(available - quantity, item)
                    .update();
        });
    }

    @QueueListener("restocks")
    @ClusterLock(name = "stock", key = "#order.item") // or a concurrent take could overwrite the new quantity
    @Transactional
    void restock(ClosedOrder order) {
        if (order.quantity() < 1) {
            throw new RefusedException("quantity must be at least 1");
        }
        // An order can arrive twice, so its id commits together with the new quantity.
        int added = database.sql(
                        "insert into restocks select :id where not exists (select 1 from restocks where order_id = :id)")
                .param("id", order.id())
                .update();
        if (added == 1) {
            database.sql("update stock set quantity = quantity + ? where item = ?")
                    .params(order.quantity(), order.item())
                    .update();
        }
    }

    private int quantityOf(String item) {
        return database.sql("select quantity from stock where item = ?")
                .param(item)
                .query(Integer.class)
                .optional()
                .orElse(0);
    }
}
