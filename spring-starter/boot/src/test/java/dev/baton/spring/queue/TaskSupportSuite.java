package dev.baton.spring.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.entry;

import com.zaxxer.hikari.HikariDataSource;
import dev.baton.bindings.jdbc.JdbcOutbox;
import dev.baton.bindings.jdbc.OutboxRelay;
import dev.baton.bindings.jdbc.OutboxStatus;
import dev.baton.bindings.jdbc.TaskPage;
import dev.baton.bindings.jdbc.TaskQuery;
import dev.baton.bindings.jdbc.WaitingTask;
import dev.baton.client.DataCodec;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueConsumer;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.testing.TestClock;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Adds the tests of finding and running tasks, and of moving their clock, so that they share a database. */
abstract class TaskSupportSuite extends TaskSuite {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @ParameterizedTest
    @CsvSource({"jdbc,true", "jpa,false"})
    void findingRunningAndSchedulingIfAbsentFollowTheTransaction(String manager, boolean autoCommit) {
        HikariDataSource pool = pool(2);
        pool.setAutoCommit(autoCommit);
        application(client, manager.equals("jpa") ? jpa(pool) : new JdbcTransactionManager(pool))
                .run(context -> {
                    QueueTemplate queues = queues(context);
                    assertThat(queues.scheduleIfAbsent(queue, "k", "first", NEXT_MONTH))
                            .isTrue();
                    assertThat(queues.scheduleIfAbsent(queue, "k", "second", PAST))
                            .isFalse();
                    transactions(context).executeWithoutResult(transaction -> {
                        assertThat(queues.runNow(queue, "k")).isTrue();
                        assertThat(queues.runNow(queue, "k")).as("already due").isTrue();
                        assertThat(queues.scheduleIfAbsent(queue, "new", "x", PAST))
                                .isTrue();
                        assertThat(queues.findTask(queue, "new", String.class)).isPresent();
                        transaction.setRollbackOnly();
                    });
                    assertThat(queues.runNow(queue, "new")).isFalse();

                    TransactionTemplate readOnly = transactions(context);
                    readOnly.setReadOnly(true);
                    readOnly.executeWithoutResult(transaction -> {
                        assertThat(queues.findTask(queue, "k", String.class))
                                .contains(new WaitingTask<>("k", NEXT_MONTH, "first"));
                        assertThat(queues.countTasks())
                                .containsExactly(entry(queue.substring("/queues/".length()), 1L));
                        assertThatIllegalStateException().isThrownBy(() -> queues.runNow(queue, "k"));
                    });

                    transactions(context).executeWithoutResult(transaction -> queues.runNow(queue, "k"));
                    awaitItems(queue, 1);
                    assertThat(queues.findTask(queue, "k", String.class)).isEmpty();
                    assertThat(queues.queue(queue).poll().orElseThrow().key()).contains("k");
                });
        assertThat(waitingKeys()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void ofTwoTransactionsOnlyOneSchedulesAnAbsentKey(boolean firstCommits) throws Exception {
        Connection first = begin(Connection.TRANSACTION_READ_COMMITTED);
        Connection other = closeAfterTest(source.getConnection());
        assertThat(outbox.scheduleIfAbsent(first, queue, "k", "first".getBytes(UTF_8), NEXT_MONTH))
                .isTrue();
        Future<Boolean> second =
                startWaiting(() -> outbox.scheduleIfAbsent(other, queue, "k", "second".getBytes(UTF_8), NEXT_MONTH));
        if (firstCommits) {
            first.commit();
        } else {
            first.rollback();
        }

        assertThat(second.get()).isEqualTo(!firstCommits);
        assertThat(outbox.findTask(other, queue, "k").orElseThrow().payload())
                .asString(UTF_8)
                .isEqualTo(firstCommits ? "first" : "second");
    }

    /** Otherwise the task could run before it can see the change for which the caller has wanted it. */
    @Test
    void aTaskThatWasKeptWaitsForTheTransactionThatReliesOnIt() throws SQLException {
        schedule(closeAfterTest(source.getConnection()), "k", "reindex", PAST);
        Connection open = begin(Connection.TRANSACTION_READ_COMMITTED);
        assertThat(outbox.scheduleIfAbsent(open, queue, "k", new byte[0], PAST)).isFalse();

        outbox.startRelay().close();
        assertThat(drain(queue)).isEmpty();

        open.commit();
        outbox.startRelay().close();
        assertThat(drain(queue)).containsExactly("reindex");
    }

    @Test
    void aShownTaskIsRunOrCancelledOnlyIfItIsUnchanged() throws SQLException {
        Connection connection = closeAfterTest(source.getConnection());
        Instant due = NEXT_MONTH.plusNanos(7);
        outbox.schedule(connection, queue, "k", new byte[] {'a'}, due);
        WaitingTask<byte[]> shown = outbox.findTask(connection, queue, "k").orElseThrow();

        for (WaitingTask<byte[]> later : List.of(
                new WaitingTask<>("k", due, new byte[] {'A'}),
                new WaitingTask<>("k", due, new byte[] {'a', ' '}),
                new WaitingTask<>("k", due.plusNanos(1), new byte[] {'a'}),
                new WaitingTask<>("k", due.plusMillis(1), new byte[] {'a'}))) {
            outbox.schedule(connection, queue, "k", later.payload(), later.dueAt());
            assertThat(outbox.runIfUnchanged(connection, queue, shown)).isFalse();
            assertThat(outbox.cancelIfUnchanged(connection, queue, shown)).isFalse();
        }

        shown = outbox.findTask(connection, queue, "k").orElseThrow();
        assertThat(outbox.runIfUnchanged(connection, queue, shown)).isTrue();
        shown = outbox.findTask(connection, queue, "k").orElseThrow();
        assertThat(shown.dueAt()).isBeforeOrEqualTo(Instant.now());
        assertThat(outbox.runIfUnchanged(connection, queue, shown))
                .as("already due")
                .isTrue();
        assertThat(outbox.cancelIfUnchanged(connection, queue, shown)).isTrue();
        assertThat(waitingKeys()).isEmpty();
    }

    @Test
    void runningAMissingKeyHoldsUpNoOtherKey() throws SQLException {
        Connection open = begin(Connection.TRANSACTION_REPEATABLE_READ);
        Connection other = closeAfterTest(source.getConnection());
        for (int i = 0; i < 10; i++) {
            assertThat(outbox.runNow(open, queue, "missing " + i)).isFalse();
            assertThat(outbox.scheduleIfAbsent(other, queue, "key " + i, new byte[0], NEXT_MONTH))
                    .isTrue();
        }
        open.commit();
        assertThat(waitingKeys()).hasSize(10);
    }

    @Test
    void pagesHaveEachMatchingTaskOnceWhateverItsKeyIs() throws SQLException {
        List<String> keys = List.of(
                "a",
                "a ",
                "a  ",
                "a\t",
                "A",
                "ab",
                "a%",
                "a%b",
                "a_",
                "a!",
                "a!b",
                "a\\",
                "a\\b",
                "a'",
                "\u00e4",
                "a\ud83d\ude00",
                "\u4e00".repeat(500));
        Connection connection = closeAfterTest(source.getConnection());
        for (String key : keys) {
            schedule(connection, key, "x", NEXT_MONTH);
        }
        outbox.schedule(connection, queue + "-other", "a", new byte[0], NEXT_MONTH);
        JdbcOutbox.on(client.namespace("/other"), source).schedule(connection, queue, "a", new byte[0], NEXT_MONTH);

        for (String prefix : keys) {
            assertThat(allKeys(connection, TaskQuery.byKeyPrefix(prefix)))
                    .as("prefix %s", prefix)
                    .containsExactlyInAnyOrderElementsOf(
                            keys.stream().filter(key -> key.startsWith(prefix)).toList());
        }
        outbox.put(connection, queue, new byte[0], Duration.ofDays(1), "");
        outbox.put(connection, queue, new byte[0], Duration.ofDays(1), "");
        for (TaskQuery all : List.of(TaskQuery.byKeyPrefix(""), TaskQuery.byDueTime())) {
            assertThat(allKeys(connection, all))
                    .hasSize(keys.size() + 2)
                    .containsAll(keys)
                    .startsWith("", "");
        }
        assertThat(outbox.countTasks(connection))
                .containsExactly(entry(queue, keys.size() + 2L), entry(queue + "-other", 1L));
    }

    @Test
    void aPeriodIncludesBothEndsAndTheCursorSurvivesChanges() throws SQLException {
        Connection connection = closeAfterTest(source.getConnection());
        for (int day = 5; day >= 0; day--) {
            schedule(connection, "day " + day, "x", NEXT_MONTH.plus(Duration.ofDays(day)));
        }
        schedule(connection, "never", "x", Instant.MAX);
        Instant from = NEXT_MONTH.plus(Duration.ofDays(1));
        Instant until = NEXT_MONTH.plus(Duration.ofDays(4));
        assertThat(allKeys(connection, TaskQuery.dueBetween(from.plusNanos(1), until.minusNanos(1))))
                .containsExactly("day 2", "day 3");
        assertThat(allKeys(connection, TaskQuery.byDueTime())).hasSize(7).endsWith("never");

        TaskQuery query = TaskQuery.dueBetween(from, until).withLimit(2);
        String cursor = outbox.listTasks(connection, queue, query).next().orElseThrow();
        outbox.cancel(connection, queue, "day 1");
        outbox.cancel(connection, queue, "day 2");
        TaskPage<byte[]> last = outbox.listTasks(connection, queue, query.after(cursor));

        assertThat(last.tasks()).extracting(WaitingTask::key).containsExactly("day 3", "day 4");
        assertThat(last.next()).isEmpty();
        for (String invalid : List.of("", "?", "AAAA", cursor)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> TaskQuery.byKeyPrefix("day").after(invalid))
                    .withMessageContaining("cursor");
        }
    }

    @Test
    void theLongestPathsAndKeysAndLargePayloadsCanBeListed() throws SQLException {
        Random random = new Random(1); // text that does not compress
        String key =
                random.ints(500, 0x4e00, 0x9000).mapToObj(Character::toString).collect(Collectors.joining());
        Connection connection = closeAfterTest(source.getConnection());
        for (String path : List.of("/" + key.substring(1), "/" + key.substring(251))) {
            outbox.schedule(connection, path, key, new byte[900_000], NEXT_MONTH);
            outbox.schedule(connection, path, "short", new byte[900_000], NEXT_MONTH);
            for (TaskQuery query : List.of(TaskQuery.byKeyPrefix(""), TaskQuery.byDueTime())) {
                assertThat(outbox.listTasks(connection, path, query).tasks())
                        .extracting(WaitingTask::key)
                        .containsExactlyInAnyOrder(key, "short");
            }
        }
    }

    private List<String> allKeys(Connection connection, TaskQuery query) throws SQLException {
        List<String> keys = new ArrayList<>();
        for (Optional<TaskQuery> next = Optional.of(query.withLimit(1)); next.isPresent(); ) {
            TaskPage<byte[]> page = outbox.listTasks(connection, queue, next.get());
            page.tasks().forEach(task -> keys.add(task.key()));
            next = page.next().map(next.get()::after);
        }
        return keys;
    }

    @ParameterizedTest
    @ValueSource(strings = {"2001-01-01T00:00:00Z", "2101-01-01T00:00:00.000500001Z"})
    void tasksAndDelayedItemsAreDueAtExactlyTheirTimeByTheClock(Instant start) throws SQLException {
        TestClock clock = new TestClock(start);
        JdbcOutbox timed = outbox.withClock(clock).withPollInterval(NEVER);
        OutboxRelay relay = closeAfterTest(timed.startRelay());
        List<String> handled = new CopyOnWriteArrayList<>();
        WorkQueueConsumer consumer = closeAfterTest(
                WorkQueue.on(client, queue, DataCodec.utf8()).consume(item -> handled.add(item.value())));
        Connection connection = closeAfterTest(source.getConnection());
        Duration period = Duration.ofMinutes(15);
        timed.schedule(connection, queue, "k", "task".getBytes(UTF_8), start.plus(period));
        timed.put(connection, queue, "delayed".getBytes(UTF_8), period, "");

        clock.advance(period.minusNanos(1));
        relay.deliverDue(LIMIT, consumer);
        assertThat(handled).isEmpty();

        clock.advance(Duration.ofNanos(1));
        relay.deliverDue(LIMIT, consumer);
        assertThat(handled).containsExactlyInAnyOrder("task", "delayed");
    }

    @Test
    void theAgeOfAnOverdueTaskDoesNotIncludeTheOffsetOfTheClock() throws SQLException {
        JdbcOutbox timed = outbox.withClock(new TestClock(Instant.parse("2001-01-01T00:00:00Z")));
        Connection connection = begin(Connection.TRANSACTION_READ_COMMITTED);
        timed.schedule(connection, queue, "k", new byte[0], PAST);
        connection.commit();
        timed.runNow(connection, queue, "k"); // keeps the relay from moving it
        OutboxRelay relay = closeAfterTest(timed.startRelay());

        OutboxStatus status =
                awaitFast().until(relay::lastKnownStatus, Optional::isPresent).orElseThrow();
        assertThat(status.oldest().orElseThrow()).isAfter(Instant.now().minus(Duration.ofHours(1)));
    }

    @Test
    void deliveringWhatIsDueFollowsAChainOfTasksAcrossQueues() throws SQLException {
        JdbcOutbox timed = outbox.withClock(new TestClock()).withPollInterval(NEVER);
        OutboxRelay relay = closeAfterTest(timed.startRelay());
        List<String> paths = List.of(queue, queue + "-other");
        List<Integer> steps = new CopyOnWriteArrayList<>();
        List<WorkQueueConsumer> consumers = new ArrayList<>();
        for (String path : paths) {
            consumers.add(closeAfterTest(WorkQueue.on(client, path, DataCodec.bytes())
                    .consume(item -> {
                        int step = item.value().length;
                        String next = paths.get(step % 2);
                        if (step % 3 == 0) {
                            item.ack(); // the handler still counts as running
                        }
                        try (Connection connection = source.getConnection()) {
                            if (step < 12) {
                                timed.schedule(connection, next, "k", new byte[step + 1], PAST);
                            }
                        }
                        steps.add(step);
                    })));
        }
        timed.schedule(closeAfterTest(source.getConnection()), queue, "k", new byte[1], PAST);

        relay.deliverDue(LIMIT, consumers.toArray(WorkQueueConsumer[]::new));

        assertThat(steps).hasSize(12);
    }

    @Test
    void aDeliveryThatTakesTooLongNamesTheItemsAndTheirErrors() throws SQLException {
        JdbcOutbox small = outbox.withQueueOptions(path -> WorkQueueOptions.DEFAULT.withMaxItems(1));
        OutboxRelay relay = closeAfterTest(small.startRelay());
        Duration hour = Duration.ofHours(1);
        WorkQueue<String> items =
                WorkQueue.on(client, queue, DataCodec.utf8(), WorkQueueOptions.DEFAULT.withBackoff(hour, hour));
        WorkQueueConsumer consumer = closeAfterTest(items.consume(item -> {
            throw new IllegalStateException("the post office is closed");
        }));
        Connection connection = closeAfterTest(source.getConnection());
        schedule(connection, "customer-42", "x", PAST);
        awaitFast().until(() -> !items.retryingItems().isEmpty());
        schedule(connection, "customer-43", "x", PAST);

        assertThatExceptionOfType(AssertionError.class)
                .isThrownBy(() -> relay.deliverDue(Duration.ofMillis(1), consumer))
                .withMessageContainingAll(
                        queue, "customer-42", "the post office is closed", "TaskSupportSuite.java", "customer-43");
    }
}
