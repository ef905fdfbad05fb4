package dev.baton.bindings.jdbc;

import java.sql.SQLException;

/** Thrown if a table has the columns of an earlier release. The message names the scripts that upgrade it. */
public final class OutdatedTableException extends SQLException {
    private static final long serialVersionUID = 1L;

    OutdatedTableException(String message) {
        super(message);
    }

    /** Keeps the codes of the failed upgrade, which tell whether another attempt can succeed. */
    OutdatedTableException(String message, SQLException cause) {
        super(message, cause.getSQLState(), cause.getErrorCode(), cause);
    }
}
