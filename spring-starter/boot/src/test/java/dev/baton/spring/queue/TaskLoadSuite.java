package dev.baton.spring.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.bindings.jdbc.JdbcOutbox;
import dev.baton.bindings.jdbc.OutboxRelay;
import dev.baton.bindings.jdbc.TaskPage;
import dev.baton.bindings.jdbc.TaskQuery;
import dev.baton.bindings.jdbc.WaitingTask;
import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.queue.WorkQueue;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Adds the tests of tasks under random faults and at large sizes, for the databases that run in production. */
abstract class TaskLoadSuite extends TaskSupportSuite {
    private static final Duration LATENESS_MAX = Duration.ofSeconds(2);

    /** When each item was first handled. */
    private final Map<String, Instant> runs = new ConcurrentHashMap<>();

    private record Task(String id, Instant due) {}

    /**
     * A committed call.
     *
     * @param order taken while the key was locked, so it sorts the calls for one key
     * @param task null for a cancellation
     */
    private record Call(
            long order,
            String key,
            Instant returned,
            @Nullable Task task,
            boolean cancelled) {}

    private enum Fate {
        RUNS,
        ROLLED_BACK,
        CANCELLED,
        REPLACED,
        /** Scheduled again when it was already due, so that it may have been moved. */
        REPLACED_LATE
    }

    @Test
    void randomCallsKeepTheirPromisesWhileRelaysCrashAndTheServerRestarts() throws Exception {
        long seed = Long.getLong("baton.seed", new Random().nextLong());
        System.out.println("-Dbaton.seed=" + seed);
        Random random = new Random(seed);
        int phaseCalls = Boolean.getBoolean("baton.full") ? 20_000 : 2_000;
        consume(queue);
        History history = new History();
        AtomicBoolean done = new AtomicBoolean();
        closeAfterTest(() -> done.set(true));
        AtomicInteger crashes = new AtomicInteger();
        List<Future<?>> threads = new ArrayList<>();
        for (int instance = 0; instance < 2; instance++) {
            BatonClient own = closeAfterTest(connect());
            DataSource pool = pool(2);
            AtomicReference<OutboxRelay> relay = new AtomicReference<>();
            Random ofRelay = new Random(random.nextLong());
            threads.add(start(() -> {
                while (!done.get()) {
                    CrashingDataSource crashing = new CrashingDataSource(url);
                    crashing.crashAt(1 + ofRelay.nextInt(150), () -> crashes.incrementAndGet());
                    try (OutboxRelay started = JdbcOutbox.on(own, crashing).startRelay()) {
                        relay.set(started);
                        awaitFast().until(() -> crashing.hasCrashed() || done.get());
                    }
                }
                return null;
            }));
            awaitFast().until(() -> relay.get() != null);
            for (int thread = 0; thread < 2; thread++) {
                Random ofThread = new Random(random.nextLong());
                threads.add(start(() -> {
                    while (!done.get()) {
                        history.runTransaction(JdbcOutbox.on(own, pool), pool, ofThread);
                        relay.get().wakeUp();
                    }
                    return null;
                }));
            }
        }
        for (Runnable fault : List.<Runnable>of(server::kill, server::restart, () -> done.set(true))) {
            long target = history.order.get() + phaseCalls;
            int crashTarget = crashes.get() + 4;
            awaitFast()
                    .atMost(Duration.ofMinutes(5)) // a phase has thousands of commits, which a busy disk makes slow
                    .until(() -> (history.order.get() > target && crashes.get() > crashTarget)
                            || threads.stream().anyMatch(Future::isDone));
            fault.run();
        }
        for (Future<?> thread : threads) {
            thread.get();
        }
        closeAfterTest(outbox.startRelay());
        awaitFast().until(() -> count("baton_outbox_tasks") == 0 && rows() == 0);
        awaitItems(queue, 0);

        Map<Fate, Integer> counts = new EnumMap<>(Fate.class);
        history.fates().forEach((task, fate) -> {
            counts.merge(fate, 1, Integer::sum);
            Instant run = runs.get(task.id());
            if (fate != Fate.REPLACED_LATE) {
                assertThat(run != null)
                        .as("whether %s ran, which %s", task, fate)
                        .isEqualTo(fate == Fate.RUNS);
            }
            if (run != null) {
                assertThat(run).as("the run of %s", task).isAfterOrEqualTo(task.due());
            }
        });
        System.out.println(counts + ", " + crashes + " crashes");
        assertThat(counts).containsOnlyKeys(Fate.values());
    }

    /** Makes random calls, and derives from them what must become of each task. */
    private final class History {
        final AtomicLong order = new AtomicLong();
        final Queue<Call> committed = new ConcurrentLinkedQueue<>();
        final Queue<Call> rolledBack = new ConcurrentLinkedQueue<>();

