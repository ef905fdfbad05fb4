package dev.baton.spring.fence;

import java.nio.file.Path;

class H2FenceTest extends TableFenceSuite {
    @Override
    String startDatabase(Path dir) {
        return "jdbc:h2:mem:fence;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=60000";
    }

    @Override
    boolean hasWaiter() {
        // Count a running INSERT as waiting too: H2 does not block on a conflicting uncommitted row, but retries in a
        // loop.
        return count("select count(*) from information_schema.sessions"
                        + " where session_state = 'BLOCKED' or executing_statement like 'INSERT INTO baton_fence%'")
                > 0;
    }
}
