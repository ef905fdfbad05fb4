package dev.baton.bindings.jdbc.internal.databases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.baton.bindings.jdbc.JdbcOutbox;
import dev.baton.bindings.jdbc.TestDatabase;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(strings = {"MSSQLServer", "Oracle"})
    void aRelayDoesNotStartInAModeWithoutItsSyntax(String mode) throws SQLException {
        DataSource other = new TestDatabase("jdbc:h2:mem:" + UUID.randomUUID() + ";MODE=" + mode).source();
        closeAfterTest(other.getConnection()); // keeps the database
        JdbcOutbox outbox = JdbcOutbox.on(client, other);
        outbox.createTables();

        assertThatIllegalStateException().isThrownBy(outbox::startRelay).withMessageContaining("in a mode that");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PostgreSQL", "MySQL", "MariaDB", "LEGACY"})
    void aRelayWorksInTheModesOfTheSupportedDatabases(String mode) throws SQLException {
        DataSource other = new TestDatabase("jdbc:h2:mem:" + UUID.randomUUID() + ";MODE=" + mode).source();
        Connection connection = closeAfterTest(other.getConnection());
        JdbcOutbox outbox = JdbcOutbox.on(client, other);
        outbox.createTables();
        outbox.schedule(connection, path, "key", new byte[1], Instant.now());

        outbox.startRelay().close();
        assertThat(client.getChildren(path).names()).hasSize(1);
    }
}
