package com.example.orders;

import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LeaderOnly;
import java.util.concurrent.TimeUnit;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Once a second, records the orders that the warehouse has shipped as one numbered shipment. Only one instance does this. */
@Component
class Shipping {
    private final JdbcClient database;
    private final Registration self;

    Shipping(JdbcClient database, Registration self) {
        this.database = database;
        this.self = self;
    }

    /** A shipment, with the instance that recorded it and its fencing token. */
    record Shipment(int number, int orders, String instance, long token) {}

    @LeaderOnly("shipping")
    @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.SECONDS)
    @Transactional
    void recordShipment() {
        int number = database.sql("select coalesce(max(number), 0) + 1 from shipments")
                .query(Integer.class)
                .single();
        int orders = database.sql("update orders set shipment = ? where shipment is null and attempt > 0")
                .param(number)
                .update();
        if (orders > 0) {
            // The token is stored only for display. The fence is what keeps a former leader out.
            database.sql("insert into shipments(number, orders, instance, token) values (?, ?, ?, ?)")
                    .params(number, orders, self.getInstanceId(), CurrentLease.fencingToken())
                    .update();
        }
    }
}
