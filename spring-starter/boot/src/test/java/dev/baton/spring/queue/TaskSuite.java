package dev.baton.spring.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.zaxxer.hikari.HikariDataSource;
import dev.baton.bindings.jdbc.JdbcOutbox;
import dev.baton.bindings.jdbc.OutboxRelay;
import dev.baton.bindings.jdbc.OutboxStatus;
import dev.baton.client.DataCodec;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.testing.TestClock;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.annotation.Configuration;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionTemplate;

/** Adds the tests of tasks and delayed items to those of the outbox, so that they share a database. */
abstract class TaskSuite extends OutboxSuite {
    static final Instant NEXT_MONTH = Instant.now().plus(Duration.ofDays(30));
    static final Instant PAST = Instant.EPOCH;

    @ParameterizedTest
    @CsvSource({"jdbc,true", "jpa,false"})
    void schedulingAndCancellingCommitOrRollBackWithTheCaller(String manager, boolean autoCommit) {
        HikariDataSource pool = pool(2);
        pool.setAutoCommit(autoCommit);
        application(client, manager.equals("jpa") ? jpa(pool) : new JdbcTransactionManager(pool))
                .run(context -> {
                    QueueTemplate queues = queues(context);
                    queues.schedule(queue, "kept", "kept", NEXT_MONTH);
                    queues.schedule(queue, "replaced", "old", NEXT_MONTH);
                    queues.schedule(queue, "cancelled", "cancelled", Instant.MAX);
                    transactions(context).executeWithoutResult(transaction -> {
                        queues.schedule(queue, "rolled back", "rolled back", PAST);
                        queues.schedule(queue, "replaced", "rolled back", PAST);
                        assertThat(queues.cancel(queue, "kept")).isTrue();
                        assertThat(queues.cancel(queue, "kept")).isFalse();
                        transaction.setRollbackOnly();
                    });
                    transactions(context).executeWithoutResult(transaction -> {
                        queues.schedule(queue, "replaced", "new", Instant.MIN);
                        assertThat(queues.cancel(queue, "missing")).isFalse();
                    });
                    assertThat(queues.cancel(queue, "cancelled")).isTrue();
                    assertThat(queues.cancel(queue, "cancelled")).isFalse();
                    awaitItems(queue, 1);
                });
        assertThat(drain(queue)).containsExactly("new");
        assertThat(waitingKeys()).containsExactly("kept");
    }

    @Test
    void keysAreComparedExactlyWithinAQueueAndANamespace() throws SQLException {
        List<String> keys = List.of(
                "a", "A", "a ", "\u00e4", "a\u0308", "?", "\ud800", "\ud801", "\ud83d\ude00", "\u4e00".repeat(500));
        JdbcOutbox others = JdbcOutbox.on(client.namespace("/other"), source);
        Connection connection = closeAfterTest(source.getConnection());
        for (String key : keys) {
            schedule(connection, key, "x", NEXT_MONTH);
        }
        others.schedule(connection, queue, "b", new byte[0], PAST);
        outbox.startRelay().close();

        assertThat(outbox.cancel(connection, queue + "-other", "a")).isFalse();
        assertThat(others.cancel(connection, queue, "a")).isFalse();
        for (String key : keys) {
            assertThat(outbox.cancel(connection, queue, key)).as(key).isTrue();
        }
        assertThat(others.cancel(connection, queue, "b")).as("not moved").isTrue();
    }

    @Test
    void anInvalidKeyLeavesTheTransactionUsable() {
        application(client, source).run(context -> {
            QueueTemplate queues = queues(context);
            transactions(context).executeWithoutResult(transaction -> {
                for (String key : List.of("", "k".repeat(501), "a\0")) {
                    assertThatIllegalArgumentException().isThrownBy(() -> queues.schedule(queue, key, "x", PAST));
                    assertThatIllegalArgumentException().isThrownBy(() -> queues.cancel(queue, key));
                }
                queues.schedule(queue, "valid", "x", NEXT_MONTH);
            });
        });
        assertThat(waitingKeys()).containsExactly("valid");
    }

