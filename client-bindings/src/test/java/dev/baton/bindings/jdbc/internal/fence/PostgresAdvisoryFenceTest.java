package dev.baton.bindings.jdbc.internal.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.bindings.jdbc.TestDatabase;
import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PostgresAdvisoryFenceTest extends AdvisoryFenceSuite {
    @Override
    DatabaseServer startServer(Path dir) throws Exception {
        return DatabaseServer.startPostgres(dir);
    }

    @Override
    String countWaiters() {
        return "SELECT count(*) FROM pg_locks WHERE NOT granted";
    }

    @Override
    String selectSession() {
        return "SELECT pg_backend_pid()";
    }

    @Override
    String limitStatements() {
        return "SET statement_timeout = '300ms'";
    }

    private TestDatabase asUser(TestDatabase to, String user) throws SQLException {
        database.execute("CREATE USER " + user, "GRANT ALL ON scratch TO " + user);
        return new TestDatabase(to.url().replace("user=test", "user=" + user));
    }

    @Test
    void twentyKeysCostOneRoundTripAndOneForEachTransactionAndWriteNothing() throws SQLException {
        Connection connection = connect();
        begin(patient, connection, new Lease()).commit();
        Lease[] leases =
                IntStream.range(0, 20).mapToObj(i -> new Lease(path + i)).toArray(Lease[]::new);
        String nextTransactionId = "SELECT pg_snapshot_xmax(pg_current_snapshot())";
        List<String> before = database.rows(nextTransactionId);
        AtomicInteger points = new AtomicInteger();

        for (int transactions = 1; transactions <= 3; transactions++) {
            Open open = begin(patient, observed(connection, points::incrementAndGet), leases);
            connection.setAutoCommit(true);
            open.share().release();
            assertThat(points.get() / 2).isEqualTo(1 + transactions);
        }

        assertThat(database.rows(nextTransactionId)).isEqualTo(before);
    }

    @Test
    void aMissingGrantIsNamed() throws SQLException {
        Open former = begin(patient, connect(asUser(database, "former")), new Lease());
        Connection connection = connect(asUser(database, "clerk"));
        AdvisoryFence fence = new AdvisoryFence(() -> Duration.ZERO, SHORT, true);

        assertThatThrownBy(() -> begin(fence, connection, new Lease()))
                .hasMessageContainingAll("user former", "pg_signal_backend");

        database.execute("GRANT pg_signal_backend TO clerk");
        begin(fence, connection, new Lease()).commit();
        assertThatThrownBy(former::commit).isInstanceOf(SQLException.class);
    }

    @Test
    void aCommitThatWaitsForAStandbyIsSpared() throws Exception {
        Open former = begin(patient, connect(), new Lease());
        setStandby("absent");
        try {
            var commit = inBackground(() -> {
                former.commit();
                return true;
            });
            await().atMost(LONG)
                    .until(() -> !database.rows("SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
                            .isEmpty());

            assertThatThrownBy(() -> begin(new AdvisoryFence(() -> Duration.ZERO, SHORT, true), connect(), new Lease()))
                    .hasMessageContaining("waits for a standby");

            setStandby("");
            assertThat(commit.get()).isTrue();
        } finally {
            setStandby("");
        }
    }

    private void setStandby(String name) throws SQLException {
        database.execute("ALTER SYSTEM SET synchronous_standby_names = '" + name + "'", "SELECT pg_reload_conf()");
        await().atMost(LONG)
                .until(() -> database.rows("SHOW synchronous_standby_names").equals(List.of(name)));
    }

    @Test
    void aLatePassIsRefusedIfItWouldComeAfterTheSnapshot() throws SQLException {
        Connection connection = connect();
        connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
        connection.setAutoCommit(false);
        assertThatThrownBy(() -> patient.raise(connection, List.of(new Lease()), false))
                .isInstanceOf(SQLFeatureNotSupportedException.class)
                .hasMessageContaining("Choose the database before the transaction");
    }

    @Test
    void aDatabaseWithoutWorkingLocksIsRefused() throws SQLException {
        database.execute("CREATE DATABASE forbidden", "CREATE DATABASE imitation");
        TestDatabase forbidden = new TestDatabase(other.url().replace("other", "forbidden"));
        forbidden.execute("REVOKE EXECUTE ON FUNCTION pg_try_advisory_xact_lock_shared(bigint) FROM PUBLIC");
        TestDatabase imitation = new TestDatabase(other.url().replace("other", "imitation"));
        for (String function : List.of("pg_try_advisory_xact_lock", "pg_try_advisory_xact_lock_shared")) {
            imitation.execute("CREATE FUNCTION public." + function + "(bigint) RETURNS boolean RETURN TRUE");
        }
        imitation.execute("ALTER DATABASE imitation SET search_path = public, pg_catalog");

        for (TestDatabase refused : List.of(asUser(forbidden, "guest"), imitation)) {
            assertThatThrownBy(() -> patient.check(connect(refused), () -> true))
                    .isInstanceOf(SQLFeatureNotSupportedException.class);
            assertThatThrownBy(() -> patient.pass(connect(refused), List.of(new Lease())))
                    .isInstanceOf(SQLFeatureNotSupportedException.class);
        }
    }

    /** HikariCP sets the schema of a new connection in a transaction that it leaves open. */
    @Test
    void aFailedPassKeepsWhatThePoolHasSet() throws SQLException {
        Connection connection = connect();
        connection.setAutoCommit(false);
        connection.setSchema("pg_catalog");
        Lease lost = new Lease();
        lost.held = false;

        assertThatThrownBy(() -> patient.pass(connection, List.of(lost))).hasMessageContaining("has run out");

        connection.rollback();
        assertThat(connection.getSchema()).isEqualTo("pg_catalog");
    }
}
