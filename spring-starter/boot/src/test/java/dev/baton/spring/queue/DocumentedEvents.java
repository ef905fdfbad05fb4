package dev.baton.spring.queue;

import dev.baton.spring.annotation.QueueListener;
import java.util.concurrent.CompletableFuture;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;

/** The code that sends events to a broker in {@code docs/spring/queues.md}. {@code DocumentedEventsTest} runs it. */
class DocumentedEvents {
    private final JdbcClient database;
    private final QueueTemplate queues;
    private final Broker broker;

    record OrderPlaced(String id) {}

    interface Broker {
        CompletableFuture<?> send(String topic, String key, Object event);
    }

    DocumentedEvents(JdbcClient database, QueueTemplate queues, Broker broker) {
        this.database = database;
        this.queues = queues;
        this.broker = broker;
    }

    // tag::broker[]
    @Transactional
    public void place(OrderPlaced order) {
        database.sql("insert into orders (id) values (?)").param(order.id()).update();
        queues.putAfterCommit("order-events", order);
    }

    @QueueListener(value = "order-events", concurrency = "100") // at most 100 sends in flight
    public CompletableFuture<?> publish(OrderPlaced order) {
        return broker.send("orders", order.id(), order); // topic, key, event
    }
    // end::broker[]
}
