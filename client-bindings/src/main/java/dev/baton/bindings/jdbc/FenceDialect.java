package dev.baton.bindings.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;

/** The SQL that differs between the supported databases. */
enum FenceDialect {
    POSTGRESQL("schema-postgresql.sql", " ON CONFLICT (id, nesting) DO UPDATE SET used_at = EXCLUDED.used_at"),
    // Use an upsert, because an UPDATE that finds no row would take a gap lock and block unrelated keys until the
    // transaction ends.
    MYSQL("schema-mysql.sql", " ON DUPLICATE KEY UPDATE used_at = VALUES(used_at)"),
    H2("schema-h2.sql", "");

    final String schema;

    /** The clause that makes an INSERT lock an existing row instead; empty if the database has none. */
    final String onConflict;

    FenceDialect(String schema, String onConflict) {
        this.schema = schema;
        this.onConflict = onConflict;
    }

    static FenceDialect of(Connection connection) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName();
        return switch (product) {
            case "PostgreSQL" -> POSTGRESQL;
            case "MySQL", "MariaDB" -> MYSQL;
            case "H2" -> H2;
            default ->
                throw new SQLFeatureNotSupportedException(
                        "the fence supports PostgreSQL, MySQL, MariaDB and H2, but the database is " + product);
        };
    }
}
