package dev.baton.bindings.jdbc;

import dev.baton.client.BatonClient;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RequestTooLargeException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.InternalApi;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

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
 * until they are due. They count neither toward the size limit of their queue nor toward the {@link OutboxStatus}.
 *
 * <p>Once a relay has found the tables, all calls write to them whatever the connection's current schema is, and reject
 * a connection to another database. With a schema for each tenant, the tenants therefore share the tables and the keys.
 *
 * <p>The supported databases are those of {@link JdbcFence}. Instances are thread-safe.
 */
public final class JdbcOutbox {
    /** The {@code retry_at} of a row that has never failed, which sorts before all retries. */
    static final long NEW_ROW = 0;

    /** The {@code retry_at} of a task that has just fallen due, and should wait for no backlog. */
    static final long AHEAD_OF_NEW_ROWS = -1;

    /** The columns that an INSERT sets. */
    static final String COLUMNS = "(chroot, queue_path, payload, trace_context, created_at, retry_at)";

    private static final int PATH_COLUMN_LENGTH = 500;
    private static final int TRACE_COLUMN_LENGTH = 512;

    /** More than a queue needs of a frame besides the item, so that an item that is too large fails before the commit. */
    private static final int FRAME_RESERVE_BYTES = 8 * 1024;

    // also used by the relay
    final BatonClient client;
    final DataSource database;
    final Table table;
    final Duration pollInterval;
    final Function<String, WorkQueueOptions<? super byte[]>> queueOptions;

    /** Stored in each row, because a relay with another chroot or namespace would put the item in the wrong place. */
    final String chroot;

    /** The relay that was started last, which knows where the table is. Shared by the outboxes of one table. */
    private final AtomicReference<@Nullable OutboxRelay> relay;

    private JdbcOutbox(
            BatonClient client,
            DataSource database,
            Table table,
            Duration pollInterval,
            Function<String, WorkQueueOptions<? super byte[]>> queueOptions,
            AtomicReference<@Nullable OutboxRelay> relay) {
        this.relay = relay;
        this.client = Objects.requireNonNull(client, "client");
        this.database = Objects.requireNonNull(database, "database");
        this.table = table;
        this.pollInterval = pollInterval;
        this.queueOptions = Objects.requireNonNull(queueOptions, "queueOptions");
        this.chroot = RecipeContext.of(client).serverPath("/");
    }

    /**
     * Returns the outbox in the tables {@code baton_outbox} and {@code baton_outbox_tasks}. Uses neither the database nor
     * the ensemble.
     */
    public static JdbcOutbox on(BatonClient client, DataSource database) {
        return new JdbcOutbox(
                client,
                database,
                Table.of("outbox"),
                Duration.ofSeconds(1),
                path -> WorkQueueOptions.DEFAULT,
                new AtomicReference<>());
    }

    /**
     * Returns an outbox that uses different tables. Applications that share them must use the same ensemble.
     *
     * @param name an unquoted table name, optionally qualified with a schema. The table of the tasks gets the
     *     suffix {@code _tasks}
     * @throws IllegalArgumentException if the name has any other form
     */
    public JdbcOutbox withTable(String name) {
        return new JdbcOutbox(
                client, database, table.withName(name), pollInterval, queueOptions, new AtomicReference<>());
    }

    /**
     * Returns an outbox whose relay polls at a different interval. Polling finds the rows that a crashed instance has
     * left, those that wait for a retry, and the tasks of other instances.
     *
     * @param interval between 10 milliseconds and one day; the default is one second
     */
    public JdbcOutbox withPollInterval(Duration interval) {
        Arguments.between("pollInterval", interval, Duration.ofMillis(10), Duration.ofDays(1));
        return new JdbcOutbox(client, database, table, interval, queueOptions, relay);
    }

    /**
     * Returns an outbox whose relay puts items with the given options, for queues that have their own order or size
     * limit. All relays of a table need the same options, since any of them can get any row.
     *
     * @param options returns the options for a queue's path; called on the relay's thread
     */
    public JdbcOutbox withQueueOptions(Function<String, WorkQueueOptions<? super byte[]>> options) {
        return new JdbcOutbox(client, database, table, pollInterval, options, relay);
    }

    /** Returns the name of the table. */
    public String table() {
        return table.name();
    }

