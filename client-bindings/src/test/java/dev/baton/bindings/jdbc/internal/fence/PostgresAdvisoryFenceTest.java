package dev.baton.bindings.jdbc.internal.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.baton.bindings.jdbc.TestDatabase;
import dev.baton.bindings.jdbc.internal.databases.DatabaseId;
import dev.baton.bindings.jdbc.internal.databases.Table;
import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    @Override
    String longQuery() {
        return "SELECT pg_sleep(60)";
    }

    @Override
    String countOldStates(String session) {
        return "SELECT count(*) FROM pg_stat_activity WHERE state_change < now() - interval '2s' AND pid = " + session;
    }

    private TestDatabase asUser(TestDatabase to, String user) throws SQLException {
        database.execute("CREATE USER " + user, "GRANT ALL ON scratch TO " + user);
        return new TestDatabase(to.url().replace("user=test", "user=" + user));
    }

    @Test
    void twentyKeysCostOneRoundTripForEachTransactionAndWriteNothing() throws SQLException {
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
            assertThat(points.get() / 2).isEqualTo(transactions);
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

    /** The statement that passes has taken the snapshot before, so a commit in between would be missing from it. */
    @Test
    void aboveReadCommittedTheSnapshotIsNewerThanThePass() throws SQLException {
        Connection connection = connect();
        begin(patient, connection, new Lease()).commit();
        database.execute("DELETE FROM scratch");
        connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
        AtomicInteger points = new AtomicInteger();
        Executable commitAfterPass = () -> {
            if (points.incrementAndGet() == 2) {
                database.execute("INSERT INTO scratch VALUES (7)");
            }
        };

        assertThat(begin(patient, observed(connection, commitAfterPass), new Lease())
                        .share()
                        .tookSnapshot())
                .isTrue();

        assertThat(Table.of("test").query(connection, "SELECT n FROM scratch", row -> row.getInt(1)))
                .containsExactly(7);
    }

    @ParameterizedTest
    @ValueSource(strings = {"autosave=always", "autosave=always&cleanupSavepoints=true", "autosave=conservative"})
    void theDriversSavepointsKeepTheLock(String option) throws SQLException {
        Connection connection = connect(new TestDatabase(database.url() + "&" + option));
        for (int i = 0; i < 12; i++) { // beyond the threshold for prepared statements
            connection.setAutoCommit(i % 2 == 0);
            Open open = begin(patient, connection, new Lease());
            assertThat(database.rows("SELECT mode FROM pg_locks WHERE locktype = 'advisory'"))
                    .containsExactly("ShareLock");
            open.commit();
        }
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
            assertThatThrownBy(() -> patient.pass(connect(refused), List.of(new Lease()), Progress.NONE))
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

        assertThatThrownBy(() -> patient.pass(connection, List.of(lost), Progress.NONE))
                .hasMessageContaining("has run out");

        connection.rollback();
        assertThat(connection.getSchema()).isEqualTo("pg_catalog");
    }

    @Test
    void aSessionWhoseStateIsHiddenIsNotEndedEarly() throws SQLException {
        Open former = aged(connect(asUser(database, "hidden")), new Lease(), /* inQuery= */ false);
        TestDatabase signaller = asUser(database, "signaller");
        database.execute("GRANT pg_signal_backend TO signaller");

        assertThat(passBriefly(connect(signaller), new Lease(), /* endsSessions= */ true))
                .hasMessageContaining("pg_read_all_stats");

        former.commit();
    }

    @Test
    void aWaitInATransactionWorksIfTheSessionsCannotBeListed() throws Exception {
        database.execute("CREATE DATABASE discreet");
        TestDatabase discreet = new TestDatabase(other.url().replace("other", "discreet"));
        discreet.execute("REVOKE SELECT ON pg_stat_activity FROM PUBLIC");
        Open former = begin(patient, connect(discreet), new Lease());
        Connection connection = connect(asUser(discreet, "blind"));
        connection.setAutoCommit(false);
        var successor = inBackground(() -> begin(patient, connection, new Lease()));
        awaitWaiter();

        former.connection().commit();

        successor.get();
        execute(connection, "SELECT 1");
    }

    @Test
    void aRestartBehindPgBouncerIsNoRefusal(@TempDir Path ofServer, @TempDir Path ofBouncer) throws Exception {
        try (DatabaseServer server = DatabaseServer.startPostgres(ofServer);
                DatabaseServer bouncer = DatabaseServer.startPgBouncer(ofBouncer, server.url())) {
            TestDatabase pooled = new TestDatabase(bouncer.url());
            pooled.execute(
                    "CREATE TABLE scratch (n INT)",
                    "ALTER DATABASE postgres SET default_transaction_isolation = 'repeatable read'");
            List<Connection> survivors = List.of(connect(pooled), connect(pooled), connect(pooled), connect(pooled));
            Lease leader = new Lease();
            Lease job = new Lease(path + "/job");
            for (Connection survivor : survivors) {
                begin(patient, survivor, leader, job).commit();
            }

            server.restart();
            await().atMost(LONG)
                    .ignoreExceptions()
                    .until(() -> !pooled.rows("SELECT 1").isEmpty());

            begin(patient, survivors.get(0), new Lease(path + "/call")).commit();
            begin(patient, survivors.get(1), leader).commit();

            // A transaction that has begun with a setting cannot begin again, so its snapshot is older than its pass.
            Connection late = survivors.get(2);
            late.setAutoCommit(false);
            execute(late, "SET LOCAL work_mem = '5MB'");
            Progress begun = new Progress(false, OptionalLong.of(System.nanoTime()));
            assertThatThrownBy(() -> patient.share(late, List.of(job), begun))
                    .isInstanceOf(SQLTransientException.class);
            late.rollback();
            begin(patient, late, job).commit();
            closeConnections();
        }
    }

    /** PgBouncer causes this error if it does not track prepared statements. */
    @Test
    void aClashOfPreparedStatementsIsNoRefusal() throws SQLException {
        SQLException clash = new SQLException("prepared statement already exists", "42P05");
        Connection connection = failing(connect(), "pg_try_advisory", clash);
        assertThatThrownBy(() -> patient.check(connection, () -> true)).isSameAs(clash);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            load_balance_mode = on                             |
            write_function_list = 'nextval,pg_.*advisory.*'    |
            write_function_list = 'nextval, pg_.*advisory.*'   | write_function_list
            read_only_function_list = 'inet_server_port'       |
            disable_load_balance_on_write = always             |
            write_function_list = 'nextval,pg_advisory.*'      | write_function_list
            read_only_function_list = 'pg_.*'                  | read_only_function_list
            disable_load_balance_on_write = off                | disable_load_balance_on_write
            disable_load_balance_on_write = dml_adaptive       | disable_load_balance_on_write
            """)
    void behindPgpoolATransactionIsOnThePrimaryOrRefused(
            String setting, String remedy, @TempDir Path ofStandby, @TempDir Path dir) throws Exception {
        try (DatabaseServer standby = DatabaseServer.startStandby(ofStandby, database.url());
                DatabaseServer pgpool =
                        DatabaseServer.startPgpool(dir, List.of(database.url(), standby.url()), setting);
                Connection connection = new TestDatabase(pgpool.url()).connect()) {
            AdvisoryFence fence = new AdvisoryFence(() -> LONG, Duration.ofSeconds(10), true);
            assertThat(DatabaseId.of(connection)).as("also for the outbox").isEqualTo(DatabaseId.of(connect()));
            if (remedy != null) {
                assertThatThrownBy(() -> fence.check(connection, () -> true))
                        .isInstanceOf(SQLFeatureNotSupportedException.class)
                        .hasMessageContaining(remedy);
                assertThatThrownBy(() -> begin(fence, connection, new Lease()))
                        .isInstanceOf(SQLFeatureNotSupportedException.class);
                return;
            }
            fence.check(connection, () -> true);

            Open open = begin(fence, connection, new Lease());

            assertThat(database.rows("SELECT pid FROM pg_locks WHERE locktype = 'advisory'"))
                    .hasSize(1);
            assertThat(Table.of("test").query(connection, "SELECT inet_server_port()", row -> row.getString(1)))
                    .as("the server of the application's reads")
                    .isEqualTo(database.rows("SELECT inet_server_port()"));
            open.commit();
        }
    }

    @ParameterizedTest
    @CsvSource({"on, true", "on, false", "off, true", "off, false"})
    void aSessionIsEndedOnlyIfPgpoolDoesNotFailOver(String failover, boolean autoCommit, @TempDir Path dir)
            throws Exception {
        try (DatabaseServer pgpool = DatabaseServer.startPgpool(
                        dir, List.of(database.url()), "failover_on_backend_shutdown = " + failover);
                Connection ofFormer = new TestDatabase(pgpool.url()).connect();
                Connection connection = new TestDatabase(pgpool.url()).connect()) {
            Open former = begin(patient, ofFormer, new Lease());
            connection.setAutoCommit(autoCommit);
            AdvisoryFence fence = new AdvisoryFence(() -> Duration.ZERO, SHORT, true);

            Throwable failure =
                    catchThrowable(() -> begin(fence, connection, new Lease()).commit());

            if (failover.equals("on")) {
                assertThat(failure)
                        .isInstanceOf(SQLTimeoutException.class)
                        .hasMessageContaining("failover_on_backend_shutdown");
                former.commit();
            } else {
                assertThat(failure).isNull();
                assertThatThrownBy(former::commit).isInstanceOf(SQLException.class);
            }
            begin(fence, connection, new Lease()).commit();
        }
    }

    @Test
    void aPgpoolThatBalancesNothingMayHaveAnySettings(@TempDir Path dir) throws Exception {
        String[] settings = {
            "load_balance_mode = off", "disable_load_balance_on_write = off", "write_function_list = 'f'"
        };
        try (DatabaseServer pgpool = DatabaseServer.startPgpool(dir, List.of(database.url()), settings);
                Connection connection = new TestDatabase(pgpool.url()).connect()) {
            begin(new AdvisoryFence(() -> LONG, LONG, true), connection, new Lease())
                    .commit();
        }
    }
}
