package dev.baton.spring.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.fence.Applications.Locked;
import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

class PostgresDefaultFenceTest extends DefaultFenceSuite {
    @Override
    String startDatabase(Path dir) throws Exception {
        return closeAtEnd(DatabaseServer.startPostgres(dir)).url();
    }

    @Override
    boolean hasWaiter() {
        return count("select count(*) from pg_locks where not granted") > 0;
    }

    @Override
    int locksHeld() {
        return count("select count(*) from pg_locks where locktype = 'advisory'");
    }

    /** Returns how many statements and commits some work sends, once its connection and database are known. */
    private static int roundTrips(Runnable work) {
        AtomicInteger points = new AtomicInteger();
        PausableDataSource.AT_EACH_POINT.set(points::incrementAndGet);
        try {
            work.run();
            points.set(0);
            work.run();
        } finally {
            PausableDataSource.AT_EACH_POINT.remove();
        }
        return points.get() / 2;
    }

    @ParameterizedTest
    @CsvSource({"2, false, 1", "2, true, 1", "4, false, 2", "4, true, 2"})
    void aLockCostsOneRoundTripAndTwoAboveReadCommitted(int isolation, boolean ofPool, int extra) {
        HikariDataSource single = newPool(1);
        single.setTransactionIsolation(ofPool ? String.valueOf(isolation) : null);
        application(new PausableDataSource(closeAtEnd(single)), Locked.class).run(context -> {
            JdbcTransactionManager manager = context.getBean(JdbcTransactionManager.class);
            TransactionTemplate transactions = new TransactionTemplate(manager);
            transactions.setIsolationLevel(ofPool ? TransactionDefinition.ISOLATION_DEFAULT : isolation);
            JdbcTemplate sql = new JdbcTemplate(manager.getDataSource());
            Supplier<Boolean> sale = () -> transactions.execute(status -> {
                sql.execute("select quantity from stock");
                return sql.update("update stock set quantity = 1") > 0;
            });
            assertThat(roundTrips(() -> context.getBean(Locked.class).call(sale)))
                    .isEqualTo(roundTrips(sale::get) + extra);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSnapshotIsTakenAfterLockTable(boolean oneText) throws SQLException {
        TransactionTemplate transactions = first.transactions("jdbc");
        transactions.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
        String lock = "lock table stock in exclusive mode";
        String update = "update stock set quantity = quantity - 1";
        CompletableFuture<Void> sale;
        try (Connection other = pool.getConnection()) {
            other.setAutoCommit(false);
            other.createStatement().execute(update);
            sale = CompletableFuture.runAsync(
                    () -> first.stock()
                            .locked(() -> transactions.executeWithoutResult(
                                    status -> (oneText ? List.of(lock + "; " + update) : List.of(lock, update))
                                            .forEach(database::execute))),
                    task -> new Thread(task).start());
            until(this::hasWaiter);
            other.commit();
        }
        sale.join();
        assertThat(quantity()).isEqualTo(INITIAL_STOCK - 2);
    }

    /** A deferred trigger records whether each write holds the lock as it commits. */
    @Test
    void aTextWithSeveralStatementsIsFenced() {
        database.execute("""
                create table seen (locks int);
                create table late (note text);
                create function look() returns trigger language plpgsql as $$ begin
                  insert into seen select count(*) from pg_locks where locktype = 'advisory' and pid = pg_backend_pid();
                  return null;
                end $$;
                create constraint trigger look after insert on late initially deferred for each row execute function look()
                """);
        String insert = "insert into late values ('a; do it')";
        List<String> texts = List.of(
                insert,
                "set local work_mem = '5MB'; " + insert + "; commit",
                "select 1; " + insert + "; commit; begin",
                "lock table late; " + insert,
                "begin; " + insert + "; end");
        first.stock().locked(() -> {
            first.transactions("jdbc").executeWithoutResult(status -> texts.forEach(database::execute));
            texts.forEach(first.sql()::execute);
            first.sql().execute((Statement statement) -> {
                statement.execute("begin; " + insert);
                statement.execute("rollback");
                statement.execute("begin; " + insert);
                return statement.execute("commit");
            });
        });
        assertThat(database.queryForList("select locks from seen", Integer.class))
                .hasSize(2 * texts.size() + 1)
                .containsOnly(1);
    }

    @Test
    void aProcedureMayCommitAndRunsOnlyUnderAHeldLock() {
        String block = "do $$ begin update stock set quantity = quantity - 1; commit; end $$";
        first.stock().locked(() -> {
            first.sql().execute(block);
            first.sql().execute("create index concurrently on stock (quantity)");
            ((LockHandle) CurrentLease.get()).release();
            assertThatThrownBy(() -> first.sql().execute(block)).isInstanceOf(LockLostException.class);
        });
        assertThat(quantity()).isEqualTo(INITIAL_STOCK - 1);
    }

    @Test
    void aLockMayBeTakenInATransactionThatSqlHasBegun() {
        first.sql().execute((Statement statement) -> {
            statement.execute("begin");
            statement.execute("set local work_mem = '5MB'");
            JdbcTemplate sql = new JdbcTemplate(new SingleConnectionDataSource(statement.getConnection(), true));
            first.stock().locked(() -> sql.update("update stock set quantity = 1"));
            assertThat(database.queryForList("select mode from pg_locks where locktype = 'advisory'", String.class))
                    .containsExactly("ShareLock");
            assertThat(sql.queryForObject("show work_mem", String.class)).isEqualTo("5MB");
            return statement.execute("rollback");
        });
        assertThat(quantity()).isEqualTo(INITIAL_STOCK);
    }

    @Test
    void aFailedTransactionCanStillReturnToItsSavepoint() {
        first.stock()
                .locked(() -> first.transactions("jdbc").executeWithoutResult(status -> {
                    database.execute("savepoint mine");
                    assertThatThrownBy(() -> database.execute("select 1 / 0")).hasMessageContaining("division by zero");
                    database.execute("rollback to savepoint mine");
                    sellOne();
                    assertThat(inAnotherThread(this::locksHeld)).isOne();
                }));
    }

    @Test
    void aConnectionHasTheInterfacesOfItsDriver() {
        withJpa(() -> new DriverManagerDataSource(url), Map.of(), Locked.class).run(context -> {
            try (Connection connection = context.getBean(DataSource.class).getConnection();
                    Statement statement = connection.createStatement()) {
                assertThat(((PGConnection) connection).getBackendPID()).isPositive();
                assertThat(statement).isInstanceOf(PGStatement.class);
                assertThat(statement.getConnection()).isSameAs(connection);
            }
        });
    }

    @Test
    void aTextThatLocksATableAndWritesCanCommitAfterTheCall() throws SQLException {
        try (Connection connection = first.source().getConnection()) {
            connection.setAutoCommit(false);
            JdbcTemplate sql = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
            first.stock().locked(() -> sql.execute("lock table stock; update stock set quantity = 1"));
            connection.commit();
        }
        assertThat(quantity()).isOne();
    }
}
