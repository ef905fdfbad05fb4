package dev.baton.bindings.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;

/** The supported databases. Each has scripts for the fence and the outbox, named after it in lower case. */
enum Dialect {
    POSTGRESQL,
    MYSQL,
    H2;

    static Dialect of(Connection connection) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName();
        return switch (product) {
            case "PostgreSQL" -> POSTGRESQL;
            case "MySQL", "MariaDB" -> MYSQL;
            case "H2" -> H2;
            default ->
                throw new SQLFeatureNotSupportedException(
                        "Baton supports PostgreSQL, MySQL, MariaDB and H2, but the database is " + product);
        };
    }
}
