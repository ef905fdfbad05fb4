package com.example.orders;

import dev.baton.spring.annotation.ClusterScheduled;
import java.util.concurrent.TimeUnit;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Once a second, sums up the sales of each item. Each run takes place on one of the instances. */
@Component
class SalesReport {
    private final JdbcClient database;

    SalesReport(JdbcClient database) {
        this.database = database;
    }

    @ClusterScheduled(name = "sales-report", fixedRate = 1, timeUnit = TimeUnit.SECONDS)
    @Transactional
    void update() {
        database.sql("merge into sales key (item) select item, sum(quantity) from orders group by item")
                .update();
    }
}
