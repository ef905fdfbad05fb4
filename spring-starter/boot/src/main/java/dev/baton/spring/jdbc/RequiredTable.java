package dev.baton.spring.jdbc;

import dev.baton.bindings.jdbc.OutdatedTableException;
import dev.baton.bindings.jdbc.internal.databases.Databases;
import dev.baton.bindings.jdbc.internal.databases.SqlErrors;
import dev.baton.client.internal.SafeLogger;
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
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.jdbc.core.JdbcOperations;

/** Creates or checks the table of the fence, or those of the outbox, in one database. Thread-safe. */
public final class RequiredTable {
    private static final SafeLogger LOG = SafeLogger.of(RequiredTable.class);

    private final String kind;
    private final DataSource source;
    private final List<String> names;
    private final UnaryOperator<String> probe;
    private final Supplier<String> location;
    private final SchemaInitialization initialization;
    private final Step creation;
    private final VersionCheck versionCheck;
    private final Step lastCheck;
    private volatile boolean initialized;

    /** Uses the database. */
    @FunctionalInterface
    public interface Step {
        /** Runs the step. */
        void run() throws SQLException;
    }

    /** Fails if the table exists and needs an upgrade. */
    @FunctionalInterface
    public interface VersionCheck {
        /** Runs the check; with {@code upgrade}, after the steps that only add. */
        void run(boolean upgrade) throws SQLException;
    }

    /**
     * Creates an instance without connecting to the database.
     *
     * @param kind {@code fence} or {@code outbox}, as in the names of the properties and the scripts
     * @param names the tables that the script creates
     * @param probe returns a statement that changes nothing, and fails if the table with a given name cannot be used
     * @param location describes the data source for messages, beginning with a space; empty if there is only one
     * @param creation runs the script
     * @param lastCheck fails if the tables exist, but cannot be used as they must be
     */
    public RequiredTable(
            String kind,
            DataSource source,
            List<String> names,
            UnaryOperator<String> probe,
            Supplier<String> location,
            SchemaInitialization initialization,
            Step creation,
            VersionCheck versionCheck,
            Step lastCheck) {
        this.kind = kind;
        this.source = source;
        this.names = names;
        this.probe = probe;
        this.location = location;
        this.initialization = initialization;
        this.creation = creation;
        this.versionCheck = versionCheck;
        this.lastCheck = lastCheck;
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
            inMemory = Databases.isInMemory(connection);
            commitIfManual(connection);
        }
        boolean create = initialization == SchemaInitialization.ALWAYS
                || (initialization == SchemaInitialization.EMBEDDED && inMemory);
        String name = names.get(0);
        try {
            versionCheck.run(create);
            for (String next : names) {
                name = next;
                if (create) {
                    createIfMissing(name);
                }
                probe(name);
            }
            name = names.get(0);
            lastCheck.run();
        } catch (SQLException e) {
            throw new BatonConfigurationException(
                    "baton." + kind + ".enabled",
                    "true",
                    "cannot use the table " + name + location.get() + ": " + e.getMessage(),
                    remedy(e),
                    e);
        }
        initialized = true;
    }

    private String remedy(SQLException failure) {
        if (failure instanceof OutdatedTableException) {
            return "If your migrations create the table, add the upgrade script to them. Otherwise run it by hand.";
        }
        String script = "the script for PostgreSQL, MySQL, MariaDB or H2 to your migrations: dev/baton/bindings/jdbc/"
                + kind + "-*.sql in baton-client-bindings.";
        if (SqlErrors.isMissingPrivilege(failure)) {
            return "Grant the application's database user SELECT, INSERT, UPDATE and DELETE on " + this
                    + ". If a table is missing, add " + script;
        }
        if (failure instanceof SQLFeatureNotSupportedException) {
            return "Set baton." + kind + ".enabled=false only if you cannot change the database.";
        }
        return initialization == SchemaInitialization.ALWAYS
                ? "Add " + script
                : "Set baton." + kind + ".initialize-schema=always, or add " + script;
    }

    /** Creates the table unless it can be used, in any schema of the search path. */
    private void createIfMissing(String name) throws SQLException {
        try {
            probe(name);
        } catch (SQLException missing) {
            creation.run();
        }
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
