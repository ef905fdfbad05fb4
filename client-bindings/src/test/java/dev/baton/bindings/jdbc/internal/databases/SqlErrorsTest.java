package dev.baton.bindings.jdbc.internal.databases;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Classifies the errors that are hard to provoke. {@link DialectSuite} provokes the usual ones. */
class SqlErrorsTest {
    @ParameterizedTest
    @CsvSource({
        "PostgreSQL serialization failure, 40001, 0, true, false",
        "PostgreSQL deadlock, 40P01, 0, true, false",
        "PostgreSQL concurrent creation, 42P07, 0, true, false",
        "PostgreSQL lock timeout, 55P03, 0, false, true",
        "PostgreSQL query timeout, 57014, 0, false, true",
        "MySQL deadlock, 40001, 1213, true, false",
        "MySQL group replication, 40000, 3101, true, false",
        "MariaDB snapshot isolation, HY000, 1020, true, false",
        "MySQL failed commit, HY000, 1180, true, false",
        "MySQL table newer than snapshot, HY000, 1412, true, false",
        "MySQL deadlock on auto-increment, HY000, 1467, true, false",
        "MySQL lock timeout, 40001, 1205, false, true",
        "MariaDB query timeout, 70100, 1969, false, true",
        "MySQL max_execution_time, HY000, 3024, false, true",
        "H2 deadlock, 40001, 40001, true, false",
        "H2 row gone when deleting, 90112, 90112, true, false",
        "H2 concurrent update, 90131, 90131, true, false",
        "H2 row gone from primary index, 90143, 90143, true, false",
        "H2 lock timeout, HYT00, 50200, false, true",
        "syntax error, 42000, 1064, false, false",
        "no state, , 0, false, false"
    })
    void classifies(String reason, String state, int code, boolean conflict, boolean timeout) {
        SQLException error = new SQLException(reason, state, code);
        SQLException chained = new BatchUpdateException();
        chained.setNextException(error);
        SQLException caused = new BatchUpdateException(error);

        assertThat(new SQLException[] {error, chained, caused}).allSatisfy(e -> {
            assertThat(SqlErrors.isConflict(e)).as("conflict").isEqualTo(conflict);
            assertThat(SqlErrors.isTimeout(e)).as("timeout").isEqualTo(timeout);
        });
    }

    @Test
    void aWaitForAConnectionIsNotATimeoutOfTheFence() {
        SQLException ofValidation = new SQLException("canceled", "57014");
        assertThat(new SQLException[] {
                    new SQLTimeoutException("login"),
                    new SQLTimeoutException("login", "08001"),
                    new SQLTransientConnectionException("pool"),
                    new SQLTransientConnectionException("pool", "57014", ofValidation)
                })
                .noneMatch(SqlErrors::isTimeout);
    }
}
