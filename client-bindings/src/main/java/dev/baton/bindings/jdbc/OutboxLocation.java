package dev.baton.bindings.jdbc;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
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

    /** Identifies the running database, whatever URL leads to it. It changes with a restart or a failover. */
    private final String identity;

    /** The routes that are known to lead to the database, so that the usual check needs no statement. */
    private final Set<String> routes = ConcurrentHashMap.newKeySet();

    /** The routes that led elsewhere while the relay was known to be here. */
    private final Set<String> foreignRoutes = ConcurrentHashMap.newKeySet();

    private OutboxLocation(Table table, String identity) {
        this.table = table;
        this.identity = identity;
    }

    /** Finds the table that a name refers to on a connection, and checks its version. */
    static OutboxLocation find(Connection connection, Table table) throws SQLException {
        OutboxLocation location = new OutboxLocation(qualify(connection, table), identify(connection));
        Schema.ofOutbox(table).check(connection); // only now, because a missing table passes
        location.routes.add(routeOf(connection));
        return location;
    }

    /** Returns whether a connection leads to this database. Sends a statement only if its route is not known to. */
    boolean isReachedBy(Connection connection) throws SQLException {
        return routes.contains(routeOf(connection)) || isConfirmedBy(connection);
    }

    /** Asks the database whether it is this one, and has not restarted. */
    boolean isConfirmedBy(Connection connection) throws SQLException {
        boolean same = identity.equals(identify(connection));
        if (same) {
            routes.add(routeOf(connection));
        }
        return same;
    }

    void markForeign(Connection connection) throws SQLException {
        foreignRoutes.add(routeOf(connection));
    }

    boolean wasForeign(Connection connection) throws SQLException {
        return foreignRoutes.contains(routeOf(connection));
    }

    /** The result can contain a password. It omits the catalog, for which some drivers send a statement. */
    private static String routeOf(Connection connection) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        return database.getURL() + Dialect.of(connection).routeSuffix(database);
    }

    private static String identify(Connection connection) throws SQLException {
        DatabaseId id = DatabaseId.query(connection);
        return id.server() + " " + id.start(); // in MySQL, the catalog is part of the table's qualified name
    }

    private static Table qualify(Connection connection, Table table) throws SQLException {
        if (table.name().contains(".")) {
            return table;
        }
        return table.inSchema(connection, Dialect.of(connection).schemaOf(connection, table));
    }
}