        void runTransaction(JdbcOutbox instance, DataSource pool, Random random) throws SQLException {
            // With few keys, transactions wait for each other. With many, tasks fall due and race with cancellations.
            String key = "key " + random.nextInt(random.nextBoolean() ? 5 : 500);
            List<Call> calls = new ArrayList<>();
            try (Connection connection = pool.getConnection()) {
                connection.setAutoCommit(false);
                boolean commit = random.nextInt(5) > 0;
                try {
                    do {
                        calls.add(call(instance, connection, key, random));
                    } while (random.nextInt(4) == 0);
                } catch (SQLException e) {
                    // MySQL reports a deadlock if an insert that two others wait for rolls back.
                    assertThat(e.getSQLState()).as("%s", e).isEqualTo("40001");
                    commit = false;
                }
                if (commit) {
                    connection.commit();
                } else {
                    connection.rollback();
                }
                (commit ? committed : rolledBack).addAll(calls);
            }
        }

        private Call call(JdbcOutbox instance, Connection connection, String key, Random random) throws SQLException {
            if (random.nextInt(3) == 0) {
                boolean cancelled = instance.cancel(connection, queue, key);
                return new Call(order.incrementAndGet(), key, Instant.now(), null, cancelled);
            }
            Task task = new Task(UUID.randomUUID().toString(), Instant.now().plusMillis(random.nextInt(-100, 600)));
            instance.schedule(connection, queue, key, task.id().getBytes(UTF_8), task.due());
            return new Call(order.incrementAndGet(), key, Instant.now(), task, false);
        }

        Map<Task, Fate> fates() {
            Map<Task, Fate> fates = new HashMap<>();
            rolledBack.stream()
                    .map(Call::task)
                    .filter(Objects::nonNull)
                    .forEach(task -> fates.put(task, Fate.ROLLED_BACK));
            Map<String, Task> latest = new HashMap<>();
            for (Call call :
                    committed.stream().sorted(Comparator.comparing(Call::order)).toList()) {
                Task before = latest.remove(call.key());
                boolean wasWaiting = before != null && call.returned().isBefore(before.due());
                if (call.task() != null) {
                    latest.put(call.key(), call.task());
                    fates.put(call.task(), Fate.RUNS);
                    if (before != null) {
                        fates.put(before, wasWaiting ? Fate.REPLACED : Fate.REPLACED_LATE);
                    }
                } else if (call.cancelled()) {
                    fates.put(Objects.requireNonNull(before, "cancelled a task that did not exist"), Fate.CANCELLED);
                } else {
                    assertThat(wasWaiting).as("%s missed %s", call, before).isFalse();
                }
            }
            return fates;
        }
    }

    @Test
    @Timeout(1200)
    @EnabledIfSystemProperty(named = "baton.full", matches = "true")
    void aMillionWaitingTasksSlowNothingDown() throws Exception {
        consume(queue);
        JdbcOutbox instance = JdbcOutbox.on(client, pool(1));
        closeAfterTest(instance.startRelay());
        Connection connection = closeAfterTest(source.getConnection());
        fill(queue, 1_000_000, NEXT_MONTH);

        assertReadsFewRows("schedule", (transaction, i) -> {
            instance.schedule(transaction, queue, "key " + i, new byte[20], NEXT_MONTH.plusSeconds(i * 300L));
        });
        assertReadsFewRows("cancel", (transaction, i) -> instance.cancel(transaction, queue, "key " + i));
        assertReadsFewRows("cancel nothing", (transaction, i) -> instance.cancel(transaction, queue, "none " + i));

        long before = rowsRead();
        // Without a wake-up, as if the instance that scheduled it were gone.
        assertPunctual("beside a million", 20, (item, now) -> {
            instance.schedule(connection, queue, item, item.getBytes(UTF_8), now);
        });
        long read = rowsRead() - before;
        System.out.println(read + " rows were read in 20 polls");
        assertThat(read).isLessThan(20_000); // PostgreSQL may still be reporting the calls above

        outbox.schedule(connection, queue + "-small", "order-1", new byte[0], NEXT_MONTH);
        if (url.startsWith("jdbc:postgresql:")) {
            database.execute("analyze baton_outbox_tasks"); // as autovacuum does within a minute
        }
        String farCursor = instance.listTasks(connection, queue, TaskQuery.byKeyPrefix("order-9"))
                .next()
                .orElseThrow();
        before = rowsRead();
        for (int i = 0; i < 20; i++) { // a driver and a database change their plans for a statement that is repeated
            assertThat(instance.findTask(connection, queue, "order-" + i)).isEmpty(); // fill() has other ids
            instance.listTasks(
                    connection, queue, TaskQuery.byKeyPrefix("order-").after(farCursor));
            for (String prefix : List.of("", "order-", "order-5", "order-77777" + i % 10, "none")) {
                TaskQuery query = TaskQuery.byKeyPrefix(prefix).withLimit(10);
                for (String path : List.of(queue, queue + "-small")) {
                    TaskPage<byte[]> page = instance.listTasks(connection, path, query);
                    if (page.next().isPresent()) {
                        instance.listTasks(
                                connection, path, query.after(page.next().get()));
                    }
                }
            }
        }
        connection.close(); // PostgreSQL reports the rows of a session when it ends
        long earlier = before;
        read = awaitFast().until(() -> rowsRead() - earlier, rows -> rows > 1_000);
        System.out.println(read + " rows were read for the lookups and the pages");
        assertThat(read).isLessThan(50_000);
    }

