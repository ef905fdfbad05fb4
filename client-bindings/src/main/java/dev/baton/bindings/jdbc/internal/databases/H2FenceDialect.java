package dev.baton.bindings.jdbc.internal.databases;

import java.sql.Connection;
import java.sql.SQLException;

/** The fence's table on H2. */
final class H2FenceDialect implements FenceDialect {
    @Override
    public long lockOrInsert(Connection connection, FenceRow row) throws SQLException {
        for (int attempt = 1; ; attempt++) {
            long stored = row.lockIfPresent(connection, usedAt());
            if (stored != FenceRow.NO_ROW) {
                return stored;
            }
            Object[] values = {row.id(), row.nesting(), row.path(), usedAt()};
            if (H2Dialect.insertUnlessRaced(connection, row.table(), attempt, row.insert(), values)) {
                return FenceRow.UNKNOWN;
            }
        }
    }
}
