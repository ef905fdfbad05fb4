package dev.baton.spring.queue;

import dev.baton.recipes.queue.WorkItem;
import dev.baton.spring.annotation.QueueListener;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.annotation.Transactional;

/** The queue example from the Spring Boot guide. */
class DocumentedQueue {
    private final Logger log = LoggerFactory.getLogger(DocumentedQueue.class);
    private final QueueTemplate queues;

    record Order(String id) {}

    DocumentedQueue(QueueTemplate queues) {
        this.queues = queues;
    }

    // tag::page[]
    @QueueListener(value = "orders", concurrency = "4", maxAttempts = "5", backoff = "2s")
    @Transactional
    public void ship(Order order, WorkItem<Order> item) { // the second parameter is optional
        log.info("shipping {}, attempt {}", order.id(), item.attempt());
    }

    @Transactional
    public void accept(Order order) {
        queues.putAfterCommit("orders", order); // queues is the injected QueueTemplate
    }

    public void remindLater(Order order) {
        queues.put("reminders", order, Duration.ofDays(1)); // a delayed item
    }
    // end::page[]
}
