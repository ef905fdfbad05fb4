package dev.baton.bindings.jdbc.internal.fence;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.bindings.jdbc.TestDatabase;
import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class MySqlAdvisoryFenceTest extends NamedLocksSuite {
    @Override
    DatabaseServer startServer(Path dir) throws Exception {
        return DatabaseServer.startMySql(dir);
    }

    @Override
    String limitStatements() {
        return "SET max_execution_time = 300";
    }

    @Test
    void aDriverThatBalancesEachTransactionIsRefused() {
        TestDatabase balanced = new TestDatabase(database.url().replace("mysql:", "mysql:loadbalance:"));
        assertThatThrownBy(() -> begin(patient, connect(balanced), new Lease()))
                .isInstanceOf(SQLFeatureNotSupportedException.class)
                .hasMessageContaining("loadbalance");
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
}
