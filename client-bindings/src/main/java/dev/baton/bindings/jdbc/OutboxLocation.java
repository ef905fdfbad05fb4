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
        OutboxLocation location = new OutboxLocation(qualify(connection, table), identify(connection, table));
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
        boolean same = identity.equals(identify(connection, table));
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
        // PostgreSQL's default database is named after the user, and poolers route by user. In MySQL, the catalog is
        // part of the table's qualified name.
        return database.getURL() + (Dialect.of(connection) == Dialect.POSTGRESQL ? " " + database.getUserName() : "");
    }

    private static String identify(Connection connection, Table table) throws SQLException {
        // The start time tells apart servers that were cloned from one image, or have the same host name.
        return switch (Dialect.of(connection)) {
            case POSTGRESQL ->
                queryText(
                        connection,
                        table,
                        "SELECT current_database() || ' ' || EXTRACT(EPOCH FROM pg_postmaster_start_time())");
            // The upper bits of UUID_SHORT() are the server's ID and its start time (MySQL Reference Manual, 14.23).
            case MYSQL -> queryText(connection, table, "SELECT CONCAT_WS(' ', @@hostname, @@port, UUID_SHORT() >> 24)");
            case H2 -> routeOf(connection);
        };
    }

    private static Table qualify(Connection connection, Table table) throws SQLException {
        if (table.name().contains(".")) {
            return table;
        }
        // The table need not be in the current schema, only on the search path.
        String schema = switch (Dialect.of(connection)) {
            case POSTGRESQL ->
                queryText(
                        connection,
                        table,
                        "SELECT nspname FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace"
                                + " WHERE pg_class.oid = '" + table + "'::regclass");
            case MYSQL -> queryText(connection, table, "SELECT DATABASE(), COUNT(*) FROM " + table + " WHERE 1 = 0");
            case H2 -> {
                try (var statement = connection.prepareStatement("SELECT id FROM " + table)) {
                    yield statement.getMetaData().getSchemaName(1);
                }
            }
        };
        return table.inSchema(connection, schema);
    }

    private static String queryText(Connection connection, Table table, String sql) throws SQLException {
        return table.query(connection, sql, row -> row.getString(1)).get(0);
    }
}
