package dev.baton.spring.fence;

import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;

class MariaDbFenceTest extends ServerFenceSuite {
    @Override
    String startDatabase(Path dir) throws Exception {
        return closeAtEnd(DatabaseServer.startMariaDb(dir)).url();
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
