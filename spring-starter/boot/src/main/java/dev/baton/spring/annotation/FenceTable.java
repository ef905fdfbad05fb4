package dev.baton.spring.annotation;

import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.recipes.FencedLease;
import dev.baton.spring.annotation.BatonFenceProperties.SchemaInitialization;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The fence table in one database. Thread-safe. */
final class FenceTable {
    private static final Logger LOG = LoggerFactory.getLogger(FenceTable.class);

    final DataSource source;
    final JdbcFence fence;
    private final SchemaInitialization initialization;
    private final Set<FencedLease> takenOver =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    private volatile boolean initialized;

    FenceTable(DataSource source, JdbcFence fence, SchemaInitialization initialization) {
        this.source = source;
        this.fence = fence;
        this.initialization = initialization;
    }

    /** Fails if the table is missing, but lets the application start while its database is unavailable. */
    void initializeAtStartup() {
        try {
            initialize();
        } catch (SQLException | RuntimeException e) {
            if (e instanceof BatonConfigurationException missing) {
                throw missing;
            }
            LOG.warn("cannot check the fence table {}; will retry in the first fenced transaction", fence.table(), e);
        }
    }

    private void initialize() throws SQLException {
        if (initialized) {
            return;
        }
        boolean inMemory;
        try (Connection connection = source.getConnection()) {
            inMemory = String.valueOf(connection.getMetaData().getURL()).startsWith("jdbc:h2:mem:");
        }
        try {
            if (initialization == SchemaInitialization.ALWAYS
                    || (initialization == SchemaInitialization.EMBEDDED && inMemory)) {
                createIfMissing();
            }
            probe();
        } catch (SQLException e) {
            throw new BatonConfigurationException(
                    TransactionFences.ENABLED,
                    "true",
                    "cannot use the table " + fence.table() + ": " + e.getMessage(),
                    "Set baton.fence.initialize-schema=always, or add the script for your database to your migrations:"
                            + " dev/baton/bindings/jdbc/schema-*.sql in baton-client-bindings.",
                    e);
        }
        initialized = true;
    }

    /** Checks first, since PostgreSQL's CREATE INDEX IF NOT EXISTS would block on a paused holder's transaction. */
    private void createIfMissing() throws SQLException {
        try {
            probe();
        } catch (SQLException missing) {
            fence.createTable(source);
        }
    }

    private void probe() throws SQLException {
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("SELECT token FROM " + fence.table() + " WHERE 1 = 0");
        }
    }

    /** Fences off previous holders, once per lease. */
    void takeOver(FencedLease lease) throws SQLException {
        if (!takenOver.contains(lease)) {
            initialize();
            fence.takeOver(source, lease);
            takenOver.add(lease);
        }
    }

    void removeUnused(Duration retention) {
        try {
            fence.removeUnused(source, retention);
        } catch (SQLException | RuntimeException e) {
            LOG.warn("cannot remove unused rows from the fence table {}; will retry", fence.table(), e);
        }
    }
}
