package dev.baton.spring.fence;

import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;

class PostgresDefaultFenceTest extends DefaultFenceSuite {
    @Override
    String startDatabase(Path dir) throws Exception {
        return closeAtEnd(DatabaseServer.startPostgres(dir)).url();
    }

    @Override
    boolean hasWaiter() {
        return count("select count(*) from pg_locks where not granted") > 0;
    }

    @Override
    int locksHeld() {
        return count("select count(*) from pg_locks where locktype = 'advisory'");
    }
}
