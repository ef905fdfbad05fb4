package dev.baton.spring.fence;

import static org.junit.jupiter.api.Assumptions.abort;

import java.nio.file.Path;

class MariaDbFenceTest extends ServerFenceSuite {
    @Override
    String startDatabase(Path dir) throws Exception {
        Path program = DatabaseServer.find("mariadbd").orElseGet(() -> abort("MariaDB is not installed"));
        return closeAtEnd(DatabaseServer.startMariaDb(program, dir)).url();
    }

    @Override
    boolean hasWaiter() {
        return database.queryForObject(
                "show global status like 'Innodb_row_lock_current_waits'", (row, index) -> row.getInt(2) > 0);
    }

    @Override
    String idleTimeout() {
        return "set idle_transaction_timeout = 1";
    }
}
