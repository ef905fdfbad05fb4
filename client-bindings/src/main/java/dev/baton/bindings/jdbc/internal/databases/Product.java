package dev.baton.bindings.jdbc.internal.databases;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The supported databases. Each interface of this package switches over them to choose its implementation. */
enum Product {
    POSTGRESQL,
    /** Also MariaDB. */
    MYSQL,
    H2;

    static Product of(Connection connection) throws SQLException {
        String name = connection.getMetaData().getDatabaseProductName();
        Product product = named(name);
        if (product == null) {
            throw new SQLFeatureNotSupportedException(
                    "Baton supports PostgreSQL, MySQL, MariaDB and H2, but the database is " + name);
        }
        return product;
    }

    /** Returns null for a database that is not supported. */
    static @Nullable Product named(String name) {
        return switch (name) {
            case "PostgreSQL" -> POSTGRESQL;
            case "MySQL", "MariaDB" -> MYSQL;
            case "H2" -> H2;
            default -> null;
        };
    }

    /** Returns the database's part in the names of the scripts. */
    String scriptName() {
        return name().toLowerCase(Locale.ROOT);
    }

    String quote(String identifier) {
        String mark = this == MYSQL ? "`" : "\"";
        return mark + identifier.replace(mark, mark + mark) + mark;
    }

    /** H2 would apply a query timeout to all later statements on the connection. Its own lock timeout is short anyway. */
    boolean hasQueryTimeout() {
        return this != H2;
    }
}
