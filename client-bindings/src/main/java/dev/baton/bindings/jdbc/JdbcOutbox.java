package dev.baton.bindings.jdbc;

import static dev.baton.bindings.jdbc.internal.databases.OutboxDialect.TEXT_COLUMN_LENGTH;

import dev.baton.bindings.jdbc.internal.databases.OutboxDialect;
import dev.baton.bindings.jdbc.internal.databases.Schema;
import dev.baton.bindings.jdbc.internal.databases.SqlAction;
import dev.baton.bindings.jdbc.internal.databases.Table;
import dev.baton.bindings.jdbc.internal.outbox.DueTime;
import dev.baton.bindings.jdbc.internal.outbox.OutboxLocation;
import dev.baton.bindings.jdbc.internal.outbox.OutboxLocator;
import dev.baton.bindings.jdbc.internal.outbox.OutboxTable;
import dev.baton.bindings.jdbc.internal.outbox.RelayDriver;
import dev.baton.bindings.jdbc.internal.outbox.RelaySettings;
import dev.baton.bindings.jdbc.internal.outbox.TaskTable;
import dev.baton.bindings.jdbc.internal.outbox.TaskTable.NewTask;
import dev.baton.client.BatonClient;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RequestTooLargeException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.InternalApi;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/**
 * A transactional outbox: adds an item to a {@link WorkQueue} if and only if a database transaction commits. The
 * transaction writes the item to a table, and an {@link OutboxRelay} moves it from there to the queue.
 *
 * <pre>{@code
 * JdbcOutbox outbox = JdbcOutbox.on(client, dataSource);
 * OutboxRelay relay = outbox.startRelay(); // once in each instance
 *
 * ... // write in a transaction
 * outbox.put(connection, "/queues/mails", mail);
 * connection.commit();
 * relay.wakeUp();
 * }</pre>
 *
 * <p>Every committed item reaches its queue, in no particular order. It may do so twice if a relay crashes, loses the
 * ensemble or loses the database between the put and the removal of the row.
 *
 * <p>Delayed items and {@linkplain #schedule(Connection, String, String, byte[], Instant) tasks} wait in a second table
 * until they are due. Until then, they count neither toward the size limit of their queue nor toward the {@link OutboxStatus}.
 *
 * <p>Once a relay has found the tables, all calls write to them whatever the connection's current schema is, and reject
 * a connection to another database. With a schema for each tenant, the tenants therefore share the tables and the keys.
 *
 * <p>The supported databases are those of {@link JdbcFence}. Instances are thread-safe.
 */
public final class JdbcOutbox {
    private static final Pattern MARK = Pattern.compile("[a-z0-9-]{0,32}");
    private static final int TRACE_COLUMN_LENGTH = 512;

    /** More than a queue needs of a frame besides the item, so that an item that is too large fails before the commit. */
    private static final int FRAME_RESERVE_BYTES = 8 * 1024;

    private final BatonClient client;
    private final Duration pollInterval;
    private final InstantSource clock;
    private final Function<String, WorkQueueOptions<? super byte[]>> queueOptions;
    private final BiConsumer<String, WorkQueue<?>> queueObserver;

    /** Shared by the outboxes with the same table and mark, so that all of them follow the relay of any. */
    private final OutboxLocator locator;

    private JdbcOutbox(
            BatonClient client,
            OutboxLocator locator,
            Duration pollInterval,
            InstantSource clock,
            Function<String, WorkQueueOptions<? super byte[]>> queueOptions,
            BiConsumer<String, WorkQueue<?>> queueObserver) {
        this.client = client;
        this.locator = locator;
        this.pollInterval = pollInterval;
        this.clock = Objects.requireNonNull(clock, "clock");
        this.queueOptions = Objects.requireNonNull(queueOptions, "queueOptions");
        this.queueObserver = Objects.requireNonNull(queueObserver, "queueObserver");
    }

