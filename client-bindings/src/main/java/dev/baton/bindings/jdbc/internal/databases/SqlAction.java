package dev.baton.bindings.jdbc.internal.databases;

import java.sql.SQLException;

/** Work that uses a database. */
@FunctionalInterface
public interface SqlAction {
    void run() throws SQLException;
}
