package dev.baton.spring.queue;

import dev.baton.data.InternalApi;
import dev.baton.spring.autoconfigure.SchemaInitialization;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the transactional outbox.
 *
 * @param enabled Whether putAfterCommit writes its item to an outbox table in the caller's transaction. Tasks need it too.
 *     If it is not set, startup fails if a bean uses tasks, or putAfterCommit beside a transaction manager. With false, a
 *     crash or an outage after the commit loses the item.
 * @param initializeSchema When to create or extend the outbox tables: embedded (in-memory databases only), always or never.
 * @param tableName Name of the outbox table, optionally with its schema. The table of the tasks adds _tasks to it.
 * @param pollInterval How often to look for rows and tasks that another instance has left, or that wait for a retry.
 * @param clock Name of the Clock bean that decides when tasks and delayed items are due. By default, the only TestClock
 *     bean, if there is one. Otherwise, or if it is empty, they follow the real time, as leases, jobs and retries always do.
 * @param transactionManager Bean name of the transaction manager whose database has the outbox. By default, the
 *     primary one among those that are not reactive.
 * @param markEmbeddedRows Whether an instance whose server is embedded, or comes from BatonTest, Testcontainers or Docker
 *     Compose, marks its rows and relays only those, so that it takes no items of other instances. Set it to false only if
 *     nobody shares the database.
 */
@ConfigurationProperties("baton.outbox")
@InternalApi
public record BatonOutboxProperties(
        @Nullable Boolean enabled,
        @DefaultValue("embedded") SchemaInitialization initializeSchema,
        @DefaultValue("baton_outbox") String tableName,
        @DefaultValue("1s") Duration pollInterval,
        @Nullable String clock,
        @Nullable String transactionManager,
        @DefaultValue("true") boolean markEmbeddedRows) {}
