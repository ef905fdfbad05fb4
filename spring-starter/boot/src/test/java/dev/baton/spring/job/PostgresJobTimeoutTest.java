package dev.baton.spring.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.baton.recipes.scheduler.JobContext;
import dev.baton.recipes.scheduler.JobControl;
import dev.baton.recipes.scheduler.JobOutcome;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.fence.BatonFenceAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.UUID;
import javax.sql.DataSource;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/**
 * Lets a job time out while it waits for a COMMIT on a virtual thread. The interrupt closes the socket, but the database
 * goes on with the commit, so the retry must wait for its outcome.
 */
@BatonTest
@Tag("extended")
@Timeout(180)
class PostgresJobTimeoutTest {
    private static final ConditionFactory SOON =
            await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(10));

    @EnableTransactionManagement(proxyTargetClass = true)
    static class Application {
        @Bean
        JdbcTransactionManager transactions(DataSource source) {
            return new JdbcTransactionManager(source);
        }

        @Bean
        Billing billing(DataSource source) {
            return new Billing(new JdbcTemplate(source));
        }
    }

    static class Billing {
        private final JdbcTemplate sql;

        Billing(JdbcTemplate sql) {
            this.sql = sql;
        }

        /** Is idempotent only if its transactions do not overlap. */
        @ClusterScheduled(name = "bill", fixedDelayString = "3650d", timeout = "5s", maxAttempts = "2", backoff = "1ms")
        @Transactional
        public void bill(JobContext run) {
            sql.update("insert into bills select ? where not exists (select from bills)", run.attempt());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theAttemptFailsAndTheWorkCommitsOnce(
            boolean firstCommitSucceeds, @ConnectString String servers, @TempDir Path dir) throws Exception {
        try (DatabaseServer postgres = DatabaseServer.startPostgres(dir);
                HikariDataSource pool = new HikariDataSource();
                Connection gate = new DriverManagerDataSource(postgres.url()).getConnection()) {
            pool.setJdbcUrl(postgres.url());
            pool.setMaximumPoolSize(1); // so the retry would notice if the connection were lost or broken
            JdbcTemplate database = new JdbcTemplate(new DriverManagerDataSource(postgres.url()));
            database.execute("""
                    create table gate (id int primary key);
                    insert into gate values (1);
                    create table bills (attempt int, gate int default 1 references gate initially deferred)
                    """);
            // A commit checks the foreign key, and so waits for this row.
            gate.setAutoCommit(false);
            gate.createStatement().execute("select from gate for update");

            application(servers, pool).run(context -> {
                JobControl job = context.getBean(BatonJobRegistry.class).get("bill");
                job.runNow();
                String committing = "from pg_stat_activity where query = 'COMMIT' and wait_event_type = 'Lock'";
                SOON.until(() -> exists(database, committing));
                SOON.until(() -> exists(database, "from pg_locks where locktype = 'advisory' and not granted"));

                if (!firstCommitSucceeds) {
                    database.execute("select pg_terminate_backend(pid, 60000) " + committing);
                }
                gate.rollback();

                SOON.until(() -> job.status().running().isEmpty());
                assertThat(job.status().history())
                        .extracting(JobRun::outcome)
                        .containsExactly(JobOutcome.DONE, JobOutcome.FAILED);
                assertThat(job.status().history().getLast().message()).isEqualTo("the run timed out after 5s");
            });

            assertThat(database.queryForList("select attempt from bills", Integer.class))
                    .containsExactly(firstCommitSucceeds ? 1 : 2);
            assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isZero();
            SOON.until(() -> !exists(database, "from pg_locks where locktype = 'advisory'"));
        }
    }

    private static ApplicationContextRunner application(String servers, DataSource pool) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        BatonAutoConfiguration.class,
                        BatonJobAutoConfiguration.class,
                        BatonLockAutoConfiguration.class,
                        BatonFenceAutoConfiguration.class))
                .withPropertyValues(
                        "baton.connect-string=" + servers,
                        "baton.scope=" + UUID.randomUUID(),
                        "baton.fence.end-sessions=false", // or a slow run would decide the outcome of the first commit
                        "spring.threads.virtual.enabled=true")
                .withBean(DataSource.class, () -> new DelegatingDataSource(pool))
                .withUserConfiguration(Application.class);
    }

    private static boolean exists(JdbcTemplate database, String rows) {
        return !database.queryForList("select 1 " + rows).isEmpty();
    }
}
