package dev.baton.spring.fence;

import static org.junit.jupiter.api.Assumptions.abort;

import java.nio.file.Path;

class PostgresFenceTest extends ServerFenceSuite {
    @Override
    String startDatabase(Path dir) throws Exception {
        Path program = DatabaseServer.find("initdb").orElseGet(() -> abort("PostgreSQL is not installed"));
        return closeAtEnd(DatabaseServer.startPostgres(program, dir)).url();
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
