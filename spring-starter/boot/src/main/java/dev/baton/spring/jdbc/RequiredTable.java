package dev.baton.spring.jdbc;

import dev.baton.bindings.jdbc.OutdatedTableException;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.autoconfigure.SchemaInitialization;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.jdbc.core.JdbcOperations;

/** Creates or checks the table of the fence, or those of the outbox, in one database. Thread-safe. */
public final class RequiredTable {
    private static final Logger LOG = LoggerFactory.getLogger(RequiredTable.class);

    private final String kind;
    private final DataSource source;
    private final List<String> names;
    private final UnaryOperator<String> probe;
    private final Supplier<String> location;
    private final SchemaInitialization initialization;
    private final Action creation;
    private final Action versionCheck;
    private volatile boolean initialized;

    /** A call of the fence or the outbox. */
    @FunctionalInterface
    public interface Action {
        /** Runs it on a connection of its own. */
        void run() throws SQLException;
    }

    /**
     * Creates an instance without connecting to the database.
     *
     * @param kind {@code fence} or {@code outbox}, as in the names of the properties and the scripts
     * @param names the tables that the script creates
     * @param probe returns a statement that changes nothing, and fails if the table with a given name cannot be used
     * @param location describes the data source for messages, beginning with a space; empty if there is only one
     * @param creation creates the tables, or checks their version and applies the steps that only add
     * @param versionCheck only checks their version
     */
    public RequiredTable(
            String kind,
            DataSource source,
            List<String> names,
            UnaryOperator<String> probe,
            Supplier<String> location,
            SchemaInitialization initialization,
            Action creation,
            Action versionCheck) {
        this.kind = kind;
        this.source = source;
        this.names = names;
        this.probe = probe;
        this.location = location;
        this.initialization = initialization;
        this.creation = creation;
        this.versionCheck = versionCheck;
    }

    /** Fails if the table is missing or outdated, but lets the application start while its database is unavailable. */
    public void initializeAtStartup(ListableBeanFactory beans) {
        // With lazy initialization, the migrations have not run yet. Requesting the JdbcTemplate beans triggers them,
        // because Spring Boot makes those beans depend on the migrations.
        beans.getBeansOfType(JdbcOperations.class, /* includeNonSingletons= */ false, /* allowEagerInit= */ true);
        try {
            initialize();
        } catch (BatonConfigurationException missing) {
            throw missing;
        } catch (SQLException | RuntimeException e) {
            LOG.warn("cannot check the {} table {}; will retry when it is first used", kind, this, e);
        }
    }

    /**
     * Creates or checks the table, unless that has already succeeded.
     *
     * @throws SQLException if the database is unavailable
     * @throws BatonConfigurationException if the table cannot be used
     */
    public void initialize() throws SQLException {
        if (initialized) {
            return;
        }
        boolean inMemory;
        try (Connection connection = source.getConnection()) {
            inMemory = String.valueOf(connection.getMetaData().getURL()).startsWith("jdbc:h2:mem:");
            commitIfManual(connection);
        }
        boolean create = initialization == SchemaInitialization.ALWAYS
                || (initialization == SchemaInitialization.EMBEDDED && inMemory);
        require(names.get(0), create ? creation : versionCheck);
        for (String name : names) {
            require(name, () -> probe(name));
        }
        initialized = true;
    }

    private void require(String name, Action action) {
        try {
            action.run();
        } catch (SQLException e) {
            throw new BatonConfigurationException(
                    "baton." + kind + ".enabled",
                    "true",
                    "cannot use the table " + name + location.get() + ": " + e.getMessage(),
                    remedy(e),
                    e);
        }
    }

    private String remedy(SQLException failure) {
        if (failure instanceof SQLFeatureNotSupportedException) {
            return "Set baton." + kind + ".enabled=false while the application uses this database.";
        }
        if (failure instanceof OutdatedTableException) {
            return "Add the upgrade script to your migrations, or run it by hand.";
        }
        String script = "the script for PostgreSQL, MySQL, MariaDB or H2 to your migrations: dev/baton/bindings/jdbc/"
                + kind + "-*.sql in baton-client-bindings.";
        return initialization == SchemaInitialization.ALWAYS
                ? "Add " + script
                : "Set baton." + kind + ".initialize-schema=always, or add " + script;
    }

    private void probe(String name) throws SQLException {
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            // Only a failure of the probe is rolled back, and not what the pool has run before it.
            Savepoint before = connection.getAutoCommit() ? null : connection.setSavepoint();
            try {
                statement.execute(probe.apply(name));
            } catch (SQLException e) {
                if (before != null) {
                    connection.rollback(before);
                }
                throw e;
            } finally {
                commitIfManual(connection);
            }
        }
    }

    /**
     * Commits unless the connection is in auto-commit mode. This is needed even if nothing was written: HikariCP sets a new connection's schema in a
     * transaction that it leaves open, and PostgreSQL undoes that setting with a rollback.
     */
    public static void commitIfManual(Connection connection) throws SQLException {
        if (!connection.getAutoCommit()) {
            connection.commit();
        }
    }

    @Override
    public String toString() {
        return String.join(" and ", names) + location.get();
    }
}
