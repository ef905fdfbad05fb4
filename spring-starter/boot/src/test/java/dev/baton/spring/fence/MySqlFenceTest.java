package dev.baton.spring.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

class MySqlFenceTest extends ServerFenceSuite {
    @Override
    String startDatabase(Path dir) throws Exception {
        return closeAtEnd(DatabaseServer.startMySql(dir)).url();
    }

    @Override
    boolean hasWaiter() {
        return count("select count(*) from performance_schema.data_lock_waits") > 0;
    }

    @Override
    String idleTimeout() {
        return "set wait_timeout = 1";
    }

    @Test
    void theLockTimeoutOfTheDatabaseEndsTheWait() throws SQLException {
        String waits =
                "select variable_value from performance_schema.global_status where variable_name = 'Innodb_row_lock_waits'";
        int before = count(waits);
        try (Connection connection = database.getDataSource().getConnection()) {
            DataSource impatient = new SingleConnectionDataSource(connection, true);
            new JdbcTemplate(impatient).execute("set innodb_lock_wait_timeout = 1");
            first.stock()
                    .sellWithJdbc(
                            () -> assertThatThrownBy(() -> JdbcFence.DEFAULT.takeOver(impatient, CurrentLease.get()))
                                    .hasMessageContaining("Lock wait timeout"));
            new JdbcTemplate(impatient).execute("set innodb_lock_wait_timeout = default");
        }
        // the fence table's cleanup can cause a second lock wait
        assertThat(count(waits) - before).isLessThanOrEqualTo(2);
    }
}
