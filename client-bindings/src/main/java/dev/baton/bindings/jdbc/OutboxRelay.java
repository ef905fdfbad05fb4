package dev.baton.bindings.jdbc;

import dev.baton.client.DataCodec;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.queue.WorkQueue;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Moves the committed items of a {@link JdbcOutbox} to their queues, on a daemon thread of its own. Thread-safe.
 *
 * <p>In one transaction, the relay locks a batch of rows, puts their items and deletes them. Other relays skip those
 * rows until the transaction ends. A relay uses at most one connection, and locks no rows while its client is
 * disconnected. If a put fails, for example because the queue is full, the row stays and is retried with a backoff of
 * up to 30 seconds. Such rows hold up neither new rows nor those of other queues.
 */
public final class OutboxRelay implements AutoCloseable {
    /** Also bounds the memory of a batch, since each item fits into a frame. */
    private static final int BATCH_ROWS = 50;

    private static final int QUEUES_MAX = 100;
    private static final long BACKOFF_MILLIS_MIN = 500;
    private static final long BACKOFF_MILLIS_MAX = 30_000;
    private static final long CLOSE_WAIT_MILLIS = 5_000;
    private static final long LOOKUP_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Longer than the query timeout, so that it ends only the wait for a database that has gone silent. */
    private static final int NETWORK_TIMEOUT_MILLIS = 90_000;

    private final JdbcOutbox outbox;
    private final FailureLog failures;
    private final Thread thread = new Thread(this::run, "baton-outbox");
    private final BlockingQueue<Boolean> wakeUps = new ArrayBlockingQueue<>(1);
    private volatile boolean closing;
    private volatile boolean stopped;
    private volatile Optional<OutboxStatus> status = Optional.empty();

    /** Null until the relay has found the table. */
    private volatile @Nullable OutboxLocation location;

    /** The request for the next round, which all waiting threads share. */
    private final AtomicReference<@Nullable Lookup> nextLookup = new AtomicReference<>();

    /**
     * A request to check where the relay's connections lead now.
     *
     * @param succeeded completes with false if the database is unavailable
     */
    private record Lookup(CompletableFuture<Boolean> succeeded, long deadlineNanos) {}

    // confined to the relay's thread
    private Table table;
    private final Map<String, WorkQueue<byte[]>> queues = new HashMap<>();
    private String traceOfPut = "";
    private long nextStatusNanos = System.nanoTime();
    private long nextRetriesNanos = System.nanoTime();
    private boolean moreRows;

    /** The queues whose retries have failed in this pass. Their backlog is skipped, to get to that of other queues. */
    private final Set<String> refusing = new HashSet<>();

    @SuppressWarnings("ArrayRecordComponent") // rows are never compared
    private record Row(
            long id, String queue, byte[] item, String trace, long delayMillis, long createdMillis, boolean isNew) {
        static final String COLUMNS = "id, queue_path, payload, trace_context, delay_millis, created_at, retry_at";

        static Row read(ResultSet row) throws SQLException {
            return new Row(
                    row.getLong(1),
                    row.getString(2),
                    row.getBytes(3),
                    row.getString(4),
                    row.getLong(5),
                    row.getLong(6),
                    row.getLong(7) == JdbcOutbox.NEW_ROW);
        }

        long ageMillis() {
            return Math.max(0, System.currentTimeMillis() - createdMillis); // the producer's clock may be ahead
        }
    }

    private OutboxRelay(JdbcOutbox outbox) {
        this.outbox = outbox;
        this.table = outbox.table;
        this.failures = new FailureLog(SafeLogger.of(OutboxRelay.class), table.name());
    }

    static OutboxRelay start(JdbcOutbox outbox) {
        OutboxRelay relay = new OutboxRelay(outbox);
        relay.thread.setDaemon(true);
        Lookup first = relay.requestLookup();
        relay.thread.start();
        var unused = await(first); // if it fails, puts use the table's plain name until a later round succeeds
        return relay;
    }

