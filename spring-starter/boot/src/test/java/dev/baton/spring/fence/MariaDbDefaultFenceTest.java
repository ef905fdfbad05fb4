package dev.baton.spring.fence;

import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;

class MariaDbDefaultFenceTest extends DefaultFenceSuite {
    @Override
    String startDatabase(Path dir) throws Exception {
        return closeAtEnd(DatabaseServer.startMariaDb(dir)).url();
    }

    @Override
    boolean hasWaiter() {
        return count("select count(*) from information_schema.processlist where state = 'User lock'") > 0
                || database.queryForObject(
                        "show global status like 'Innodb_row_lock_current_waits'", (row, index) -> row.getInt(2) > 0);
    }

    @Override
    int locksHeld() {
        // Only a plugin lists the locks, so ask for those of the paths that the tests use.
        return count(
                "select count(is_used_lock(concat('baton.', left(sha2(db, 256), 16), '.', left(sha2(path, 256), 16), '.', slot)))"
                        + " from (select 'shop' db union select 'other') dbs, (select '/locks/stock' path union select '/locks/work'"
                        + " union select '/scopes/shop/leaders/billing' union select '/scopes/shop/jobs/report/lock') paths, (select 'gate' slot union select seq from seq_0_to_15) slots");
    }
}
