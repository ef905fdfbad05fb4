package com.example.orders;

import dev.baton.spring.annotation.ClusterScheduled;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/**
 * Sums up the sales of each item, on one of the instances. If that instance dies, another one repeats the run, which is
 * safe because the statement is idempotent.
 */
@Component
class SalesReport {
    private final JdbcClient database;

    SalesReport(JdbcClient database) {
        this.database = database;
    }

    @ClusterScheduled(name = "sales-report", fixedDelayString = "5s", maxAttempts = "3", timeout = "1m")
    @Transactional
    void update() {
        database.sql("""
                merge into sales
                using (select item, sum(quantity) as total from orders where state = 'PAID' group by item) as sold
                on sales.item = sold.item
                when matched then update set quantity = sold.total
                when not matched then insert (item, quantity) values (sold.item, sold.total)
                """).update();
    }
}