    @Test
    void tasksNeedTheOutboxAndTheirTable() throws SQLException {
        application(client, source)
                .withPropertyValues("baton.outbox.enabled=false")
                .run(context -> {
                    assertThatIllegalStateException()
                            .isThrownBy(() -> queues(context).schedule(queue, "k", "x", PAST))
                            .withMessageContaining("baton.outbox.enabled=true");
                    assertThatIllegalStateException()
                            .isThrownBy(() -> queues(context).cancel(queue, "k"))
                            .withMessageContaining("baton.outbox.enabled=true");
                });

        outbox.withTable("half").createTables();
        database.execute("drop table half_tasks");
        var half = application(client, source).withPropertyValues("baton.outbox.table-name=half");
        half.withPropertyValues("baton.outbox.initialize-schema=never")
                .run(context ->
                        assertThat(context).getFailure().hasMessageContaining("cannot use the table half_tasks"));
        half.withPropertyValues("baton.outbox.initialize-schema=always").run(context -> {
            queues(context).schedule(queue, "k", "x", PAST);
            awaitItems(queue, 1);
        });
    }

    @Test
    void delayedItemsAreNoBacklogAndDoNotFillTheQueue() throws SQLException {
        Connection connection = closeAfterTest(source.getConnection());
        for (Duration delay : List.of(Duration.ofDays(30), Duration.ofDays(30), Duration.ofSeconds(Long.MAX_VALUE))) {
            outbox.put(connection, queue, new byte[0], delay, "");
        }
        commit(outbox, queue, List.of("now"));
        OutboxRelay relay = closeAfterTest(withLimit(outbox, 1).startRelay());

        awaitFast().until(relay::lastKnownStatus, Optional.of(new OutboxStatus(0, Optional.empty()))::equals);
        assertThat(drain(queue)).containsExactly("now");
        assertThat(waitingKeys()).hasSize(3);
    }

    @Test
    void theRelayWakesUpForEachDueTimeWithoutPolling() {
        application(client, source).run(context -> {
            Instant start = Instant.now();
            queues(context).schedule(queue, "last", "x", NEXT_MONTH);
            queues(context).schedule(queue, "second", "x", start.plusMillis(300));
            queues(context).putAfterCommit(queue, "x", Duration.ofMillis(150));
            awaitItems(queue, 2);
            assertThat(Instant.now()).isAfter(start.plusMillis(300));
        });
    }

    @Test
    void aTaskThatHasBeenMovedRunsAndIsAsOldAsItsMove() throws SQLException {
        WorkQueue.on(client, queue, DataCodec.utf8()).put("fills the queue");
        Connection connection = closeAfterTest(source.getConnection());
        schedule(connection, "k", "moved", PAST);
        database.update("update baton_outbox_tasks set due_at = 1");
        Instant start = Instant.ofEpochMilli(System.currentTimeMillis());
        try (OutboxRelay relay = withLimit(outbox, 1).startRelay()) {
            awaitFast()
                    .untilAsserted(() -> assertThat(relay.lastKnownStatus().flatMap(OutboxStatus::oldest))
                            .hasValueSatisfying(oldest -> assertThat(oldest).isAfterOrEqualTo(start)));
        }

        assertThat(outbox.cancel(connection, queue, "k")).isFalse();
        schedule(connection, "k", "again", PAST);
        database.update("update baton_outbox set retry_at = 1");
        outbox.startRelay().close();
        assertThat(drain(queue)).containsExactlyInAnyOrder("fills the queue", "moved", "again");
    }

    @Test
    void aTaskSurvivesACrashAtEachPointOfItsMove() throws SQLException {
        Connection connection = closeAfterTest(source.getConnection());
        CrashingDataSource crashing;
        int point = 0;
        do {
            schedule(connection, "k", "x", PAST);
            crashing = new CrashingDataSource(url);
            crashing.crashAt(++point, () -> {});
            JdbcOutbox.on(client, crashing).withPollInterval(NEVER).startRelay().close();
            try (OutboxRelay survivor = outbox.startRelay()) {
                awaitFast().until(() -> waitingKeys().isEmpty() && rows() == 0);
            }
            assertThat(drain(queue)).as("point %d", point).hasSizeBetween(1, 2);
        } while (crashing.hasCrashed());
        assertThat(point).isGreaterThan(20);
    }

    @Test
    void theSecondTransactionForAKeyWaitsAndWins() throws Exception {
        Connection first = begin(Connection.TRANSACTION_READ_COMMITTED);
        Connection second = begin(Connection.TRANSACTION_READ_COMMITTED);
        schedule(first, "k", "first", NEXT_MONTH);
        Future<Boolean> waiting = startWaiting(() -> {
            schedule(second, "k", "second", PAST);
            return true;
        });
        first.commit();
        waiting.get();
        second.commit();

        outbox.startRelay().close();
        assertThat(drain(queue)).containsExactly("second");
        assertThat(waitingKeys()).isEmpty();
    }