    /**
     * Returns the table into which a producer's connection must write for this relay to find the row.
     *
     * @throws IllegalStateException if the connection leads to another database
     */
    Table tableFor(Connection connection, String queue) throws SQLException {
        OutboxLocation known = location;
        if (known == null) {
            return outbox.table;
        }
        if (known.isReachedBy(connection)) {
            return known.table;
        }
        // After a failover, a producer can reach the new database before the relay does.
        OutboxLocation current = !stopped && await(requestLookup()) ? location : null;
        if (current != null) {
            if (current.isReachedBy(connection)) {
                return current.table;
            }
            current.markForeign(connection);
        } else if (!known.wasForeign(connection)) {
            // The relay may be waiting for the database that has failed.
            failures.warn("cannot tell whether a put is on the relay's database; its row is relayed only if it is");
            return outbox.table;
        }
        throw new IllegalStateException("cannot put an item into " + queue + ", because the connection leads to"
                + " another database than the one in which the relay reads " + outbox.table + ". The likely cause is a"
                + " routing data source, for tenants or read replicas. Put the item in a read-write transaction on the"
                + " default database, or do without the outbox");
    }

    private Lookup requestLookup() {
        Lookup created = new Lookup(new CompletableFuture<>(), System.nanoTime() + LOOKUP_WAIT_NANOS);
        Lookup pending = nextLookup.compareAndExchange(null, created);
        if (pending == null && thread.isAlive()) {
            wakeUp();
        }
        return pending == null ? created : pending;
    }

