package dev.baton.bank;

import static org.awaitility.Awaitility.await;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerName;
import com.github.kagkarlsson.scheduler.task.TaskInstance;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import dev.baton.spring.annotation.QueueListener;
import dev.baton.spring.queue.QueueTemplate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.support.TransactionTemplate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Commits a backlog in one transaction, and measures the time from the first call of a handler to the last. */
@Command(
        name = "outbox",
        description = "Measures the items per second at which two Spring instances drain a backlog.",
        footer = "Exits with 1 unless each item is handled exactly once.")
final class OutboxBenchmark extends SpeedBenchmark<OutboxBenchmark.Contender, OutboxBenchmark.Load> {
    private static final int HANDLERS_PER_INSTANCE = 8;
    private static final String QUEUE = "statements";
    private static final int ACCOUNTS = 10_000;

    enum Contender implements Labeled {
        BATON("Baton's outbox and `@QueueListener`", "baton_outbox"),
        DB_SCHEDULER("db-scheduler, tuned", "scheduled_tasks");

        private final String label;
        private final String table;

        Contender(String label, String table) {
            this.label = label;
            this.table = table;
        }

        @Override
        public String label() {
            return label;
        }
    }

    enum Load implements Labeled {
        EMPTY("empty handler"),
        SLOW("10 ms per item"),
        UPDATE("one UPDATE in a transaction");

        private final String label;

        Load(String label) {
            this.label = label;
        }

        @Override
        public String label() {
            return label;
        }

        /** Returns what a handler of the given instance does with an item. */
        Consumer<String> workIn(ApplicationContext instance) {
            JdbcTemplate sql = instance.getBean(JdbcTemplate.class);
            TransactionTemplate transactions = instance.getBean(TransactionTemplate.class);
            return switch (this) {
                case EMPTY -> item -> {};
                case SLOW -> item -> sleep();
                case UPDATE ->
                    item -> transactions.executeWithoutResult(transaction -> sql.update(
                            "update statement_counts set sent = sent + 1 where account = ?",
                            Integer.parseInt(item) % ACCOUNTS));
            };
        }

        private static void sleep() {
            try {
                TimeUnit.MILLISECONDS.sleep(10);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Option(names = "--rows", split = ",", description = "Any of ${COMPLETION-CANDIDATES}.")
    List<Contender> rows = List.of(Contender.values());

    @Option(names = "--columns", split = ",", description = "Any of ${COMPLETION-CANDIDATES}.")
    List<Load> columns = List.of(Load.values());

    @Option(names = "--items", description = "The size of the backlog. Baton's queue holds 10,000.")
    int items = 20_000;

    @Override
    List<Contender> rows() {
        return rows;
    }

    @Override
    List<Load> columns() {
        return columns;
    }

    @Override
    void createTables(String url) {
        new JdbcTemplate(new DriverManagerDataSource(url)).execute("""
                create table scheduled_tasks (
                    task_name text, task_instance text, task_data bytea, priority smallint, version bigint not null,
                    execution_time timestamptz not null, picked boolean not null, picked_by text,
                    last_heartbeat timestamptz, last_success timestamptz, last_failure timestamptz,
                    consecutive_failures int, primary key (task_name, task_instance));
                create index on scheduled_tasks (execution_time);
                create index on scheduled_tasks (last_heartbeat);
                create table statement_counts (account int primary key, sent int not null)
                """);
    }

    @Override
    double measure(Instances instances, Contender contender, Load load) {
        // No property names the fence, so the default one guards the listener's transactions.
        var contexts = contender == Contender.BATON
                ? instances.of(BatonWorker.class, "baton.outbox.enabled=true", "baton.outbox.initialize-schema=always")
                : instances.of(SchedulerWorker.class, "baton.enabled=false");
        Map<String, Long> handledNanos = new ConcurrentHashMap<>();
        var calls = new LongAdder();
        for (var context : contexts) {
            Consumer<String> work = load.workIn(context);
            context.getBean(Worker.class).handler = item -> {
                calls.increment();
                handledNanos.put(item, System.nanoTime());
                work.accept(item);
            };
        }

        Worker producer = contexts.get(0).getBean(Worker.class);
        JdbcTemplate sql = contexts.get(0).getBean(JdbcTemplate.class);
        if (load == Load.UPDATE) {
            sql.execute("truncate statement_counts");
            sql.update("insert into statement_counts select generate_series(0, ?), 0", ACCOUNTS - 1);
            sql.execute("analyze statement_counts");
        }
        contexts.get(0).getBean(TransactionTemplate.class).executeWithoutResult(transaction -> {
            producer.put(IntStream.range(0, items).mapToObj(Integer::toString).toList());
            // With the statistics of an empty table, PostgreSQL picks a plan that stalls db-scheduler for minutes.
            sql.execute("analyze " + contender.table);
        });
        producer.afterCommit();

        await("all items").atMost(Duration.ofMinutes(5)).until(handledNanos::size, size -> size == items);
        await("an empty table")
                .until(() ->
                        sql.queryForList("select 1 from " + contender.table).isEmpty());
        if (load == Load.UPDATE) {
            await("one update for each item")
                    .until(
                            () -> sql.queryForObject("select sum(sent) from statement_counts", int.class),
                            sent -> sent == items);
        }
        if (calls.sum() != items) {
            throw new IllegalStateException(contender + " made " + calls + " calls for " + items + " items");
        }
        sql.execute("truncate " + contender.table); // removes the dead rows
        LongSummaryStatistics times =
                handledNanos.values().stream().mapToLong(Long::longValue).summaryStatistics();
        return items * 1e9 / (double) (times.getMax() - times.getMin());
    }

    /** The part of an instance that queues items and receives them. */
    abstract static class Worker {
        volatile Consumer<String> handler = item -> {};

        /** Queues items in the current transaction. */
        abstract void put(List<String> items);

        void afterCommit() {}
    }

    static class BatonWorker extends Worker {
        private final QueueTemplate queues;

        BatonWorker(QueueTemplate queues) {
            this.queues = queues;
        }

        @Override
        void put(List<String> items) {
            items.forEach(item -> queues.putAfterCommit(QUEUE, item));
        }

        @QueueListener(value = QUEUE, concurrency = "" + HANDLERS_PER_INSTANCE)
        public void handle(String item) {
            handler.accept(item);
        }
    }

    static class SchedulerWorker extends Worker implements AutoCloseable {
        private final OneTimeTask<Void> task =
                Tasks.oneTime(QUEUE).execute((item, context) -> handler.accept(item.getId()));
        private final Scheduler scheduler;

        SchedulerWorker(DataSource database) {
            scheduler = Scheduler.create(new TransactionAwareDataSourceProxy(database), task)
                    .schedulerName(new SchedulerName.Fixed(UUID.randomUUID().toString()))
                    .threads(HANDLERS_PER_INSTANCE)
                    .pollUsingLockAndFetch(1.0, 4.0)
                    .pollingInterval(Duration.ofSeconds(1))
                    .build();
            scheduler.start();
        }

        @Override
        void put(List<String> items) {
            scheduler.scheduleBatch(
                    items.stream().<TaskInstance<?>>map(task::instance).toList(), Instant.now());
        }

        @Override
        void afterCommit() {
            scheduler.triggerCheckForDueExecutions();
        }

        @Override
        public void close() {
            scheduler.stop();
        }
    }
}
