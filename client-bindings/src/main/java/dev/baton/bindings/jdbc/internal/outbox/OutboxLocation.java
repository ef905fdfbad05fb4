package dev.baton.bindings.jdbc.internal.outbox;

import dev.baton.bindings.jdbc.internal.databases.DatabaseId;
import dev.baton.bindings.jdbc.internal.databases.OutboxDialect;
import dev.baton.bindings.jdbc.internal.databases.SqlErrors;
import dev.baton.bindings.jdbc.internal.databases.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;

/**
 * The database and the schema in which a relay has found its table. In an application with several tenants, the
 * connections of producers can lead elsewhere, where no relay would find a row. Thread-safe.
 */
public final class OutboxLocation {
    /** The table, qualified with its schema. */
    final OutboxTable outbox;

    /** Whether the database has refused a statement since, so that the table must be found again. */
    volatile boolean stale;

    private final DatabaseId database;

    private OutboxLocation(OutboxTable outbox, DatabaseId database) {
        this.outbox = outbox;
        this.database = database;
    }

    /**
     * Finds the table that a name refers to on a connection, and checks that a relay can use it.
     *
     * @throws Schema.Outdated if the tables need an upgrade
     * @throws SQLFeatureNotSupportedException if the database refuses a relay's statements, and would do so again
     */
    public static OutboxLocation find(Connection connection, OutboxTable named) throws SQLException {
        OutboxDialect dialect = OutboxDialect.of(connection);
        Table table = named.table();
        try {
            dialect.requireSkipLocked(connection);
            OutboxTable outbox = new OutboxTable(qualify(connection, table), named.chroot());
            DatabaseId database = withoutCatalog(DatabaseId.query(connection));
            Table.inTransaction(connection, named.schema()::check); // only now, because a missing table passes
            dialect.atReadCommitted(connection, table, outbox::rehearse);
            return new OutboxLocation(outbox, database);
        } catch (SQLException e) {
            if (!SqlErrors.isRefusal(e) || SqlErrors.isMissingTable(e)) {
                throw e;
            }
            throw new SQLFeatureNotSupportedException(
                    "the database refuses a statement of the relay (" + e.getMessage() + "). It needs SELECT, INSERT,"
                            + " UPDATE and DELETE on " + table + " and "
                            + named.tasks().table() + ", and "
                            + dialect.needsOfRelay(),
                    e.getSQLState(),
                    e.getErrorCode(),
                    e);
        }
    }

    /** Returns whether a connection leads to this database. Sends a statement only if it is not known to. */
    boolean isReachedBy(Connection connection) throws SQLException {
        // Ask again before saying no: behind a pooler, a connection outlives a restart or a failover.
        return database.equals(withoutCatalog(DatabaseId.ofAnyCatalog(connection))) || isConfirmedBy(connection);
    }

    /** Asks the database whether it is this one, and has not restarted. */
    boolean isConfirmedBy(Connection connection) throws SQLException {
        return database.equals(withoutCatalog(DatabaseId.query(connection)));
    }

    /** In MySQL, the catalog is part of the table's qualified name, so any catalog of the server will do. */
    private static DatabaseId withoutCatalog(DatabaseId id) {
        return new DatabaseId(id.server(), id.start(), "");
    }

    private static Table qualify(Connection connection, Table table) throws SQLException {
        if (table.name().contains(".")) {
            return table;
        }
        return table.inSchema(connection, OutboxDialect.of(connection).schemaOf(connection, table));
    }
}
