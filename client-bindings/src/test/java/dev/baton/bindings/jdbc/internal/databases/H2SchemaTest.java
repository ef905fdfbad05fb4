package dev.baton.bindings.jdbc.internal.databases;

import java.nio.file.Path;

class H2SchemaTest extends SchemaSuite {
    @Override
    String startDatabase(Path dir) {
        return "jdbc:h2:mem:schema;DB_CLOSE_DELAY=-1";
    }
}
