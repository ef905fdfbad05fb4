package dev.baton.bindings.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The database and the schema in which a relay has found its table. In an application with several tenants, the
 * connections of producers can lead elsewhere, where no relay would find a row. Thread-safe.
 */
final class OutboxLocation {
    /** The table, qualified with its schema. */
    final Table table;

    private final DatabaseId database;

    /** The databases that producers have reached while the relay was known to be here. */
    private final Set<DatabaseId> foreign = ConcurrentHashMap.newKeySet();

    private OutboxLocation(Table table, DatabaseId database) {
        this.table = table;
        this.database = database;
    }

    /** Finds the table that a name refers to on a connection, and checks its version. */
    static OutboxLocation find(Connection connection, Table table) throws SQLException {
        OutboxLocation location =
                new OutboxLocation(qualify(connection, table), withoutCatalog(DatabaseId.query(connection)));
        Schema.ofOutbox(table).check(connection); // only now, because a missing table passes
        return location;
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

    void markForeign(Connection connection) throws SQLException {
        foreign.add(withoutCatalog(DatabaseId.of(connection)));
    }

    boolean wasForeign(Connection connection) throws SQLException {
        return foreign.contains(withoutCatalog(DatabaseId.of(connection)));
    }

    /** In MySQL, the catalog is part of the table's qualified name, so any catalog of the server will do. */
    private static DatabaseId withoutCatalog(DatabaseId id) {
        return new DatabaseId(id.server(), id.start(), "");
    }

    private static Table qualify(Connection connection, Table table) throws SQLException {
        if (table.name().contains(".")) {
            return table;
        }
        return table.inSchema(connection, Dialect.of(connection).schemaOf(connection, table));
    }
}
