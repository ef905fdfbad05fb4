package com.example.inventory;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.CurrentLease;
import java.util.List;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** The items in the warehouse. Each item has its own lock, so different items change at the same time. */
@Service
class Stock {
    private final JdbcClient database;
    private final InventoryProperties properties;

    Stock(JdbcClient database, InventoryProperties properties) {
        this.database = database;
        this.properties = properties;
    }

    /** An item, with the fencing token of the lock under which it was changed last. */
    record Item(String item, int quantity, long token) {}

    /** The stock stays as it was. */
    static class RefusedException extends RuntimeException {
        RefusedException(String message) {
            super(message);
        }
    }

    List<Item> items() {
        return database.sql("select item, quantity, token from stock order by item")
                .query(Item.class)
                .list();
    }

    @ClusterLock(name = "stock", key = "#item") // one caller at a time for each item, on all instances
    @Transactional
    void take(String item, int quantity) throws InterruptedException {
        if (quantityOf(item) < quantity) {
            throw new RefusedException("there is not enough " + item);
        }
        Thread.sleep(properties.getPickingTime().toMillis()); // slow work, during which this instance can lose the lock
        int rows = database.sql("update stock set quantity = quantity - ?, token = ? where item = ? and token <= ?")
                .params(quantity, CurrentLease.fencingToken(), item, CurrentLease.fencingToken())
                .update();
        if (rows == 0) {
            throw new RefusedException("another instance has changed " + item + " under a newer lock");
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