    /**
     * Returns the outbox in the tables {@code baton_outbox} and {@code baton_outbox_tasks}. Uses neither the database nor
     * the ensemble.
     */
    public static JdbcOutbox on(BatonClient client, DataSource database) {
        OutboxTable table = new OutboxTable(Table.of("outbox"), chrootOf(Objects.requireNonNull(client, "client")));
        return new JdbcOutbox(
                client,
                new OutboxLocator(Objects.requireNonNull(database, "database"), table),
                Duration.ofSeconds(1),
                InstantSource.system(),
                path -> WorkQueueOptions.DEFAULT,
                (path, queue) -> {});
    }

    /** Each row stores this, because a relay with another chroot or namespace would put the item in the wrong place. */
    private static String chrootOf(BatonClient client) {
        return RecipeContext.of(client).serverPath("/");
    }

    /**
     * Returns an outbox that uses different tables. Applications that share them must use the same ensemble.
     *
     * @param name an unquoted table name, optionally qualified with a schema. The table of the tasks gets the
     *     suffix {@code _tasks}
     * @throws IllegalArgumentException if the name has any other form
     */
    public JdbcOutbox withTable(String name) {
        return with(new OutboxTable(mainTable().withName(name), locator.named.chroot()));
    }

    /**
     * Returns an outbox that marks its rows, for a client of a temporary server such as {@code EmbeddedBaton}. Relays,
     * keys and the status then cover only the rows with the same mark, so that such an instance can share a database
     * without taking the items of the others.
     *
     * @param mark up to 32 lower-case letters, digits and hyphens; empty for none, which is the default
     * @throws IllegalArgumentException if the mark has any other form
     */
    public JdbcOutbox withMark(String mark) {
        if (!MARK.matcher(mark).matches()) {
            throw new IllegalArgumentException(
                    "invalid mark '" + mark + "': expected up to 32 lower-case letters, digits and hyphens");
        }
        return with(new OutboxTable(mainTable(), (mark.isEmpty() ? "" : mark + ":") + chrootOf(client)));
    }

    private JdbcOutbox with(OutboxTable table) {
        OutboxLocator other = new OutboxLocator(locator.database, table);
        return new JdbcOutbox(client, other, pollInterval, clock, queueOptions, queueObserver);
    }

    /**
     * Returns an outbox whose relay polls at a different interval. Polling finds the rows that a crashed instance has
     * left, those that wait for a retry, and the tasks of other instances.
     *
     * @param interval between 10 milliseconds and one day; the default is one second
     */
    public JdbcOutbox withPollInterval(Duration interval) {
        Arguments.between("pollInterval", interval, Duration.ofMillis(10), Duration.ofDays(1));
        return new JdbcOutbox(client, locator, interval, clock, queueOptions, queueObserver);
    }

    /**
     * Returns an outbox whose tasks and delayed items follow a clock, such as one that a test moves. It decides only when
     * they are due. Polling, retries and leases follow the real time, so a relay notices a jump of the clock at its next
     * poll, or in {@link OutboxRelay#deliverDue}. Use the same clock for the calls and for the relay.
     */
    public JdbcOutbox withClock(InstantSource newClock) {
        return new JdbcOutbox(client, locator, pollInterval, newClock, queueOptions, queueObserver);
    }

    /**
     * Returns an outbox whose relay puts items with the given options, for queues that have their own order or size
     * limit. All relays of a table need the same options, since any of them can get any row.
     *
     * @param options returns the options for a queue's path; called on the relay's thread
     */
    public JdbcOutbox withQueueOptions(Function<String, WorkQueueOptions<? super byte[]>> options) {
        return new JdbcOutbox(client, locator, pollInterval, clock, options, queueObserver);
    }

    /**
     * Returns an outbox whose relay reports the queues that it feeds, for example to give each of them its {@code
     * QueueMetrics}.
     *
     * @param observer gets the path and the queue before the first put, and possibly again; called on the relay's thread
     */
    public JdbcOutbox withQueueObserver(BiConsumer<String, WorkQueue<?>> observer) {
        return new JdbcOutbox(client, locator, pollInterval, clock, queueOptions, observer);
    }

    private Table mainTable() {
        return locator.named.table();
    }

