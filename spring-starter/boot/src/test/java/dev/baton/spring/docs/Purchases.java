package dev.baton.spring.docs;

import dev.baton.spring.queue.DocumentedTasks;
import dev.baton.spring.queue.QueueTemplate;
import java.time.Clock;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The service of the guide to tasks, under the name that the testing guide uses. */
class Purchases extends DocumentedTasks {
    Purchases(JdbcClient database, QueueTemplate queues, Clock clock) {
        super(database, queues, clock);
    }
}
