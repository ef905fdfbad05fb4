package dev.baton.bindings.jdbc.internal.databases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.wall.WallFilter;
import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.bindings.jdbc.JdbcOutbox;
import dev.baton.bindings.jdbc.OutboxRelay;
import dev.baton.bindings.jdbc.OutboxStatus;
import dev.baton.bindings.jdbc.TestDatabase;
import dev.baton.client.DataCodec;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.testing.FaultProxy;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Adds the cases that need a database server. */
abstract class ServerDialectSuite extends DialectSuite {
    int port() {
        return URI.create(database.url().substring("jdbc:".length())).getPort();
    }

    void awaitItems(int count) {
        WorkQueue<byte[]> queue = WorkQueue.on(client, path, DataCodec.bytes());
        await().atMost(Duration.ofSeconds(20)).until(() -> queue.size() == count);
    }

    /** A cancel request that reaches another pooler has the same effect as a network that drops it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFenceGivesUpIfItsQueryTimeoutHasNoEffect(boolean takeOver) throws Exception {
        FaultProxy network = FaultProxy.to("127.0.0.1:" + port());
        String url = database.url().replace(":" + port(), ":" + network.port());
        Connection connection = closeAfterTest(new TestDatabase(url).connect());
        closeAfterTest(network);
        connection.setAutoCommit(takeOver);
        DataSource pool = proxy(DataSource.class, (proxy, method, arguments) -> connection);
        JdbcFence fence = FENCE.withTimeout(Duration.ofSeconds(1));
        LockHandle lock = lock();
        network.blackHole();

        CompletableFuture<SQLException> failure = new CompletableFuture<>();
        new Thread(() -> {
                    try {
                        if (takeOver) {
                            fence.takeOver(pool, lock);
                        } else {
                            fence.raise(connection, lock);
                        }
                    } catch (SQLException e) {
                        failure.complete(e);
                    }
                })
                .start();

        assertThat(failure).succeedsWithin(PATIENCE).matches(SqlErrors::isTimeout);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 30_000, 600_000})
    void theApplicationKeepsItsNetworkTimeout(int millis) throws Exception {
        Connection connection = begin(source);
        connection.setNetworkTimeout(Runnable::run, millis);
        LockHandle lock = lock();
        FENCE.raise(connection, lock);
        FENCE.checkBeforeCommit(connection, lock);
        assertThat(connection.getNetworkTimeout()).isEqualTo(millis);
    }

    @Test
    void aLoginThatTimesOutIsNotATimeoutOfTheFence() throws Exception {
        FaultProxy network = closeAfterTest(FaultProxy.to("127.0.0.1:" + port()));
        network.blackHole();
        String limits =
                database.dialect().equals("mysql") ? "&connectTimeout=200&socketTimeout=200" : "&socketTimeout=1";
        DataSource silent =
                new TestDatabase(database.url().replace(":" + port(), ":" + network.port()) + limits).source();
        LockHandle lock = lock();

        assertThatThrownBy(() -> FENCE.takeOver(silent, lock))
                .isInstanceOfSatisfying(
                        SQLException.class,
                        e -> assertThat(SqlErrors.isTimeout(e)).as("%s", e).isFalse());
    }

    private DruidDataSource druid(WallFilter wall) {
        DruidDataSource pool = closeAfterTest(new DruidDataSource());
        pool.setUrl(database.url());
        pool.setTestWhileIdle(false);
        pool.setProxyFilters(List.of(wall));
        return pool;
    }

    @Test
    void druidsWallAcceptsTheFence() throws Exception {
        DataSource pool = druid(new WallFilter());
        for (int holder = 0; holder < 3; holder++) { // finds no row, one row, and a nested row too
            try (LockHandle lock = lock();
                    Connection connection = pool.getConnection()) {
                FENCE.takeOver(pool, lock);
                FENCE.prepareNested(pool, lock, holder);
                connection.setAutoCommit(false);
                FENCE.raise(connection, lock, holder);
                FENCE.checkBeforeCommit(connection, lock, holder);
                connection.commit();
            }
        }
        database.execute("UPDATE baton_fence SET used_at = 0");
        FENCE.removeUnused(pool, Duration.ofHours(1));
        assertThat(database.rows("SELECT id FROM baton_fence")).isEmpty();
    }

    @Test
    void druidsWallAcceptsTheOutbox() throws Exception {
        WallFilter wall = new WallFilter();
        wall.setThrowException(false); // lists all violations, including those of the relay
        useEachStatementOfTheOutbox(druid(wall));

        assertThat(wall.getProvider().getBlackList()).isEmpty();
        assertThat(wall.getProvider().getViolationCount()).isZero();
    }

    @Test
    void aConnectionFromDruidIsAskedOnceForItsDatabase() throws Exception {
        DruidDataSource pool = druid(new WallFilter());
        pool.setMaxActive(1);
        statements.set(0);
        for (int i = 0; i < 2; i++) {
            try (Connection connection = pool.getConnection()) {
                assertThat(DatabaseId.of(wrapper(() -> connection)).server()).isNotEmpty();
            }
        }
        assertThat(statements).hasValue(1);
    }

    /** Sends items and tasks of both sizes through a full queue, beside a row that fails. */
    void useEachStatementOfTheOutbox(DataSource pool) throws Exception {
        JdbcOutbox outbox = JdbcOutbox.on(client, pool)
                .withPollInterval(Duration.ofMillis(20))
                .withQueueOptions(queue -> WorkQueueOptions.DEFAULT.withMaxItems(10));
        outbox.checkVersion(/* upgrade= */ true);
        try (Connection connection = source.getConnection()) {
            connection.setAutoCommit(false);
            for (int i = 0; i < 30; i++) {
                outbox.put(connection, path, new byte[i * 200]);
            }
            outbox.put(connection, path + "-large", new byte[1]);
            String enlarge = "UPDATE baton_outbox SET payload = ? WHERE queue_path = ?";
            Table.of("outbox").execute(connection, enlarge, new byte[1_100_000], path + "-large");
            connection.commit();
        }
        try (OutboxRelay relay = outbox.startRelay();
                Connection connection = pool.getConnection();
                WorkQueue<byte[]> queue = WorkQueue.on(client, path, DataCodec.bytes())) {
            outbox.cancel(connection, path, "key");
            for (int i = 0; i < 30; i++) {
                outbox.schedule(connection, path, "key" + i, new byte[i * 200], Instant.now());
            }
            awaitItems(10);
            for (int i = 0; i < 60; i++) {
                queue.take(PATIENCE).ack();
            }
            await().atMost(PATIENCE)
                    .until(() -> relay.lastKnownStatus().map(OutboxStatus::rows), Optional.of(1L)::equals);
        }
        database.execute("DELETE FROM baton_outbox");
    }
}