    /** Returns the name of the table in which tasks and delayed items wait. */
    public String taskTable() {
        return new TaskTable(table, chroot).table().name();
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
        Schema.ofOutbox(table).create(database);
    }

    /**
     * Throws an {@link OutdatedTableException} if the tables exist and need an upgrade. Creates none.
     *
     * @param upgrade whether to apply the steps that only add first
     */
    @InternalApi
    public void checkVersion(boolean upgrade) throws SQLException {
        Schema schema = Schema.ofOutbox(table);
        if (upgrade) {
            schema.upgrade(database);
        } else {
            Table.inTransaction(database, schema::check);
        }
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
     *     failover, the call waits up to five seconds for the relay to look again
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
            Table target = tableFor(connection, queue);
            target.execute(
                    connection,
                    "INSERT INTO " + target + " " + COLUMNS + " VALUES (?, ?, ?, ?, ?, ?)",
                    chroot,
                    queue,
                    item,
                    storable(traceContext),
                    System.currentTimeMillis(),
                    NEW_ROW);
        } else {
            Instant time = Instant.now().plusNanos(TimeUnit.NANOSECONDS.convert(delay)); // saturates at 292 years
            tasksFor(connection, queue)
                    .schedule(connection, queue, TaskTable.NO_KEY, item, storable(traceContext), time);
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
     * @throws IllegalArgumentException if the key is empty, is longer than 500 characters, or contains U+0000. The
     *     transaction remains usable
     */
    public void schedule(Connection connection, String queue, String key, byte[] item, Instant time)
            throws SQLException {
        schedule(connection, queue, key, item, time, "");
    }

    /** Like {@link #schedule(Connection, String, String, byte[], Instant)}, but with a trace context. */
    public void schedule(
            Connection connection, String queue, String key, byte[] item, Instant time, String traceContext)
            throws SQLException {
        checkItem(queue, item);
        TaskTable.checkKey(key);
        tasksFor(connection, queue).schedule(connection, queue, key, item, storable(traceContext), time);
    }

    /**
     * Removes a waiting task in the connection's transaction. Sends no request to the ensemble. It waits and fails like
     * {@link #schedule(Connection, String, String, byte[], Instant)}.
     *
     * @return true if a task was removed; once the transaction commits, that task never runs. False if there is none,
     *     or if it was due and has already been moved to the outbox
     */
    public boolean cancel(Connection connection, String queue, String key) throws SQLException {
        checkPath(queue);
        TaskTable.checkKey(key);
        return tasksFor(connection, queue).cancel(connection, queue, key);
    }

    /** Checks the length here, because MySQL would truncate the path unless it is in strict mode. */
    private static void checkPath(String queue) {
        Arguments.between("the length of the path", Arguments.path(queue).length(), 1, PATH_COLUMN_LENGTH);
    }

    private void checkItem(String queue, byte[] item) {
        checkPath(queue);
        int frameBytes = RecipeContext.of(client).maxFrameBytes();
        int maxBytes = frameBytes - Math.min(FRAME_RESERVE_BYTES, frameBytes / 2);
        if (item.length > maxBytes) {
            throw new RequestTooLargeException(new ErrorContext("put", queue, 0), item.length, maxBytes);
        }
    }

    private static String storable(String traceContext) {
        return traceContext.length() > TRACE_COLUMN_LENGTH ? "" : traceContext; // the queue would omit it too
    }

    private Table tableFor(Connection connection, String queue) throws SQLException {
        OutboxRelay started = relay.get();
        return started == null ? table : started.tableFor(connection, queue);
    }

    private TaskTable tasksFor(Connection connection, String queue) throws SQLException {
        return new TaskTable(tableFor(connection, queue), chroot);
    }

    /**
     * Starts a relay, and waits up to five seconds until it has looked for the table. Run one in each instance of the
     * application, and close it before the client and the pool.
     *
     * @throws IllegalStateException if the tables need an upgrade; the message names the script. A relay that reaches
     *     its database only later logs that instead, and moves no row until the script has run
     */
    public OutboxRelay startRelay() {
        OutboxRelay started = OutboxRelay.start(this);
        relay.set(started);
        return started;
    }

    @Override
    public String toString() {
        return "JdbcOutbox[" + table + "]";
    }
}
