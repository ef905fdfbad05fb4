package dev.baton.bindings.jdbc;

import java.sql.SQLException;

/** Thrown if a table has the columns of an earlier release. The message names the scripts that upgrade it. */
public final class OutdatedTableException extends SQLException {
    private static final long serialVersionUID = 1L;

    OutdatedTableException(SQLException cause) {
        super(cause.getMessage(), cause.getSQLState(), cause.getErrorCode(), cause);
    }
}