    @ParameterizedTest
    @CsvSource({"100000, 0, 1000", "20000, 10000, 100"})
    void pagesByDueTimeReadEachTaskOnlyAFewTimes(int tasks, int dueTogether, int limit) throws SQLException {
        fill(queue, tasks, NEXT_MONTH);
        long from = NEXT_MONTH.plusSeconds(5_050).toEpochMilli();
        database.update(
                "update baton_outbox_tasks set due_at = ? where due_at >= ? and due_at < ?",
                from,
                from,
                from + dueTogether * 1000L);
        if (url.startsWith("jdbc:postgresql:")) {
            // Tasks with one delay are stored in the order of their due times, which changes the plans.
            database.execute("cluster baton_outbox_tasks using baton_outbox_tasks_due_at; analyze baton_outbox_tasks");
        } else {
            database.execute("analyze table baton_outbox_tasks");
        }
        Connection connection = begin(Connection.TRANSACTION_READ_COMMITTED);

        for (TaskQuery query :
                List.of(TaskQuery.byDueTime(), TaskQuery.dueBetween(PAST, NEXT_MONTH.plus(Duration.ofDays(2))))) {
            long before = rowsReadBy(connection);
            List<WaitingTask<byte[]>> listed = new ArrayList<>();
            for (Optional<TaskQuery> next = Optional.of(query); next.isPresent(); ) {
                TaskPage<byte[]> page =
                        outbox.listTasks(connection, queue, next.get().withLimit(limit));
                assertThat(page.tasks()).hasSize(limit);
                listed.addAll(page.tasks());
                next = page.next().map(query::after);
            }
            long read = rowsReadBy(connection) - before;

            System.out.println(read + " rows were read for " + query + ", with " + dueTogether + " due together");
            assertThat(listed.stream().map(WaitingTask::dueAt)).hasSize(tasks).isSorted();
            assertThat(listed.stream().map(WaitingTask::key).distinct()).hasSize(tasks);
            assertThat(read).as("the rows read for %s", query).isBetween((long) tasks, 5L * tasks);
        }
    }

    /** Unlike {@link #rowsRead}, this is up to date. The connection must stay in one transaction. */
    private long rowsReadBy(Connection connection) {
        String sql = url.startsWith("jdbc:postgresql:")
                ? "select relname, seq_tup_read + idx_tup_fetch from pg_stat_xact_user_tables where relname = 'baton_outbox_tasks'"
                : "show session status where variable_name like 'Handler_read%' or variable_name = 'Handler_icp_attempts'";
        return new JdbcTemplate(new SingleConnectionDataSource(connection, /* suppressClose= */ true))
                .query(sql, (row, number) -> row.getLong(2)).stream()
                        .mapToLong(Long::longValue)
                        .sum();
    }