    /** Returns the name of the table. */
    public String table() {
        return mainTable().name();
    }

    /** Returns the name of the table in which tasks and delayed items wait. */
    public String taskTable() {
        return locator.named.tasks().table().name();
    }

    /**
     * Creates the tables if they do not exist, and applies the upgrade steps that only add to them. Any number of
     * instances can call this together. If the tables are up to date, it blocks no writer.
     *
     * <p>To use a migration tool instead, copy the script for your database from this jar: {@code
     * dev/baton/bindings/jdbc/outbox-postgresql.sql}, {@code outbox-mysql.sql} or {@code outbox-h2.sql}. The upgrade
     * scripts are beside it.
     *
     * @throws OutdatedTableException if the tables need any other step, or if a step has failed
     */
    public void createTables() throws SQLException {
        withSchema(() -> locator.named.schema().create(locator.database));
    }

    /**
     * Throws an {@link OutdatedTableException} if the tables exist and need an upgrade. Creates none.
     *
     * @param upgrade whether to apply the steps that only add first
     */
    @InternalApi
    public void checkVersion(boolean upgrade) throws SQLException {
        Schema schema = locator.named.schema();
        withSchema(
                upgrade
                        ? () -> schema.upgrade(locator.database)
                        : () -> Table.inTransaction(locator.database, schema::check));
    }

    /** Runs the statements of a relay on no row, on this thread, and throws if the database refuses one. */
    @InternalApi
    public void checkRelay() throws SQLException {
        withSchema(() ->
                Table.inTransaction(locator.database, connection -> OutboxLocation.find(connection, locator.named)));
    }

    private static void withSchema(SqlAction action) throws SQLException {
        try {
            action.run();
        } catch (Schema.Outdated e) {
            throw new OutdatedTableException(e);
        }
    }

    /**
     * Announces a relay, so that the calls before its start are checked against its database too. Waits up to five
     * seconds to find that database, unless it is known.
     */
    @InternalApi
    public void expectRelay() {
        locator.expectRelay();
    }

    /**
     * Writes an item in the connection's transaction. Sends no request to the ensemble. Call
     * {@link OutboxRelay#wakeUp} after the commit, or the item waits for the next poll.
     *
     * @param connection a connection to this outbox's database
     * @param queue the path of the queue, with at most 500 characters
     * @param item the item as the queue's codec encodes it
     * @throws RequestTooLargeException unless the item is 8 KiB smaller than the client's {@code maxFrameBytes}
     * @throws IllegalStateException if the connection leads to another database than the relay's. To tell that from a
     *     failover, the call waits up to five seconds for a second connection. It fails without one too
     * @throws IllegalArgumentException if the path ends with a space, which MySQL ignores when it compares paths
     */
    public void put(Connection connection, String queue, byte[] item) throws SQLException {
        put(connection, queue, item, Duration.ZERO, "");
    }

    /**
     * Like {@link #put(Connection, String, byte[])}, but with a delay and a trace context.
     *
     * @param delay how long after this call a relay may put the item. Until then, it waits like a task without a key
     * @param traceContext empty if there is none; see {@link WorkQueueOptions#withTraceContext}
     */
    public void put(Connection connection, String queue, byte[] item, Duration delay, String traceContext)
            throws SQLException {
        checkItem(queue, item);
        if (Arguments.notNegative("delay", delay).isZero()) {
            tableFor(connection, queue, TaskTable.NO_KEY).insert(connection, queue, item, storable(traceContext));
        } else {
            Instant time = clock.instant().plusNanos(TimeUnit.NANOSECONDS.convert(delay)); // saturates at 292 years
            NewTask task = new NewTask(queue, TaskTable.NO_KEY, item, storable(traceContext), DueTime.of(time));
            tableFor(connection, queue, TaskTable.NO_KEY).tasks().schedule(connection, task);
        }
    }

