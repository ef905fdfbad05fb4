package dev.baton.spring.fence;

import dev.baton.data.InternalApi;
import dev.baton.spring.autoconfigure.SchemaInitialization;
import java.time.Duration;
import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the database fence.
 *
 * @param enabled Whether to fence the transactions of methods with @ClusterLock, @LeaderOnly, @ClusterScheduled
 *     and @QueueListener.
 * @param initializeSchema When to create the fence table: embedded (in-memory databases only), always or never.
 * @param tableName Name of the fence table, optionally with its schema.
 * @param timeout How long a transaction waits for another transaction under the same lock, such as a paused holder's.
 * @param retention How long an unused row stays in the fence table. It must exceed the timeout by at least a
 *     minute, and should be longer than any transaction.
 * @param transactionManagers Bean names of the transaction managers to fence. By default, all of them.
 */
@ConfigurationProperties("baton.fence")
@InternalApi
public record BatonFenceProperties(
        @DefaultValue("false") boolean enabled,
        @DefaultValue("embedded") SchemaInitialization initializeSchema,
        @DefaultValue("baton_fence") String tableName,
        @DefaultValue("1m") Duration timeout,
        @DefaultValue("1h") Duration retention,
        @DefaultValue List<String> transactionManagers) {}