    @Test
    void aCancellationFindsTheTaskOfTheTransactionThatItHasWaitedFor() throws Exception {
        Connection other = closeAfterTest(source.getConnection());
        schedule(other, "k", "old", NEXT_MONTH);
        Connection first = begin(Connection.TRANSACTION_READ_COMMITTED);
        outbox.cancel(first, queue, "k");
        schedule(first, "k", "new", NEXT_MONTH);
        Future<Boolean> cancelled = startWaiting(() -> outbox.cancel(other, queue, "k"));
        first.commit();

        assertThat(cancelled.get()).isTrue();
        assertThat(waitingKeys()).isEmpty();
    }

    @Test
    void theWaitForAKeyEndsWithTheTimeoutOfTheTransaction() throws SQLException {
        assumeFalse(url.startsWith("jdbc:h2:"), "H2 applies only its lock timeout");
        schedule(begin(Connection.TRANSACTION_READ_COMMITTED), "k", "first", NEXT_MONTH);
        application(client, source).run(context -> {
            TransactionTemplate impatient = transactions(context);
            impatient.setTimeout(1);
            Instant start = Instant.now();
            assertThatThrownBy(() -> impatient.execute(status -> queues(context).cancel(queue, "k")))
                    .isInstanceOf(DataAccessException.class);
            assertThat(Instant.now()).isBefore(start.plusSeconds(30));
        });
    }

    @Test
    void anOpenTransactionHoldsUpNeitherOtherKeysNorTheRelay() throws SQLException {
        Connection other = closeAfterTest(source.getConnection());
        schedule(other, "locked", "locked", PAST);
        Connection open = begin(Connection.TRANSACTION_REPEATABLE_READ);
        assertThat(outbox.cancel(open, queue, "locked")).isTrue();
        for (int i = 0; i < 10; i++) { // the ids are hashes, so it takes several keys to hit the same gap
            assertThat(outbox.cancel(open, queue, "missing " + i)).isFalse();
        }
        schedule(open, "uncommitted", "uncommitted", PAST);

        for (int i = 0; i < 10; i++) {
            schedule(other, "key " + i, "free", PAST);
        }
        commit(outbox, queue, List.of("free"));
        closeAfterTest(outbox.startRelay());
        awaitItems(queue, 11);
        assertThat(drain(queue)).containsOnly("free");

        open.rollback();
        awaitItems(queue, 1);
        assertThat(drain(queue)).containsExactly("locked");
    }

    @Test
    void cancellingDoesNotWaitForARelayWhoseServerIsFrozen() throws Exception {
        CompletableFuture<Void> waiting = new CompletableFuture<>();
        Connection connection = closeAfterTest(source.getConnection());
        schedule(connection, "moved", "x", PAST);
        closeAfterTest(outbox.withQueueOptions(path -> {
                    server.pause();
                    waiting.complete(null);
                    return WorkQueueOptions.DEFAULT;
                })
                .startRelay());
        closeAfterTest(server::resume);
        waiting.join();

        assertThat(outbox.cancel(connection, queue, "moved")).isFalse();
        schedule(connection, "moved", "x", PAST);
        assertThat(outbox.cancel(connection, queue, "moved")).isTrue();
        assertThat(client.state().isConnected())
                .as("the relay is still waiting")
                .isTrue();
    }

    @Test
    void aBacklogOfNewItemsDoesNotHoldUpDueTasks() throws Exception {
        commit(outbox, queue + "-busy", Collections.nCopies(1_000, "item"));
        Connection connection = closeAfterTest(source.getConnection());
        for (int i = 0; i < 40; i++) { // more than can overtake the new rows at once
            schedule(connection, "key " + i, "x", PAST);
        }
        assertThat(busyItemsAheadOf(40)).isLessThan(600); // three batches
    }

    @Test
    void aBurstOfTasksDoesNotHoldUpATaskThatFallsDueAfterIt() throws Exception {
        Connection connection = begin(Connection.TRANSACTION_READ_COMMITTED);
        for (int i = 0; i < 650; i++) {
            outbox.schedule(connection, queue + "-busy", "key " + i, new byte[0], PAST);
        }
        schedule(connection, "k", "x", PAST);
        connection.commit();
        // The burst goes on after the task.
        database.update("update baton_outbox_tasks set due_at = case when task_key = 'k' then 2"
                + " when task_key like 'key 1_' or task_key like 'key 2_' or task_key like 'key 3_' then 3 else 1 end");

        assertThat(busyItemsAheadOf(1)).isLessThan(300);
    }