    /**
     * Writes a task in the connection's transaction: an item that a relay puts at a given time, and never earlier by
     * that relay's clock. It replaces the waiting task with the same queue and key. If that task has already been moved
     * to the outbox, both run. Sends no request to the ensemble. Call {@link OutboxRelay#wakeUp} after the commit if the
     * task may be due before the next poll.
     *
     * <p>If another open transaction has scheduled or cancelled the key, this call waits for it. Above {@code
     * READ_COMMITTED}, it may then fail with a serialization error. The other parameters and exceptions are those of
     * {@link #put(Connection, String, byte[])}.
     *
     * @param key identifies the task in its queue, and is compared exactly
     * @param time when the task is due; a time in the past means now
     * @throws IllegalArgumentException if the key is empty, is longer than 500 characters, or contains U+0000, or if
     *     the encoding of a PostgreSQL database cannot hold it. The transaction remains usable
     */
    public void schedule(Connection connection, String queue, String key, byte[] item, Instant time)
            throws SQLException {
        schedule(connection, queue, key, item, time, "");
    }

    /** Like {@link #schedule(Connection, String, String, byte[], Instant)}, but with a trace context. */
    public void schedule(
            Connection connection, String queue, String key, byte[] item, Instant time, String traceContext)
            throws SQLException {
        NewTask task = newTask(queue, key, item, time, traceContext);
        tableFor(connection, queue, key).tasks().schedule(connection, task);
    }

    /**
     * Like {@link #schedule(Connection, String, String, byte[], Instant)}, but keeps a task that is already waiting. That
     * task then runs only after this transaction has ended.
     *
     * @return true if the task was added, also if an earlier one with its key has been moved and is still running
     */
    public boolean scheduleIfAbsent(Connection connection, String queue, String key, byte[] item, Instant time)
            throws SQLException {
        return scheduleIfAbsent(connection, queue, key, item, time, "");
    }

    /** Like {@link #scheduleIfAbsent(Connection, String, String, byte[], Instant)}, but with a trace context. */
    public boolean scheduleIfAbsent(
            Connection connection, String queue, String key, byte[] item, Instant time, String traceContext)
            throws SQLException {
        NewTask task = newTask(queue, key, item, time, traceContext);
        return tableFor(connection, queue, key).tasks().scheduleIfAbsent(connection, task);
    }

    private NewTask newTask(String queue, String key, byte[] item, Instant time, String traceContext) {
        checkItem(queue, item);
        return new NewTask(
                queue, TaskTable.checkKey(key), item, storable(traceContext), DueTime.of(time, clock.instant()));
    }

    /**
     * Makes a waiting task due now, in the connection's transaction. It waits and fails like {@link #schedule(Connection,
     * String, String, byte[], Instant)}. Call {@link OutboxRelay#wakeUp} after the commit.
     *
     * @return false if there is no such task, or if it was due and has already been moved to the outbox
     */
    public boolean runNow(Connection connection, String queue, String key) throws SQLException {
        return tasksWith(connection, queue, key).runNow(connection, queue, key, clock.instant());
    }

    /**
     * Removes a waiting task in the connection's transaction. Sends no request to the ensemble. It waits and fails like
     * {@link #schedule(Connection, String, String, byte[], Instant)}.
     *
     * @return true if a task was removed; once the transaction commits, that task never runs. False if there is none,
     *     or if it was due and has already been moved to the outbox
     */
    public boolean cancel(Connection connection, String queue, String key) throws SQLException {
        return tasksWith(connection, queue, key).cancel(connection, queue, key);
    }

    /** Like {@link #runNow}, but only if the task still has the given due time and payload. */
    @InternalApi
    public boolean runIfUnchanged(Connection connection, String queue, WaitingTask<byte[]> task) throws SQLException {
        return tasksWith(connection, queue, task.key())
                .runIfUnchanged(connection, unchanged(queue, task), clock.instant());
    }

    /** Like {@link #cancel}, but only if the task still has the given due time and payload. */
    @InternalApi
    public boolean cancelIfUnchanged(Connection connection, String queue, WaitingTask<byte[]> task)
            throws SQLException {
        return tasksWith(connection, queue, task.key()).cancelIfUnchanged(connection, unchanged(queue, task));
    }

