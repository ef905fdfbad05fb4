package dev.baton.spring.queue;

import static dev.baton.spring.autoconfigure.BatonConfigurationException.checked;

import dev.baton.bindings.jdbc.JdbcOutbox;
import dev.baton.bindings.jdbc.OutboxRelay;
import dev.baton.bindings.jdbc.OutboxStatus;
import dev.baton.client.BatonClient;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.jdbc.ManagedDataSource;
import dev.baton.spring.jdbc.RequiredTable;
import dev.baton.spring.transaction.CallKind;
import dev.baton.spring.transaction.TrackedTransaction;
import dev.baton.spring.transaction.TransactionState;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.SmartLifecycle;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.util.function.SingletonSupplier;

/** Writes items to a {@link JdbcOutbox} in Spring's transactions, and runs its relay. Thread-safe. */
final class TransactionalOutbox implements QueueTemplate.Outbox, SmartInitializingSingleton, SmartLifecycle {
    static final String ENABLED = "baton.outbox.enabled";

    private static final String MANAGER = "baton.outbox.transaction-manager";

    private final ListableBeanFactory beans;
    private final BatonOutboxProperties properties;

    /** Looked up on first use, because the beans that it needs may depend on the {@link QueueTemplate}. */
    private final Supplier<Parts> parts = SingletonSupplier.of(this::lookUp);

    private volatile boolean starting = true;
    private volatile @Nullable OutboxRelay relay;

    private record Parts(WorkQueues queues, DataSource source, JdbcOutbox outbox, RequiredTable schema) {}

    TransactionalOutbox(ListableBeanFactory beans, BatonOutboxProperties properties) {
        this.beans = beans;
        this.properties = properties;
    }

    private Parts lookUp() {
        WorkQueues queues = beans.getBean(WorkQueues.class);
        DataSource source = dataSource();
        JdbcOutbox byDefault = JdbcOutbox.on(queues.client(), source);
        JdbcOutbox inTable = checked("baton.outbox.table-name", table(), () -> byDefault.withTable(table()));
        // Probe with a DELETE: a relay without that permission would put the same items again and again.
        String probe = "DELETE FROM " + table() + " WHERE 1 = 0";
        RequiredTable schema = new RequiredTable(
                "outbox", source, table(), probe, () -> "", properties.initializeSchema(), inTable::createTable);
        // If the application starts without its database, the relay creates or checks the table. A put cannot, because
        // it would need a second connection.
        DataSource initialized = new DelegatingDataSource(source) {
            @Override
            public Connection getConnection() throws SQLException {
                schema.initialize();
                return super.getConnection();
            }
        };
        Duration interval = properties.pollInterval();
        JdbcOutbox outbox = checked(
                "baton.outbox.poll-interval",
                interval,
                () -> JdbcOutbox.on(queues.client(), initialized)
                        .withTable(table())
                        .withPollInterval(interval));
        return new Parts(queues, source, outbox, schema);
    }

    private DataSource dataSource() {
        String name = properties.transactionManager();
        Object manager = name == null
                ? beans.getBeanProvider(TransactionManager.class).getIfUnique()
                : beans.getBeansOfType(TransactionManager.class).get(name);
        ManagedDataSource managed = manager == null ? null : ManagedDataSource.of(manager);
        if (managed == null
                || managed.manager().getTransactionSynchronization()
                        == AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER) {
            throw new BatonConfigurationException(
                    MANAGER,
                    name,
                    "the outbox needs one JDBC or JPA transaction manager with transaction synchronization",
                    "Configure a DataSource, or name one of the transaction managers "
                            + Arrays.toString(beans.getBeanNamesForType(TransactionManager.class)) + ".");
        }
        return managed.source();
    }

    @Override
    public void put(String queue, byte[] item, Duration delay) {
        Parts found = parts.get();
        TrackedTransaction own = TrackedTransaction.bound().stream()
                .filter(transaction -> {
                    ManagedDataSource managed = ManagedDataSource.of(transaction.manager());
                    return managed != null && managed.source().equals(found.source());
                })
                .findFirst()
                .orElse(null);
        if (own == null || own != TrackedTransaction.innermost()) {
            CallKind.OUTBOX_PUT_ELSEWHERE.check(TransactionState.current(), "an item for " + queue);
        } else if (CallKind.OUTBOX_PUT.isDeferredIn(own.state()) && PendingPuts.defer(() -> put(queue, item, delay))) {
            return;
        }
        if (starting) {
            found.schema().initializeAtStartup(beans);
        }
        boolean inTransaction = own != null && own.state() != TransactionState.ENDED;
        // A read-only transaction that has ended leaves its connection bound, and still read-only.
        boolean readOnly = own != null && !inTransaction && own.isReadOnly();
        found.queues().observePut(queue, trace -> {
            ConnectionCallback<Boolean> insert = connection -> {
                if (readOnly) {
                    RequiredTable.commitIfManual(connection); // the mode cannot change after a query
                    connection.setReadOnly(false);
                }
                found.outbox().put(connection, WorkQueues.pathOf(queue), item, delay, trace);
                if (!inTransaction) {
                    RequiredTable.commitIfManual(connection);
                }
                if (readOnly) {
                    connection.setReadOnly(true);
                }
                return true;
            };
            return new JdbcTemplate(found.source()).execute(insert);
        });
        if (own != null && inTransaction) {
            own.runAfterCommit(this::wakeUp);
        } else {
            wakeUp();
        }
    }

    private void wakeUp() {
        Optional.ofNullable(relay).ifPresent(OutboxRelay::wakeUp);
    }

    String table() {
        return properties.tableName();
    }

    Optional<OutboxStatus> lastKnownStatus() {
        return Optional.ofNullable(relay).flatMap(OutboxRelay::lastKnownStatus);
    }

    /** Returns false with {@code baton.enabled=false}, where queues are not available at all. */
    private boolean hasClient() {
        return beans.getBeanNamesForType(BatonClient.class).length > 0;
    }

    /** Runs after Flyway, Liquibase and SQL scripts, which may create the table or expect an empty schema. */
    @Override
    public void afterSingletonsInstantiated() {
        if (hasClient()) {
            parts.get().schema().initializeAtStartup(beans);
        }
        starting = false;
    }

    @Override
    public void start() {
        if (hasClient()) {
            relay = parts.get().outbox().startRelay();
        }
    }

    @Override
    public void stop() {
        Optional.ofNullable(relay).ifPresent(OutboxRelay::close);
        relay = null;
    }

    @Override
    public boolean isRunning() {
        return relay != null;
    }

    /** Stops after the web server, the jobs and the listeners, so that their last items are still relayed. */
    @Override
    public int getPhase() {
        return -1;
    }
}
