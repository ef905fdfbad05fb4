package dev.baton.bindings.jdbc.internal.fence;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.bindings.jdbc.TestDatabase;
import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MySqlAdvisoryFenceTest extends NamedLocksSuite {
    @Override
    DatabaseServer startServer(Path dir) throws Exception {
        return DatabaseServer.startMySql(dir);
    }

    @Override
    String limitStatements() {
        return "SET max_execution_time = 300";
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc:mysql:loadbalance:", "jdbc:mysql:replication:"})
    void aDriverThatBalancesEachTransactionIsRefused(String scheme) {
        String twoHosts = database.url().replaceFirst("127.0.0.1:\\d+", "$0,$0");
        TestDatabase balanced = new TestDatabase(twoHosts.replace("jdbc:mysql:", scheme));
        assertThatThrownBy(() -> begin(patient, connect(balanced), new Lease()))
                .isInstanceOf(SQLFeatureNotSupportedException.class)
                .hasMessageContaining(scheme);
    }

    @Test
    void onlyTheSessionOfAnotherUserNeedsAGrant() throws SQLException {
        database.execute("CREATE USER clerk", "GRANT ALL ON shop.* TO clerk");
        TestDatabase clerk = new TestDatabase(database.url().replace("user=root", "user=clerk"));
        AdvisoryFence fence = new AdvisoryFence(() -> Duration.ZERO, SHORT, true);
        Open former = begin(patient, connect(), new Lease());
        assertThatThrownBy(() -> begin(fence, connect(clerk), new Lease())).hasMessageContaining("CONNECTION_ADMIN");
        former.commit();

        begin(patient, connect(clerk), new Lease());
        begin(fence, connect(clerk), new Lease()).commit();
    }

    @Test
    void groupReplicationIsRefusedOnlyWithSeveralPrimaries() throws SQLException {
        database.execute("INSTALL PLUGIN group_replication SONAME 'group_replication.so'");
        try {
            database.execute("SET GLOBAL group_replication_group_name = '" + UUID.randomUUID() + "'");
            begin(checked(new AdvisoryFence(() -> LONG, LONG, true)), connect(), new Lease())
                    .commit();

            database.execute("SET GLOBAL group_replication_single_primary_mode = OFF");

            assertThatThrownBy(() -> checked(new AdvisoryFence(() -> LONG, LONG, true)))
                    .isInstanceOf(SQLFeatureNotSupportedException.class)
                    .hasMessageContainingAll("multi-primary", "table");
        } finally {
            database.execute("UNINSTALL PLUGIN group_replication");
        }
    }
}
