package dev.baton.spring.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.spring.annotation.QueueListener;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.fence.BatonFenceAutoConfiguration;
import dev.baton.testing.EmbeddedBaton;
import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/**
 * Shuts an application down while its listener waits for a COMMIT on a virtual thread. The interrupt closes the socket,
 * but the database goes on with the commit, so the listener cannot know its outcome.
 */
@Tag("extended")
@Timeout(180)
class PostgresListenerShutdownTest {
    private static final String QUEUE = "orders";

    /** The sessions that wait at the test's gate. Its key has two parts, and those of the fence have one. */
    private static final String AT_GATE = "pg_locks where locktype = 'advisory' and objsubid = 2 and not granted";

    private static final String AT_FENCE = "pg_locks where locktype = 'advisory' and objsubid = 1 and not granted";

    private final List<Delivery> deliveries = new CopyOnWriteArrayList<>();

    @AutoClose
    private final EmbeddedBaton server = EmbeddedBaton.start();

    /** Both applications use its only connection, so the second would notice if that were lost or broken. */
    private final HikariDataSource pool = new HikariDataSource();

    private JdbcTemplate database;

    record Delivery(int attempt, Thread thread) {}

    record Script(List<Delivery> deliveries, boolean acks) {}

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    static class WithTransactions {
        @Bean
        JdbcTransactionManager transactions(DataSource source) {
            return new JdbcTransactionManager(source);
        }

        @Bean
        JdbcTemplate sql(DataSource source) {
            return new JdbcTemplate(source);
        }
    }

    static class Shipping {
        private final JdbcTemplate sql;
        private final List<Delivery> deliveries;
        private final boolean acks;

        Shipping(JdbcTemplate sql, Script script) {
            this.sql = sql;
            this.deliveries = script.deliveries();
            this.acks = script.acks();
        }

        /** Is idempotent only if its transactions do not overlap. */
        @QueueListener(value = QUEUE, maxAttempts = "1")
        @Transactional
        public void ship(WorkItem<String> item) {
            deliveries.add(new Delivery(item.attempt(), Thread.currentThread()));
            sql.update("insert into shipped select ? where not exists (select from shipped)", deliveries.size());
            if (acks) {
                item.ack();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"false, true", "false, false", "true, true", "true, false"})
    void theItemIsRedeliveredAndItsWorkCommitsOnce(boolean acks, boolean oldCommitSucceeds, @TempDir Path dir)
            throws Exception {
        try (DatabaseServer postgres = DatabaseServer.startPostgres(dir);
                HikariDataSource _ = pool; // the server's shutdown waits for all connections
                Connection gateConnection = new DriverManagerDataSource(postgres.url()).getConnection()) {
            createTable(postgres.url());
            JdbcTemplate gate = new JdbcTemplate(new SingleConnectionDataSource(gateConnection, true));
            gate.execute("select pg_advisory_lock(1, 1)");

            application(acks)
                    .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=1ms")
                    .run(context -> {
                        context.getBean(QueueTemplate.class).put(QUEUE, "tea");
                        until(() -> count(AT_GATE) == 1);
                    });

            Thread handler = deliveries.getFirst().thread();
            assertThat(handler.isVirtual()).isTrue();
            assertThat(handler.join(Duration.ofSeconds(60))).isTrue();
            assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isZero();
            assertThat(count(AT_GATE)).as("commits that outlast the shutdown").isOne();

            application(acks).run(context -> {
                WorkQueue<byte[]> queue = context.getBean(QueueTemplate.class).queue(QUEUE);
                until(() -> count(AT_FENCE) == 1);
                assertThat(queue.size()).isOne();

                if (!oldCommitSucceeds) {
                    database.execute("select pg_terminate_backend(pid, 60000) from " + AT_GATE);
                }
                gate.execute("select pg_advisory_unlock(1, 1)");

                until(() -> queue.size() == 0);
                assertThat(queue.deadLetters()).isEmpty();
            });

            assertThat(deliveries).extracting(Delivery::attempt).containsExactly(1, 1);
            assertThat(database.queryForList("select delivery from shipped", Integer.class))
                    .containsExactly(oldCommitSucceeds ? 1 : 2);
            assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isZero();
            until(() -> count("pg_locks where locktype = 'advisory'") == 0);
        }
    }

    /** Creates a table whose inserts wait at the gate during their commit. */
    private void createTable(String url) {
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(1);
        database = new JdbcTemplate(new DriverManagerDataSource(url));
        database.execute("""
                create table shipped (delivery int);
                create function gate() returns trigger language plpgsql as $$ begin
                  perform pg_advisory_xact_lock_shared(1, 1);
                  return null;
                end $$;
                create constraint trigger gate after insert on shipped initially deferred for each row execute function gate()
                """);
    }

    private ApplicationContextRunner application(boolean acks) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        BatonAutoConfiguration.class,
                        BatonQueueAutoConfiguration.class,
                        BatonFenceAutoConfiguration.class))
                .withPropertyValues(
                        "baton.connect-string=" + server.connectString(),
                        "baton.fence.end-sessions=false", // or a slow run would decide the outcome of the old commit
                        "spring.threads.virtual.enabled=true")
                .withUserConfiguration(WithTransactions.class)
                .withBean(DataSource.class, () -> new DelegatingDataSource(pool))
                .withBean(Script.class, () -> new Script(deliveries, acks))
                .withBean(Shipping.class);
    }

    private int count(String rows) {
        return database.queryForObject("select count(*) from " + rows, int.class);
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(10))
                .until(condition);
    }
}