    /** Starts a relay, and returns how many items have reached the busy queue before some have reached the other. */
    private long busyItemsAheadOf(int items) {
        try (OutboxRelay relay = outbox.startRelay()) {
            awaitItems(queue, items);
        }
        long last = creationZxids(queue).max().orElseThrow();
        return creationZxids(queue + "-busy").filter(zxid -> zxid < last).count();
    }

    private LongStream creationZxids(String path) {
        return client.getChildren(path).names().stream()
                .mapToLong(
                        item -> client.exists(path + "/" + item).orElseThrow().czxid());
    }

    @Test
    void dueTasksOfAFullQueueHoldUpNeitherItemsNorTasksOfOthers() throws SQLException {
        Connection connection = begin(Connection.TRANSACTION_READ_COMMITTED);
        for (int i = 0; i < 450; i++) {
            outbox.schedule(connection, queue + "-full", "key " + i, new byte[0], PAST);
        }
        schedule(connection, "k", "task", PAST);
        connection.commit();
        database.update("update baton_outbox_tasks set due_at = case when task_key = 'k' then 2"
                + " when task_key like 'key 1%' then 3 else 1 end"); // in the middle of them

        OutboxRelay relay =
                closeAfterTest(withLimit(outbox.withPollInterval(NEVER), 2).startRelay());
        commit(outbox, queue, List.of("item"));
        relay.wakeUp();
        awaitItems(queue, 2);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement
    static class Transactional {}

    @Test
    void theExamplesOfTheTaskGuideWork() {
        database.execute(
                "create table purchases (id varchar(9) primary key, state varchar(9), deadline timestamp(3) null)");
        database.execute("create table customers (id varchar(9) primary key, cron varchar(20), zone varchar(20),"
                + " next_report timestamp(3) null)");
        for (String id : List.of("paid", "late", "moved")) {
            database.update("insert into purchases (id, state) values (?, 'UNPAID')", id);
        }
        database.update(
                "insert into customers values ('c', '@yearly', 'UTC', ?)", Timestamp.from(PAST.plusSeconds(999_999)));
        application(client, source)
                .withUserConfiguration(Transactional.class)
                .withBean(JdbcClient.class, () -> JdbcClient.create(source))
                .withBean(
                        "clock", TestClock.class, () -> new TestClock(Instant.parse("2030-01-01T00:00:00.999999900Z")))
                .withPropertyValues("baton.outbox.clock=clock")
                .withBean(DocumentedTasks.class)
                .run(context -> {
                    DocumentedTasks shop = context.getBean(DocumentedTasks.class);
                    shop.awaitPayment("paid", Duration.ofHours(1));
                    shop.awaitPayment("moved", Duration.ofHours(1));
                    shop.awaitPayment("late", Duration.ofMinutes(15));
                    assertThat(shop.pay("paid")).isTrue();
                    // These stand for tasks that had already been moved.
                    shop.closeIfUnpaid("paid");
                    shop.closeIfUnpaid("moved");
                    queues(context).schedule("reports", "c", "c", PAST);

                    context.getBean(TestClock.class).advance(Duration.ofMinutes(15));
                    queues(context).deliverDue(Duration.ofSeconds(60));
                    shop.report("c");
                    assertThat(shop.reports()).containsExactly("c");
                    assertThat(database.queryForList("select state from purchases order by id", String.class))
                            .containsExactly("CLOSED", "UNPAID", "PAID");
                    assertThat(waitingKeys()).containsExactlyInAnyOrder("order-moved", "c");
                });
    }

    void schedule(Connection connection, String key, String item, Instant time) throws SQLException {
        outbox.schedule(connection, queue, key, item.getBytes(UTF_8), time);
    }

    private static JdbcOutbox withLimit(JdbcOutbox outbox, int maxItems) {
        return outbox.withQueueOptions(path -> WorkQueueOptions.DEFAULT.withMaxItems(maxItems));
    }

    Connection begin(int isolation) throws SQLException {
        Connection connection = closeAfterTest(source.getConnection());
        connection.setTransactionIsolation(isolation);
        connection.setAutoCommit(false);
        closeAfterTest(connection::rollback);
        return connection;
    }

    static <T> Future<T> start(Callable<T> call) {
        FutureTask<T> task = new FutureTask<>(call);
        new Thread(task).start();
        return task;
    }

    /** Starts a call on its own thread, and checks that it does not return yet. */
    static <T> Future<T> startWaiting(Callable<T> call) {
        Future<T> task = start(call);
        assertThatThrownBy(() -> task.get(150, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        return task;
    }

    List<String> waitingKeys() {
        return database.queryForList("select task_key from baton_outbox_tasks", String.class);
    }
}
