package dev.baton.spring.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.zaxxer.hikari.HikariDataSource;
import dev.baton.bindings.jdbc.JdbcOutbox;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.fence.BatonFenceAutoConfiguration;
import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

@Tag("extended")
class PostgresOutboxTest extends TaskLoadSuite {
    @Override
    String startDatabase(Path dir) throws Exception {
        return closeAtEnd(DatabaseServer.startPostgres(dir)).url();
    }

    @Override
    DataSource otherDatabase() throws SQLException {
        String name = "tenant" + UUID.randomUUID().toString().replace("-", "");
        database.execute("create database " + name);
        DataSource other = new DriverManagerDataSource(url.replaceFirst("(//[^/]+/)\\w+", "$1" + name));
        JdbcOutbox.on(client, other).createTables();
        return other;
    }

    @Test
    void theTableNeedNotBeInTheCurrentSchemaAndItsSchemaMayNeedQuotes() throws SQLException {
        database.execute("create schema first; create schema \"Shop-\"\"1\"");
        HikariDataSource shop = pool(1);
        shop.setSchema("Shop-\"1");
        JdbcOutbox.on(client, shop).createTables();
        HikariDataSource pool = pool(2);
        pool.setConnectionInitSql("set search_path = first, \"Shop-\"\"1\"");

        application(client, pool)
                .withPropertyValues("baton.outbox.initialize-schema=always")
                .run(context -> {
                    transactions(context).executeWithoutResult(transaction -> {
                        new JdbcTemplate(pool).execute("set local search_path = public");
                        queues(context).putAfterCommit(queue, "x");
                    });
                    awaitItems(queue, 1);
                });
        assertThat(database.queryForList("select tablename from pg_tables where schemaname = 'first'"))
                .isEmpty();
    }

    @Test
    void aMissingGrantOnTheTableOfTheTasksIsNamed() {
        database.execute("create role web login; grant all on baton_outbox to web");
        application(client, new DriverManagerDataSource(url.replace("user=test", "user=web")))
                .withPropertyValues("baton.outbox.initialize-schema=always")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("cannot use the table baton_outbox_tasks")
                        .isInstanceOfSatisfying(
                                BatonConfigurationException.class,
                                failure -> assertThat(failure.action()).startsWith("Grant")));
    }

    @Test
    void aMissingGrantToUpdateIsNamed() {
        database.execute("create role reader login;"
                + " grant select, insert, delete on baton_outbox, baton_outbox_tasks to reader");
        application(client, new DriverManagerDataSource(url.replace("user=test", "user=reader")))
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOfSatisfying(
                                BatonConfigurationException.class,
                                failure -> assertThat(failure.action()).startsWith("Grant")));
    }

    /** A pooler such as PgBouncer would hand the session's level to its other clients. */
    @Test
    void theRelayLowersTheIsolationOfItsTransactionButNotOfTheSession() throws Exception {
        Connection connection = closeAfterTest(source.getConnection());
        connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
        DataSource single = new SingleConnectionDataSource(connection, true);
        CompletableFuture<String> levels = new CompletableFuture<>();
        JdbcOutbox outbox = JdbcOutbox.on(client, single).withQueueOptions(path -> {
            levels.complete(new JdbcTemplate(single)
                    .queryForObject(
                            "select current_setting('transaction_isolation') || ', '"
                                    + " || current_setting('default_transaction_isolation')",
                            String.class));
            return WorkQueueOptions.DEFAULT;
        });
        commit(outbox, queue, List.of("x"));
        closeAfterTest(outbox.startRelay());

        assertThat(levels.get()).isEqualTo("read committed, serializable");
    }

    @Test
    void theStartupChecksKeepTheSchemaOfAPoolWithoutAutoCommit() {
        database.execute("create schema shop; create table shop.invoices (id int)");
        for (String tables : List.of("missing", "present")) {
            HikariDataSource pool = pool(1);
            pool.setSchema("shop");
            pool.setAutoCommit(false);
            application(client, pool)
                    .withConfiguration(AutoConfigurations.of(BatonFenceAutoConfiguration.class))
                    .withPropertyValues(
                            "baton.fence.enabled=true",
                            "baton.fence.initialize-schema=always",
                            "baton.outbox.initialize-schema=always")
                    .run(context -> assertThatCode(() -> transactions(context)
                                    .executeWithoutResult(transaction -> new JdbcTemplate(pool)
                                            .execute("select * from invoices, shop.baton_fence, shop.baton_outbox")))
                            .as(tables)
                            .doesNotThrowAnyException());
        }
    }
}
