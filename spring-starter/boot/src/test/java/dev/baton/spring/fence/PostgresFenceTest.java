package dev.baton.spring.fence;

import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;

class PostgresFenceTest extends ServerFenceSuite {
    @Override
    String startDatabase(Path dir) throws Exception {
        return closeAtEnd(DatabaseServer.startPostgres(dir)).url();
    }

    @Override
    boolean hasWaiter() {
        return count("select count(*) from pg_locks where not granted") > 0;
    }

    @Override
    String idleTimeout() {
        return "set idle_in_transaction_session_timeout = '1s'";
    }
}
