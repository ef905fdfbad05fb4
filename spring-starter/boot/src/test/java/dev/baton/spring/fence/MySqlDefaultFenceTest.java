package dev.baton.spring.fence;

import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;

class MySqlDefaultFenceTest extends DefaultFenceSuite {
    @Override
    String startDatabase(Path dir) throws Exception {
        return closeAtEnd(DatabaseServer.startMySql(dir)).url();
    }

    @Override
    boolean hasWaiter() {
        return count("select count(*) from information_schema.processlist where state = 'User lock'") > 0
                || count("select count(*) from performance_schema.data_lock_waits") > 0;
    }

    @Override
    int locksHeld() {
        return count("select count(*) from performance_schema.metadata_locks where object_type = 'USER LEVEL LOCK'");
    }
}
