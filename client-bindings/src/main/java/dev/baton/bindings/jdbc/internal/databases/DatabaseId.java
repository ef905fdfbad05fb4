package dev.baton.bindings.jdbc.internal.databases;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a running database, whatever URL or user leads to it. It changes with a restart or a failover. The methods
 * are thread-safe, read no table, and neither commit nor roll back.
 *
 * @param server on PostgreSQL, the database's name and the server's start time; on MySQL and MariaDB, the host name, the
 *     port and the server's ID; on H2, the database's path or name
 * @param start what else tells clones and restarts apart, or empty. On MySQL and MariaDB, it also changes after every
 *     16 million calls of {@code UUID_SHORT()}. On H2, it is the URL unless the database is a local file
 * @param catalog the current database on MySQL and MariaDB; otherwise empty
 */
public record DatabaseId(String server, String start, String catalog) {
    /** Has the default query timeout. */
    private static final Table NO_TABLE = Table.of("none");

    /** By {@link DriverSession#key}. */
    private static final Map<Object, Known> KNOWN = Collections.synchronizedMap(new WeakHashMap<>());

    private record Known(DatabaseId id, @Nullable Object driverCatalog) {}

    /**
     * Returns the database to which a connection leads. With the usual drivers, this sends a statement only once for each
     * physical connection, and after {@code setCatalog}. A pooler such as PgBouncer can outlive its database, so call
     * {@link #query} if the result is in doubt.
     */
    public static DatabaseId of(Connection connection) throws SQLException {
        return recall(connection, /* anyCatalog= */ false);
    }

    /** Like {@link #of}, but sends nothing after {@code setCatalog}, so the catalog may be an earlier one. */
    public static DatabaseId ofAnyCatalog(Connection connection) throws SQLException {
        return recall(connection, /* anyCatalog= */ true);
    }

    private static DatabaseId recall(Connection connection, boolean anyCatalog) throws SQLException {
        DatabaseId known = known(connection, anyCatalog);
        return known == null ? query(connection) : known;
    }

    /** Returns null if the database would have to be asked. */
    static @Nullable DatabaseId known(Connection connection, boolean anyCatalog) throws SQLException {
        DriverSession session = Dialect.of(connection).sessionOf(connection);
        if (session != null) {
            Known known = KNOWN.get(session.key());
            if (known != null && (anyCatalog || Objects.equals(known.driverCatalog(), session.catalog()))) {
                return known.id();
            }
        }
        return null;
    }

    /** Asks the database, and remembers the answer for {@link #of}. */
    public static DatabaseId query(Connection connection) throws SQLException {
        Dialect dialect = Dialect.of(connection);
        DatabaseId id = dialect.identify(connection);
        DriverSession session = dialect.sessionOf(connection); // only now, because the statement may have reconnected
        if (session != null) {
            KNOWN.put(session.key(), new Known(id, session.catalog()));
        }
        return id;
    }

    /** Selects the three components, given their SQL expressions. */
    static DatabaseId select(Connection connection, String expressions) throws SQLException {
        Table.RowMapper<DatabaseId> mapper = row ->
                new DatabaseId(row.getString(1), row.getString(2), Objects.requireNonNullElse(row.getString(3), ""));
        return NO_TABLE.query(connection, "SELECT " + expressions, mapper).get(0);
    }
}