    private static NewTask unchanged(String queue, WaitingTask<byte[]> task) {
        return new NewTask(queue, task.key(), task.payload(), "", DueTime.of(task.dueAt()));
    }

    /**
     * Returns the waiting task with a key, as the connection's transaction sees it. Locks nothing.
     *
     * @return empty if there is none, or if it was due and has already been moved to the outbox
     */
    public Optional<WaitingTask<byte[]>> findTask(Connection connection, String queue, String key) throws SQLException {
        return tasksWith(connection, queue, key)
                .reader()
                .find(connection, queue, key)
                .map(TaskQuery::taskOf);
    }

    /** Returns a page of a queue's waiting tasks and delayed items, as the connection's transaction sees them. */
    public TaskPage<byte[]> listTasks(Connection connection, String queue, TaskQuery query) throws SQLException {
        checkPath(queue);
        String prefix = Objects.requireNonNullElse(query.selection.keyPrefix(), TaskTable.NO_KEY);
        return query.pageOf(
                tableFor(connection, queue, prefix).tasks().reader().list(connection, queue, query.selection));
    }

    /**
     * Counts the waiting tasks and delayed items of each queue that has any. The database reads all of them for this.
     *
     * @return the numbers by the paths of the queues
     */
    public SortedMap<String, Long> countTasks(Connection connection) throws SQLException {
        return locator.forProducer(connection, "a count").tasks().reader().count(connection);
    }

    /** Returns the table for a call that needs only the hash of a key. */
    private TaskTable tasksWith(Connection connection, String queue, String key) throws SQLException {
        checkPath(queue);
        TaskTable.checkKey(key);
        return locator.forProducer(connection, queue).tasks();
    }

    /** Checks the length here, because MySQL would truncate the path unless it is in strict mode. */
    private static void checkPath(String queue) {
        Arguments.between("the length of the path", Arguments.path(queue).length(), 1, TEXT_COLUMN_LENGTH);
    }

    private void checkItem(String queue, byte[] item) {
        checkPath(queue);
        // Only new rows are refused, so that those of earlier releases can still be found, cancelled and relayed.
        if (queue.endsWith(" ")) {
            throw new IllegalArgumentException("the path '" + queue + "' ends with a space, which MySQL ignores when it"
                    + " compares paths; remove it. Rows that are already stored under this path are still relayed");
        }
        int frameBytes = RecipeContext.of(client).maxFrameBytes();
        int maxBytes = frameBytes - Math.min(FRAME_RESERVE_BYTES, frameBytes / 2);
        if (item.length > maxBytes) {
            throw new RequestTooLargeException(new ErrorContext("put", queue, 0), item.length, maxBytes);
        }
    }

    private static String storable(String traceContext) {
        // The queue would omit a longer one too.
        return traceContext.getBytes(StandardCharsets.UTF_8).length > TRACE_COLUMN_LENGTH ? "" : traceContext;
    }

    /** Returns the table into which a connection must write a row with the given texts. */
    private OutboxTable tableFor(Connection connection, String queue, String key) throws SQLException {
        OutboxDialect dialect = OutboxDialect.of(connection);
        dialect.requireStorable(connection, "path", queue, TEXT_COLUMN_LENGTH);
        dialect.requireStorable(connection, "key", key, TEXT_COLUMN_LENGTH);
        return locator.forProducer(connection, queue);
    }

    /**
     * Starts a relay, after waiting up to five seconds for a check of its statements. Run one in each instance of the
     * application, and close it before the client and the pool.
     *
     * @throws IllegalStateException if the tables need an upgrade, or if the database refuses a statement, for example
     *     for lack of a privilege; the message names the remedy. A relay that reaches its database or finds its tables
     *     only later logs that instead, and moves no row until the cause is gone
     */
    public OutboxRelay startRelay() {
        locator.requireUsable();
        return new OutboxRelay(RelayDriver.start(
                new RelaySettings(client, locator, pollInterval, clock, queueOptions, queueObserver)));
    }

    @Override
    public String toString() {
        return "JdbcOutbox[" + table() + "]";
    }
}
