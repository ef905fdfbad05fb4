package dev.baton.spring.lock;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.LeaderOnly;
import java.util.concurrent.TimeUnit;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** The example methods from {@code docs/spring/README.md}. {@code ClusterLockTest} runs them. */
public class DocumentedAnnotations {
    private final JdbcTemplate database;

    DocumentedAnnotations(JdbcTemplate database) {
        this.database = database;
    }

    // tag::page[]
    @ClusterLock(name = "orders", key = "#id") // one caller at a time for each order, on all instances
    @Transactional
    public void ship(long id) {
        database.update("update orders set state = 'SHIPPED' where id = ?", id);
    }

    @LeaderOnly("billing") // runs only on the leader
    @Scheduled(fixedDelay = 5, timeUnit = TimeUnit.SECONDS)
    @Transactional
    public void sendInvoices() {
        database.update("update invoices set sent = true");
    }

    @ClusterScheduled(name = "clean-up", cron = "0 3 * * *", zone = "Europe/Berlin") // once, on any instance
    @Transactional
    public void deleteOldOrders() {
        database.update("delete from orders where state = 'SHIPPED'");
    }
    // end::page[]
}
