package dev.baton.bindings.jdbc.internal.fence;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.bindings.jdbc.TestDatabase;
import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLFeatureNotSupportedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MariaDbAdvisoryFenceTest extends NamedLocksSuite {
    @Override
    DatabaseServer startServer(Path dir) throws Exception {
        return DatabaseServer.startMariaDb(dir);
    }

    @Override
    String limitStatements() {
        return "SET max_statement_time = 0.3";
    }

    @Test
    void aDriverThatReplaysTransactionsIsRefused() {
        TestDatabase replaying = new TestDatabase(database.url() + "&transactionReplay=true");
        assertThatThrownBy(() -> begin(patient, connect(replaying), new Lease()))
                .isInstanceOf(SQLFeatureNotSupportedException.class)
                .hasMessageContaining("transactionReplay");
    }

    @Test
    void aGaleraClusterIsRefused(@TempDir Path dir) throws Exception {
        try (DatabaseServer galera = DatabaseServer.startGalera(dir)) {
            Connection connection = connect(new TestDatabase(galera.url()));
            assertThatThrownBy(() -> patient.check(connection, () -> true))
                    .isInstanceOf(SQLFeatureNotSupportedException.class)
                    .hasMessageContainingAll("Galera", "table");
            assertThatThrownBy(() -> begin(patient, connection, new Lease()))
                    .isInstanceOf(SQLFeatureNotSupportedException.class);
        }
    }
}
