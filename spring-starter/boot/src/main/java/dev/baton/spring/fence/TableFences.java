package dev.baton.spring.fence;

import static dev.baton.spring.fence.BatonFenceProperties.MANAGERS;

import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.client.internal.SafeLogger;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.jdbc.ManagedDataSource;
import dev.baton.spring.transaction.Fence;
import dev.baton.spring.transaction.OpenInView;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionManager;

/** Creates a {@link TableFence} for each transaction manager, and removes unused rows from the fence tables. */
final class TableFences implements Fence.Factory, SmartLifecycle {
    private static final SafeLogger LOG = SafeLogger.of(TableFences.class);
    private static final long SHUTDOWN_WAIT_SECONDS = 5;

    private final ListableBeanFactory beans;
    private final BatonFenceProperties properties;
    private final JdbcFence fence;

    /** The fenced transaction managers, by their bean names. */
    private final Map<String, ManagedDataSource> fenced = new ConcurrentHashMap<>();

    private final Map<DataSource, FenceTable> tables = new ConcurrentHashMap<>();
    private volatile @Nullable ScheduledExecutorService cleaner;

    TableFences(ListableBeanFactory beans, BatonFenceProperties properties) {
        this.beans = beans;
        this.properties = properties;
        JdbcFence inTable = BatonConfigurationException.checked(
                "baton.fence.table-name",
                properties.tableName(),
                () -> JdbcFence.DEFAULT.withTable(properties.tableName()));
        this.fence = BatonConfigurationException.checked(
                "baton.fence.timeout", properties.timeout(), () -> inTable.withTimeout(properties.timeout()));
        if (properties.retention().compareTo(fence.minRetention()) < 0) {
            throw new BatonConfigurationException(
                    "baton.fence.retention",
                    null,
                    "it must exceed baton.fence.timeout by at least a minute, so that a row outlives the transactions"
                            + " that wait for it",
                    "Set at least " + fence.minRetention().toSeconds() + "s.");
        }
    }

    @Override
    public @Nullable Fence fenceOf(TransactionManager manager, String name) {
        ManagedDataSource managed = ManagedDataSource.of(manager);
        if (managed == null || !properties.selects(name)) {
            return null;
        }
        FenceTable table = tables.computeIfAbsent(
                managed.source(),
                key -> new FenceTable(
                        key, fence, properties.initializeSchema(), tables.values(), () -> locationOf(key)));
        fenced.put(name, managed);
        return new TableFence(managed, table);
    }

    /** Names a data source if there are several, and says how to leave it out. Often only one of them needs a fence. */
    private String locationOf(DataSource source) {
        List<String> others = new ArrayList<>();
        List<String> managers = new ArrayList<>();
        new TreeMap<>(fenced).forEach((name, used) -> (used.source().equals(source) ? managers : others).add(name));
        if (others.isEmpty()) {
            return "";
        }
        String name = beans.getBeansOfType(DataSource.class, false, false).entrySet().stream()
                .filter(bean -> bean.getValue().equals(source))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse("of " + managers.get(0));
        return " in the data source " + name + " (to leave it unfenced, set " + MANAGERS + "="
                + String.join(",", others) + ")";
    }

    /** Runs after Flyway, Liquibase and SQL scripts, which may create the table or expect an empty schema. */
    @Override
    public void initialize() {
        // This also creates the managers that are initialized lazily.
        Map<String, TransactionManager> managers = beans.getBeansOfType(TransactionManager.class);
        properties.requireFenced(managers, fenced.keySet());
        managers.forEach((name, manager) -> {
            if (properties.selects(name) && !fenced.containsKey(name)) {
                reportUnfenced(name, manager);
            }
        });
        if (fenced.isEmpty()) {
            throw new BatonConfigurationException(
                    Fence.ENABLED,
                    "true",
                    "there is no JDBC or JPA transaction manager to fence",
                    "Configure a DataSource, or remove the property.");
        }
        OpenInView.requireExplicit(beans);
        fenced.values().stream()
                .map(LazyRouting::routerOf)
                .filter(Objects::nonNull)
                .distinct()
                .forEach(TableFences::warnOfLazyRouting);
        tables.values().forEach(table -> table.schema.initializeAtStartup(beans));
    }

    /** Only warns, because routing to read replicas looks the same and is correct. */
    private static void warnOfLazyRouting(DataSource router) {
        LOG.warn(
                "the fence takes a transaction's connection before the method runs, and not at its first statement. If"
                        + " {} is routing by tenant, choose the tenant before the locked call, or its rows go to the"
                        + " wrong database. Read replicas are not affected.",
                router.getClass().getName());
    }

    private void reportUnfenced(String name, TransactionManager manager) {
        String remedy = "List the transaction managers to fence in " + MANAGERS + ".";
        if (manager instanceof ReactiveTransactionManager) {
            LOG.warn("the reactive transactions of {} are not fenced. {}", name, remedy);
            return;
        }
        throw new BatonConfigurationException(
                Fence.ENABLED,
                "true",
                "the transactions of " + name + " (" + manager.getClass().getName()
                        + ") cannot be fenced, because it has no JDBC DataSource",
                remedy);
    }

    @Override
    public void start() {
        CustomizableThreadFactory threads = new CustomizableThreadFactory("baton-fence-cleanup-");
        threads.setDaemon(true);
        ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor(threads);
        cleaner = executor;
        Runnable cleanup = () -> tables.values().forEach(this::removeUnused);
        executor.execute(cleanup); // clean up now, since a batch application may exit before the first period
        executor.scheduleWithFixedDelay(cleanup, 1, 1, TimeUnit.MINUTES);
    }

    private void removeUnused(FenceTable table) {
        try {
            fence.removeUnused(table.source, properties.retention());
        } catch (SQLException | RuntimeException e) {
            if (isRunning()) { // a failure after shutdown only means that the pool is closed
                LOG.warn("cannot remove unused rows from the fence table {}; will retry", table.schema, e);
            }
        }
    }

    @Override
    public void stop() {
        ScheduledExecutorService executor = cleaner;
        if (executor != null) {
            executor.shutdown(); // do not interrupt: that would close the files of an H2 database
            try {
                // let the cleanup finish before the connection pool closes
                executor.awaitTermination(SHUTDOWN_WAIT_SECONDS, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            cleaner = null;
        }
    }

    @Override
    public boolean isRunning() {
        return cleaner != null;
    }
}
