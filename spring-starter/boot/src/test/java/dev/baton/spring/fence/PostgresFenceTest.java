package dev.baton.spring.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.client.DataCodec;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.scheduler.JobContext;
import dev.baton.recipes.scheduler.JobControl;
import dev.baton.recipes.scheduler.JobOutcome;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.QueueListener;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.job.BatonJobRegistry;
import dev.baton.spring.queue.BatonQueueAutoConfiguration;
import dev.baton.spring.recipes.RecipeLifecycle;
import dev.baton.testing.harness.DatabaseServer;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.annotation.Transactional;

class PostgresFenceTest extends ServerFenceSuite {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Override
    String startDatabase(Path dir) throws Exception {
        return closeAtEnd(DatabaseServer.startPostgres(dir)).url();
    }

    @Override
    boolean hasWaiter() {
        return count("select count(*) from pg_locks where not granted") > 0;
    }

    @Override
    String idleTimeout() {
        return "set idle_in_transaction_session_timeout = '1s'";
    }

    @Test
    void aKnownLockCostsTwoExtraRoundTrips() {
        Supplier<FencedLease> holders = holdersOf(Recipe.LOCK);
        assertThat(extraRoundTrips(holders.get())).as("a new lock").isEqualTo(5);
        FencedLease successor = holders.get();
        assertThat(extraRoundTrips(successor)).as("a known lock").isEqualTo(2);
        assertThat(extraRoundTrips(successor)).as("a second transaction").isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTakeoverThatHasToWaitSucceedsInASerializablePool(boolean autoCommit) throws Exception {
        Supplier<FencedLease> holders = holdersOf(Recipe.LOCK);
        FencedLease former = holders.get();
        try (Connection connection = database.getDataSource().getConnection()) {
            connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            connection.setAutoCommit(autoCommit);
            FutureTask<Void> takeover = new FutureTask<>(() -> {
                JdbcFence.DEFAULT.takeOver(new SingleConnectionDataSource(connection, true), holders.get());
                return null;
            });
            under(former, first.transactions("jdbc"), status -> {
                new Thread(takeover).start();
                await().atMost(LIMIT).until(this::hasWaiter);
                return null;
            });
            takeover.get();
        }
        assertThatThrownBy(() -> under(former, first.transactions("jdbc"), status -> null))
                .hasMessageContaining("has the newer token");
    }

    /** Counts the statements and commits of an empty transaction, apart from its own commit. */
    private int extraRoundTrips(FencedLease lease) {
        AtomicInteger points = new AtomicInteger();
        PausableDataSource.AT_EACH_POINT.set(points::incrementAndGet);
        try {
            under(lease, first.transactions("jdbc"), status -> null);
        } finally {
            PausableDataSource.AT_EACH_POINT.remove();
        }
        return points.get() / 2 - 1;
    }

    /** With JPA, the statement that waits is part of the flush, after the method has returned. */
    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "jpa"})
    void aJobThatTimesOutDuringAStatementRollsBack(String name) throws Exception {
        try (ConfigurableApplicationContext context =
                start(kind(), List.of(Sales.class)).context()) {
            JobControl job = context.getBean(BatonJobRegistry.class).get(name);
            try (Connection blocker = lockTheRow()) {
                job.runNow();
                await().atMost(LIMIT).until(this::hasWaiter);
                await().atMost(LIMIT)
                        .until(((JobContext) context.getBean(Sales.class).lease())::isCancelled);
                blocker.rollback();
            }

            await().atMost(LIMIT).until(() -> job.status().lastSuccess().isPresent());
            assertThat(job.history()).extracting(JobRun::outcome).containsExactly(JobOutcome.DONE, JobOutcome.FAILED);
            assertThat(quantity()).isEqualTo(9);
        }
    }

    @Test
    void aListenerThatAShutdownInterruptsDuringAStatementRollsBack() throws Exception {
        try (ConfigurableApplicationContext context = start(
                                kind(), List.of(Sales.class), "spring.lifecycle.timeout-per-shutdown-phase=1s")
                        .context();
                Connection blocker = lockTheRow();
                WorkQueue<String> queue = WorkQueue.on(first.client(), "/queues/sales", DataCodec.utf8())) {
            queue.put("tea");
            await().atMost(LIMIT).until(this::hasWaiter);

            context.getBeansOfType(RecipeLifecycle.class).values().forEach(RecipeLifecycle::stop);
            await().atMost(LIMIT)
                    .until(() -> !context.getBean(Sales.class).lease().isHeld());
            blocker.rollback();

            queue.take(LIMIT).ack();
            assertThat(quantity()).isEqualTo(10);
        }
    }

    private Connection lockTheRow() throws SQLException {
        Connection connection = database.getDataSource().getConnection();
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.execute("select * from stock for update");
        }
        return connection;
    }

    @ImportAutoConfiguration({BatonJobAutoConfiguration.class, BatonQueueAutoConfiguration.class})
    static class Sales {
        private final JdbcTemplate database;
        private final EntityManager entities;
        private volatile FencedLease lease;

        Sales(DataSource source, EntityManagerFactory factory) {
            database = new JdbcTemplate(source);
            entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        }

        public FencedLease lease() {
            return lease;
        }

        @ClusterScheduled(name = "jdbc", cron = "0 3 29 2 *", maxAttempts = "2", timeout = "5s")
        @Transactional("jdbc")
        public void sellWithJdbc() {
            lease = CurrentLease.get();
            database.update("update stock set quantity = quantity - 1");
        }

        @ClusterScheduled(name = "jpa", cron = "0 3 29 2 *", maxAttempts = "2", timeout = "5s")
        @Transactional("jpa")
        public void sellWithJpa() {
            lease = CurrentLease.get();
            entities.find(Shop.Item.class, "tea").quantity--;
        }

        @QueueListener("sales")
        @Transactional("jdbc")
        public void sell(String item) {
            lease = CurrentLease.get();
            database.update("update stock set quantity = quantity - 1 where name = ?", item);
        }
    }
}
