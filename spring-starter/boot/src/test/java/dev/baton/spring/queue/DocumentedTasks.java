package dev.baton.spring.queue;

import dev.baton.spring.annotation.QueueListener;
import java.sql.Timestamp;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.transaction.annotation.Transactional;

/** The code of {@code docs/spring/tasks.md}. {@code TaskSuite} runs it. */
public class DocumentedTasks {
    private final JdbcClient database;
    private final QueueTemplate queues;
    private final Clock clock;
    private final List<String> reports = new CopyOnWriteArrayList<>();

    record Customer(String cron, String zone, Timestamp nextReport) {}

    protected DocumentedTasks(JdbcClient database, QueueTemplate queues, Clock clock) {
        this.clock = clock;
        this.database = database;
        this.queues = queues;
    }

    // tag::orders[]
    @Transactional
    public void awaitPayment(String id, Duration period) { // call it again to move the deadline
        Instant deadline = clock.instant().plus(period).truncatedTo(ChronoUnit.SECONDS); // the column could round it up
        database.sql("update purchases set deadline = ? where id = ?")
                .params(Timestamp.from(deadline), id)
                .update();
        queues.schedule("unpaid-orders", "order-" + id, id, deadline); // queue, key, payload, time
    }

    @Transactional
    public boolean pay(String id) {
        int paid = database.sql("update purchases set state = 'PAID' where id = ? and state = 'UNPAID'")
                .param(id)
                .update();
        queues.cancel("unpaid-orders", "order-" + id);
        return paid == 1;
    }

    @QueueListener("unpaid-orders")
    @Transactional
    public void closeIfUnpaid(String id) {
        Instant deadline = database.sql("select deadline from purchases where id = ? and state = 'UNPAID' for update")
                .param(id)
                .query((row, number) -> row.getTimestamp(1).toInstant())
                .optional()
                .orElse(null);
        if (deadline == null) {
            return; // paid too late for the cancellation, or already closed
        }
        if (deadline.isAfter(clock.instant())) { // moved too late, or this instance's clock is behind
            queues.schedule("unpaid-orders", "order-" + id, id, deadline);
            return;
        }
        database.sql("update purchases set state = 'CLOSED' where id = ?")
                .param(id)
                .update();
    }
    // end::orders[]

    // tag::customers[]
    @QueueListener("reports")
    @Transactional
    public void report(String id) {
        Customer customer = database.sql("select cron, zone, next_report from customers where id = ? for update")
                .param(id)
                .query(Customer.class)
                .optional()
                .orElse(null);
        if (customer == null) {
            return; // deleted, which ends the chain
        }
        Instant next = customer.nextReport().toInstant();
        if (!next.isAfter(clock.instant())) { // otherwise, this is a duplicate, or the schedule has changed
            createReport(id);
            next = nextTime(customer.cron(), customer.zone());
            database.sql("update customers set next_report = ? where id = ?")
                    .params(Timestamp.from(next), id)
                    .update();
        }
        queues.schedule("reports", id, id, next);
    }
    // end::customers[]

    private Instant nextTime(String cron, String zone) {
        return Objects.requireNonNull(
                        CronExpression.parse(cron).next(clock.instant().atZone(ZoneId.of(zone))))
                .toInstant();
    }

    private void createReport(String id) {
        reports.add(id);
    }

    public List<String> reports() {
        return reports;
    }
}
