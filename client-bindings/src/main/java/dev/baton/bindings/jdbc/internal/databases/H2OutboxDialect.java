package dev.baton.bindings.jdbc.internal.databases;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;

/** The outbox on H2. */
final class H2OutboxDialect implements OutboxDialect {
    @Override
    public String needsOfRelay() {
        return "H2 2.2 or later, in a mode that has LIMIT, unlike MSSQLServer and Oracle";
    }

    @Override
    public String schemaOf(Connection connection, Table table) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement("SELECT id FROM " + table)) {
            return statement.getMetaData().getSchemaName(1);
        }
    }

    @Override
    public String upsert(String into, List<String> columns) {
        return "MERGE" + into;
    }

    @Override
    public void lockTask(Connection connection, Table table, String into, Object[] placeholder) throws SQLException {
        String lock = "UPDATE " + table + " SET due_at = due_at WHERE id = ?";
        for (int attempt = 1; table.execute(connection, lock, placeholder[0]) == 0; attempt++) {
            if (H2Dialect.insertUnlessRaced(connection, table, attempt, "INSERT" + into, placeholder)) {
                return;
            }
        }
    }
}
