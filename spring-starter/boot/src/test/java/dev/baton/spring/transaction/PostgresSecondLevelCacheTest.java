package dev.baton.spring.transaction;

import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class PostgresSecondLevelCacheTest extends SecondLevelCacheTest {
    @Override
    String startDatabase(Path dir) throws Exception {
        return closeAtEnd(DatabaseServer.startPostgres(dir)).url();
    }
}