    private long rowsRead() {
        String sql = url.startsWith("jdbc:postgresql:")
                ? "select relname, seq_tup_read + idx_tup_fetch from pg_stat_user_tables where relname = 'baton_outbox_tasks'"
                : "show global status like 'Handler_read%'";
        return database.query(sql, (row, number) -> row.getLong(2)).stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    @Test
    @Timeout(1200)
    @EnabledIfSystemProperty(named = "baton.full", matches = "true")
    void aHundredThousandDueTasksForAFullQueueHoldUpNoOtherQueue() throws Exception {
        consume(queue);
        String full = queue + "-full";
        for (int i = 0; i < 10; i++) {
            WorkQueue.on(client, full, DataCodec.utf8()).putAll(Collections.nCopies(1_000, "x"));
        }
        fill(full, 100_000, PAST);
        JdbcOutbox instance = JdbcOutbox.on(client, pool(1));
        OutboxRelay relay = closeAfterTest(instance.startRelay());
        Connection connection = closeAfterTest(source.getConnection());
        Producer put = (item, now) -> {
            instance.put(connection, queue, item.getBytes(UTF_8));
            relay.wakeUp();
        };

        Producer schedule = (item, now) -> {
            instance.schedule(connection, queue, item, item.getBytes(UTF_8), now);
            relay.wakeUp();
        };

        do {
            assertPunctual("tasks during the move", 10, schedule);
            assertPunctual("items during the move", 50, put);
        } while (count("baton_outbox_tasks") > 0);
        assertPunctual("items after the move", 500, put);
        assertPunctual("tasks after the move", 50, schedule);
        assertThat(rows()).isGreaterThanOrEqualTo(100_000);
    }

    @Test
    @EnabledIfSystemProperty(named = "baton.full", matches = "true")
    void sustainedPutsDoNotStarveDueTasks() throws Exception {
        consume(queue);
        JdbcOutbox instance = JdbcOutbox.on(client, pool(1));
        OutboxRelay relay = closeAfterTest(instance.startRelay());
        AtomicBoolean done = new AtomicBoolean();
        Future<?> producer = start(() -> {
            for (int i = 0; !done.get(); i++) {
                commit(instance, queue + "-" + i / 10, Collections.nCopies(500, "x"));
                relay.wakeUp();
            }
            return null;
        });
        closeAfterTest(producer::get);
        closeAfterTest(() -> done.set(true));
        Connection connection = closeAfterTest(source.getConnection());

        assertPunctual("beside sustained puts", 20, (item, now) -> {
            instance.schedule(connection, queue, item, item.getBytes(UTF_8), now);
        });
        System.out.println(rows() + " rows are waiting");
    }

    @FunctionalInterface
    private interface Producer {
        void produce(String item, Instant now) throws SQLException;
    }

    /** Produces items one after the other, and checks how long each takes to be handled. */
    private void assertPunctual(String what, int items, Producer producer) throws SQLException {
        Duration worst = Duration.ZERO;
        for (int i = 0; i < items; i++) {
            String item = UUID.randomUUID().toString();
            Instant now = Instant.now();
            producer.produce(item, now);
            Instant run = awaitFast().until(() -> runs.get(item), Objects::nonNull);
            worst = Collections.max(List.of(worst, Duration.between(now, run)));
        }
        System.out.println(what + ": at most " + worst.toMillis() + " ms late");
        assertThat(worst).as(what).isLessThan(LATENESS_MAX);
    }

    @FunctionalInterface
    private interface Operation {
        void run(Connection transaction, int number) throws SQLException;
    }

    /** Checks that a call finds its row through an index. Unlike its time, that does not depend on other load. */
    private void assertReadsFewRows(String what, Operation operation) throws SQLException {
        int calls = 3_000;
        try (Connection transaction = source.getConnection()) {
            transaction.setAutoCommit(false);
            long before = rowsReadBy(transaction);
            for (int i = 0; i < calls; i++) {
                operation.run(transaction, i);
            }
            long read = rowsReadBy(transaction) - before;
            transaction.commit();
            System.out.println(read + " rows were read for " + calls + " calls: " + what);
            assertThat(read).as("the rows read to %s", what).isLessThan(5L * calls);
        }
    }

    /** Adds tasks with SQL, which is much faster than scheduling each. They are due a second apart. */
    private void fill(String path, int tasks, Instant first) {
        database.execute("create table digits (d int)");
        database.execute("insert into digits values (0), (1), (2), (3), (4), (5), (6), (7), (8), (9)");
        String id = url.startsWith("jdbc:postgresql:")
                ? "substr(sha256(n::text::bytea), 1, 16)"
                : "substr(unhex(sha2(n, 256)), 1, 16)";
        for (int from = 0; from < tasks; from += 10_000) {
            database.update(
                    "insert into baton_outbox_tasks (id, chroot, queue_path, task_key, payload, trace_context, due_at) select "
                            + id + ", '/', ?, concat('order-', n), ?, '', ? + n * 1000"
                            + " from (select " + from + " + a.d + 10 * b.d + 100 * c.d + 1000 * e.d as n"
                            + " from digits a, digits b, digits c, digits e) numbers",
                    path,
                    new byte[20],
                    first.toEpochMilli());
        }
        database.execute("drop table digits");
        closeAfterTest(() -> {
            database.execute("truncate table baton_outbox_tasks");
            database.execute("truncate table baton_outbox");
        });
    }

    private void consume(String path) {
        runs.clear();
        closeAfterTest(WorkQueue.on(client, path, DataCodec.utf8()))
                .consume(4, item -> runs.putIfAbsent(item.value(), Instant.now()));
    }

    private int count(String table) {
        return database.queryForObject("select count(*) from " + table, int.class);
    }
}