    /** All requests for a round share its deadline, so that a relay that hangs does not delay each of them. */
    private static boolean await(Lookup lookup) {
        try {
            return lookup.succeeded().get(lookup.deadlineNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    /** Makes the relay look for rows now instead of at its next poll. Call it after a commit. Does not block. */
    public void wakeUp() {
        var unused = wakeUps.offer(true); // one pending wake-up is enough
    }

    /**
     * Returns the state of the table as of the last poll, or an empty value if the relay could not read it or is
     * closed. Does not block.
     */
    public Optional<OutboxStatus> lastKnownStatus() {
        return stopped ? Optional.empty() : status;
    }

    private void run() {
        try (ListenerRegistration unused = outbox.client.addConnectionStateListener(change -> wakeUp())) {
            while (!stopped) {
                // Read the flag first, so that the last round sees everything that was committed before close().
                boolean last = closing;
                if (relayBatch()) {
                    continue;
                }
                if (last) {
                    return;
                }
                wakeUps.poll(outbox.pollInterval.toNanos(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            failures.warn("the relay was interrupted and has stopped; other instances relay its rows");
        } finally {
            stopped = true;
        }
    }

    /** Relays one batch, and returns whether to go on with the next one immediately. */
    private boolean relayBatch() {
        moreRows = false;
        boolean connected = outbox.client.state() == ConnectionState.CONNECTED;
        boolean statusDue = System.nanoTime() - nextStatusNanos >= 0;
        Lookup lookup = nextLookup.getAndSet(null);
        if (!connected && !statusDue && lookup == null) {
            return false;
        }
        try (Connection connection = outbox.database.getConnection()) {
            int networkTimeout = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MILLIS);
            try {
                atReadCommitted(connection, transaction -> {
                    locate(transaction, lookup);
                    if (connected) {
                        moveRows(transaction);
                    }
                });
                if (statusDue) {
                    atReadCommitted(connection, this::readStatus);
                }
            } finally {
                if (!connection.isClosed()) {
                    connection.setNetworkTimeout(Runnable::run, networkTimeout);
                }
            }
            return moreRows;
        } catch (SQLException | RuntimeException | Error e) {
            status = Optional.empty();
            nextStatusNanos = System.nanoTime();
            if (e instanceof SQLException failure
                    && String.valueOf(failure.getSQLState()).startsWith("42")) {
                location = null; // this class includes a missing table, which may have moved to another schema
            }
            if (lookup != null) {
                lookup.succeeded().complete(false);
            }
            if (!stopped) { // a later failure only means that the pool is closed
                failures.failed("cannot use the outbox table; will retry", e);
            }
            return false;
        }
    }

    /**
     * Runs work in a transaction. At a higher level, InnoDB would lock the gaps between the rows too, so producers could
     * not insert while the relay waits for the ensemble. PostgreSQL would fail concurrent relays.
     */
    private void atReadCommitted(Connection connection, Table.Work work) throws SQLException {
        if (Dialect.of(connection) == Dialect.POSTGRESQL) {
            // JDBC sets the level of the session, which a pooler such as PgBouncer passes on to its other clients.
            Table.inTransaction(connection, transaction -> {
                table.execute(transaction, "SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
                work.run(transaction);
            });
            return;
        }
        int isolation = connection.getTransactionIsolation();
        boolean differs = isolation != Connection.TRANSACTION_READ_COMMITTED;
        if (differs) {
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        }
        try {
            Table.inTransaction(connection, work);
        } finally {
            if (differs && !connection.isClosed()) {
                connection.setTransactionIsolation(isolation);
            }
        }
    }

    /**
     * Finds the table, and keeps to it as long as the database is the same. The schema of the connection does not count,
     * because a tenant may have left its own on it.
     */
    private void locate(Connection connection, @Nullable Lookup lookup) throws SQLException {
        OutboxLocation known = location;
        if (known == null || !(lookup == null ? known.isReachedBy(connection) : known.isConfirmedBy(connection))) {
            known = OutboxLocation.find(connection, outbox.table);
            location = known;
        }
        table = known.table;
        if (lookup != null) {
            lookup.succeeded().complete(true);
        }
    }

    private void moveRows(Connection connection) throws SQLException {
        List<Row> rows = lockRows(connection);
        List<CompletableFuture<String>> puts =
                rows.stream().map(this::putAsync).map(CallbackFuture::awaited).toList();
        // Wait once, instead of being woken for each reply. The puts end with the client's operation timeout.
        CompletableFuture.allOf(puts.toArray(CompletableFuture<?>[]::new))
                .exceptionally(handledBelow -> null)
                .join();
        List<Long> relayed = new ArrayList<>();
        List<Long> failed = new ArrayList<>();
        Set<String> accepting = new HashSet<>();
        for (int i = 0; i < rows.size(); i++) {
            Row row = rows.get(i);
            try {
                puts.get(i).join();
                relayed.add(row.id());
                accepting.add(row.queue());
            } catch (CompletionException e) {
                if (failed.isEmpty()) { // the log takes only one warning a minute
                    failures.warn("cannot put row " + row.id() + " of the outbox into the queue " + row.queue() + " ("
                            + e.getCause() + "); will retry");
                }
                failed.add(row.id());
            }
        }
        delete(connection, relayed);
        postpone(connection, failed);

        moreRows = rows.size() == BATCH_ROWS;
        rows.stream()
                .filter(row -> !row.isNew() && !accepting.contains(row.queue()))
                .forEach(row -> refusing.add(row.queue()));
        if (!refusing.isEmpty() && (!moreRows || refusing.size() > QUEUES_MAX)) {
            // The pass over the retries is complete. Pause them, because skipping a backlog is work for the database.
            refusing.clear();
            nextRetriesNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(BACKOFF_MILLIS_MIN);
        }
    }

    /** Locks a batch of new rows, followed by rows that are due for a retry. */
    private List<Row> lockRows(Connection connection) throws SQLException {
        boolean withRetries = System.nanoTime() - nextRetriesNanos >= 0;
        List<Object> parameters =
                new ArrayList<>(List.of(withRetries ? System.currentTimeMillis() : JdbcOutbox.NEW_ROW, outbox.chroot));
        parameters.addAll(refusing);
        String skipRefusing = refusing.isEmpty()
                ? ""
                : " AND (retry_at = " + JdbcOutbox.NEW_ROW + " OR queue_path NOT IN " + placeholders(refusing.size())
                        + ")";
        return table.query(
                connection,
                "SELECT " + Row.COLUMNS + " FROM " + table + " WHERE retry_at <= ? AND chroot = ?" + skipRefusing
                        + " ORDER BY retry_at, id LIMIT " + BATCH_ROWS + " FOR UPDATE SKIP LOCKED",
                Row::read,
                parameters.toArray());
    }

    private CompletableFuture<String> putAsync(Row row) {
        try {
            if (queues.size() >= QUEUES_MAX) {
                queues.clear(); // paths may come from application data, and a producer needs no closing
            }
            WorkQueue<byte[]> queue = queues.computeIfAbsent(
                    row.queue(),
                    path -> WorkQueue.on(
                            outbox.client,
                            path,
                            DataCodec.bytes(),
                            outbox.queueOptions.apply(path).withTraceContext(() -> traceOfPut)));
            traceOfPut = row.trace();
            return queue.putAsync(row.item(), Duration.ofMillis(Math.max(0, row.delayMillis() - row.ageMillis())));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void delete(Connection connection, List<Long> ids) throws SQLException {
        if (Dialect.of(connection) == Dialect.MYSQL) {
            // InnoDB may scan the table for a list of ids. A DELETE would then wait for the rows that others have
            // locked, whereas an UPDATE at READ COMMITTED skips them.
            List<Object[]> keys = ids.stream().map(id -> new Object[] {id}).toList();
            table.executeBatch(connection, "DELETE FROM " + table + " WHERE id = ?", keys);
        } else {
            executeOnRows(connection, ids, "DELETE FROM " + table);
        }
    }

    private void postpone(Connection connection, List<Long> ids) throws SQLException {
        // A backoff that is proportional to the age grows exponentially, without a count of attempts.
        String backoff =
                "GREATEST(" + BACKOFF_MILLIS_MIN + ", LEAST((? - created_at) / 2, " + BACKOFF_MILLIS_MAX + "))";
        long now = System.currentTimeMillis();
        executeOnRows(connection, ids, "UPDATE " + table + " SET retry_at = ? + " + backoff, now, now);
    }

    /** Runs a statement with a WHERE clause for the given rows. */
    private void executeOnRows(Connection connection, List<Long> ids, String sql, Object... parameters)
            throws SQLException {
        if (!ids.isEmpty()) {
            List<Object> all = new ArrayList<>(List.of(parameters));
            all.addAll(ids);
            table.execute(connection, sql + " WHERE id IN " + placeholders(ids.size()), all.toArray());
        }
    }

    private static String placeholders(int count) {
        return "(?" + ", ?".repeat(count - 1) + ")";
    }

    private void readStatus(Connection connection) throws SQLException {
        status =
                table
                        .query(connection, "SELECT COUNT(*), MIN(created_at) FROM " + table, OutboxRelay::statusOf)
                        .stream()
                        .findFirst();
        nextStatusNanos = System.nanoTime() + outbox.pollInterval.toNanos();
    }

    private static OutboxStatus statusOf(ResultSet row) throws SQLException {
        long rows = row.getLong(1);
        return new OutboxStatus(rows, rows == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(row.getLong(2))));
    }

    /**
     * Relays what has been committed, for at most five seconds, and stops. The remaining rows wait for another relay.
     */
    @Override
    public void close() {
        closing = true;
        wakeUp();
        try {
            thread.join(CLOSE_WAIT_MILLIS); // do not interrupt: that would close the files of an H2 database
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        stopped = true;
    }

    @Override
    public String toString() {
        return "OutboxRelay[" + outbox.table + "]";
    }
}
