package dev.baton.bindings.jdbc.internal.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.bindings.jdbc.JdbcFence;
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
    void aGaleraClusterIsRefusedAndCanUseTheTable(@TempDir Path dir) throws Exception {
        try (DatabaseServer galera = DatabaseServer.startGalera(dir)) {
            TestDatabase cluster = new TestDatabase(galera.url());
            Connection connection = connect(cluster);
            assertThatThrownBy(() -> patient.check(connection, () -> true))
                    .isInstanceOf(SQLFeatureNotSupportedException.class)
                    .hasMessageContainingAll("Galera", "table");
            assertThatThrownBy(() -> begin(patient, connection, new Lease()))
                    .isInstanceOf(SQLFeatureNotSupportedException.class);

            JdbcFence.DEFAULT.createTable(cluster.source());
            JdbcFence.DEFAULT.takeOver(cluster.source(), new Lease());
            assertThat(cluster.rows("SELECT token FROM baton_fence")).containsExactly("1");
        }
    }
}
