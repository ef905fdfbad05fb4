package dev.baton.bindings.jdbc;

import dev.baton.client.BatonClient;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RequestTooLargeException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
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
 * <p>Once a relay has found the table, {@link #put} writes to that table whatever the connection's current schema is,
 * and rejects a connection to another database. With a schema for each tenant, the tenants therefore share one table.
 *
 * <p>The supported databases are those of {@link JdbcFence}. Instances are thread-safe.
 */
public final class JdbcOutbox {
    /** The {@code retry_at} of a row that has never failed, which sorts before all retries. */
    static final long NEW_ROW = 0;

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

    /** Returns the outbox in the table {@code baton_outbox}. Uses neither the database nor the ensemble. */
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
     * Returns an outbox that uses a different table. Applications that share a table must use the same ensemble.
     *
     * @param name an unquoted table name, optionally qualified with a schema
     * @throws IllegalArgumentException if the name has any other form
     */
    public JdbcOutbox withTable(String name) {
        return new JdbcOutbox(
                client, database, table.withName(name), pollInterval, queueOptions, new AtomicReference<>());
    }

    /**
     * Returns an outbox whose relay polls at a different interval. Polling finds the rows that a crashed instance has
     * left, and those that wait for a retry.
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

    /**
     * Creates the table if it does not exist. To create it with a migration tool instead, copy the script for your
     * database from this jar: {@code dev/baton/bindings/jdbc/outbox-postgresql.sql}, {@code outbox-mysql.sql} or
     * {@code outbox-h2.sql}.
     */
    public void createTable() throws SQLException {
        table.create(database);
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
     * @param delay how long after this call consumers may receive the item; see {@link WorkQueue#put(Object, Duration)}
     * @param traceContext empty if there is none; see {@link WorkQueueOptions#withTraceContext}
     */
    public void put(Connection connection, String queue, byte[] item, Duration delay, String traceContext)
            throws SQLException {
        // Check the length here, because MySQL would truncate the path unless it is in strict mode.
        Arguments.between("the length of the path", Arguments.path(queue).length(), 1, PATH_COLUMN_LENGTH);
        int frameBytes = RecipeContext.of(client).maxFrameBytes();
        int maxBytes = frameBytes - Math.min(FRAME_RESERVE_BYTES, frameBytes / 2);
        if (item.length > maxBytes) {
            throw new RequestTooLargeException(new ErrorContext("put", queue, 0), item.length, maxBytes);
        }
        OutboxRelay started = relay.get();
        Table target = started == null ? table : started.tableFor(connection, queue);
        target.execute(
                connection,
                "INSERT INTO " + target + " (chroot, queue_path, payload, trace_context, delay_millis, created_at,"
                        + " retry_at) VALUES (?, ?, ?, ?, ?, ?, ?)",
                chroot,
                queue,
                item,
                traceContext.length() > TRACE_COLUMN_LENGTH ? "" : traceContext, // the queue would omit it too
                TimeUnit.MILLISECONDS.convert(Arguments.notNegative("delay", delay)),
                System.currentTimeMillis(),
                NEW_ROW);
    }

    /**
     * Starts a relay, and waits up to five seconds until it has looked for the table. Run one in each instance of the
     * application, and close it before the client and the pool.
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
