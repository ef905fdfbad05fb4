package dev.baton.spring.fence;

import dev.baton.data.InternalApi;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.autoconfigure.SchemaInitialization;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the database fence.
 *
 * @param enabled Which fence protects the writes under locks, leaderships, jobs and queue items. Unset: one that wraps
 *     the data sources and uses the database's locks. With true: one that uses a table. With false: none.
 * @param initializeSchema When to create the fence table: embedded (in-memory databases only), always or never.
 * @param tableName Name of the fence table, optionally with its schema.
 * @param timeout How long a transaction waits for another transaction under the same lock, such as a paused holder's.
 * @param retention How long an unused row stays in the fence table. It must exceed the timeout by at least a
 *     minute, and should be longer than any transaction.
 * @param transactionManagers Bean names of the transaction managers whose data sources are fenced. By default, all
 *     data sources are.
 * @param endSessions Whether the default fence ends the database sessions of former holders that block it for too long.
 */
@ConfigurationProperties("baton.fence")
@InternalApi
public record BatonFenceProperties(
        @Nullable Boolean enabled,
        @DefaultValue("embedded") SchemaInitialization initializeSchema,
        @DefaultValue("baton_fence") String tableName,
        @DefaultValue("1m") Duration timeout,
        @DefaultValue("1h") Duration retention,
        @DefaultValue List<String> transactionManagers,
        @DefaultValue("true") boolean endSessions) {
    static final String MANAGERS = "baton.fence.transaction-managers";

    boolean selects(String manager) {
        return transactionManagers.isEmpty() || transactionManagers.contains(manager);
    }

    /** Fails if a listed name is not among those that have a fence. */
    void requireFenced(Map<String, ?> managers, Set<String> fenced) {
        for (String name : transactionManagers) {
            if (!fenced.contains(name)) {
                throw new BatonConfigurationException(
                        MANAGERS,
                        String.join(",", transactionManagers),
                        "there is no JDBC or JPA transaction manager named " + name,
                        "Use one of the transaction managers " + managers.keySet() + ".");
            }
        }
    }
}
