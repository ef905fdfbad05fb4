package dev.baton.bindings.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class H2DialectTest extends DialectSuite {
    @Override
    String startDatabase(Path dir) {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=200";
    }

    @Test
    void databasesInMemoryWithTheSameShortNameDiffer() throws SQLException {
        try (Connection first = new TestDatabase("jdbc:h2:mem:first/shop").connect();
                Connection second = new TestDatabase("jdbc:h2:mem:second/shop").connect()) {
            assertThat(DatabaseId.of(first)).isNotEqualTo(DatabaseId.of(second));
        }
    }
}
