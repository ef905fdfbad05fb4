package dev.baton.bindings.jdbc.internal.databases;

import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class MySqlSchemaTest extends ServerSchemaSuite {
    @Override
    String startDatabase(Path dir) throws Exception {
        return closeAtEnd(DatabaseServer.startMySql(dir)).url();
    }
}
