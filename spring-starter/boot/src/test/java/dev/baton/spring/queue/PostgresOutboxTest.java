package dev.baton.spring.queue;

import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class PostgresOutboxTest extends OutboxSuite {
    @Override
    String startDatabase(Path dir) throws Exception {
        return closeAtEnd(DatabaseServer.startPostgres(dir)).url();
    }
}
