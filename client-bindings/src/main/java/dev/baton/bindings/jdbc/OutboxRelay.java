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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Moves the committed items of a {@link JdbcOutbox} to their queues, on a daemon thread of its own. Thread-safe.
 *
 * <p>In one transaction, the relay locks a batch of rows, puts their items and deletes them. Other relays skip those
 * rows until the transaction ends. A relay uses at most one connection, and locks no rows while its client is
 * disconnected. If a put fails, for example because the queue is full, the row stays and is retried with a backoff of
 * up to 30 seconds. Such rows hold up neither new rows nor those of other queues.
 *
 * <p>In a second transaction, which never waits for the ensemble, the relay moves due tasks and delayed items to the
 * outbox. It checks for them at each poll, after a {@linkplain #wakeUp wake-up}, and at the next due time that it has
 * seen, but at most every 50 milliseconds.
 */
public final class OutboxRelay implements AutoCloseable {
    /** Also bounds the memory of a batch, since each item fits into a frame. */
    private static final int BATCH_ROWS = 50;

    /** Keeps a stream of commits or of due times from adding a transaction each. */
    private static final long CHECK_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int QUEUES_MAX = 100;
    private static final long BACKOFF_MILLIS_MIN = 500;
    private static final long BACKOFF_MILLIS_MAX = 30_000;
    private static final long CLOSE_WAIT_MILLIS = 5_000;
    private static final long LOOKUP_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Longer than the query timeout, so that it ends only the wait for a database that has gone silent. */
    private static final Duration NETWORK_TIMEOUT = Duration.ofSeconds(90);

    private final JdbcOutbox outbox;
    private final FailureLog failures;

    /** Has its own limit, so that an outage of the database does not hide that its tables need an upgrade. */
    private final FailureLog refusals;

    private final Thread thread = new Thread(this::run, "baton-outbox");
    private final BlockingQueue<Boolean> wakeUps = new ArrayBlockingQueue<>(1);
    private final long checkGapNanos;

    /** Whether there has been a wake-up since the last check for tasks. A busy relay does not read {@link #wakeUps}. */
    private volatile boolean woken;

    private volatile boolean closing;
    private volatile boolean stopped;
    private volatile Optional<OutboxStatus> status = Optional.empty();

    /** Set if the latest failure came from tables that need an upgrade, for the thread that starts it. */
    private volatile @Nullable OutdatedTableException outdated;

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
    private long nextPollNanos = System.nanoTime();
    private long nextCheckNanos = nextPollNanos;
    private long earliestCheckNanos = nextPollNanos;
    private long nextPassNanos = nextPollNanos;
    private boolean passWanted;
    private @Nullable RetryPass pass;
    private boolean moreRows;

    @SuppressWarnings("ArrayRecordComponent") // rows are never compared
    private record Row(long id, String queue, byte[] item, String trace, long retryAt) {
        static final String COLUMNS = "id, queue_path, payload, trace_context, retry_at";

        static Row read(ResultSet row) throws SQLException {
            return new Row(row.getLong(1), row.getString(2), row.getBytes(3), row.getString(4), row.getLong(5));
        }
    }

    /** One pass over the retries and moved tasks that were due when it began, in the order of their {@code retry_at}. */
    private static final class RetryPass {
        final long to = System.currentTimeMillis();
        long from = JdbcOutbox.NEW_ROW + 1;

        /** The queues whose backlog is skipped, to get to that of other queues. */
        final Set<String> refusing = new HashSet<>();

        /** Takes note of a batch, and returns whether the pass goes on. */
        boolean advance(List<Row> batch, Set<Long> failed) {
            // Go by the majority: a full queue accepts a few items whenever its consumers have made room, and one item
            // that is too large says nothing about its queue.
            Map<String, Integer> balance = new HashMap<>();
            for (Row row : batch) {
                balance.merge(row.queue(), failed.contains(row.id()) ? -1 : 1, Integer::sum);
                from = row.retryAt();
            }
            balance.values().removeIf(accepted -> accepted >= 0);
            refusing.addAll(balance.keySet());
            return batch.size() == BATCH_ROWS && refusing.size() <= QUEUES_MAX;
        }
    }

    private OutboxRelay(JdbcOutbox outbox) {
        this.outbox = outbox;
        this.table = outbox.table;
        this.checkGapNanos = Math.min(CHECK_GAP_NANOS, outbox.pollInterval.toNanos());
        this.failures = new FailureLog(SafeLogger.of(OutboxRelay.class), table.name());
        this.refusals = new FailureLog(SafeLogger.of(OutboxRelay.class), table.name());
    }

    static OutboxRelay start(JdbcOutbox outbox) {
        OutboxRelay relay = new OutboxRelay(outbox);
        relay.thread.setDaemon(true);
        Lookup first = relay.requestLookup();
        relay.thread.start();
        var unused = await(first); // if it fails, puts use the table's plain name until a later round succeeds
        OutdatedTableException outdated = relay.outdated;
        if (outdated != null) {
            relay.close();
            throw new IllegalStateException("cannot start the relay: " + outdated.getMessage(), outdated);
        }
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
        throw new IllegalStateException("cannot use the outbox for " + queue + ", because the connection leads to"
                + " another database than the one in which the relay reads " + outbox.table + ". The likely cause is a"
                + " routing data source, for tenants or read replicas. Make the call in a read-write transaction on the"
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
        woken = true;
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
                if (runRound(last)) {
                    continue;
                }
                if (last) {
                    return;
                }
                long nanos = nanosUntilCheck();
                wakeUps.poll(awaitsPass() ? Math.min(nanos, until(nextPassNanos)) : nanos, TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            failures.warn("the relay was interrupted and has stopped; other instances relay its rows");
        } finally {
            stopped = true;
        }
    }

    private long nanosUntilCheck() {
        return until(woken ? earliestCheckNanos : nextCheckNanos);
    }

    private boolean awaitsPass() {
        return passWanted && isConnected();
    }

    private boolean isConnected() {
        return outbox.client.state() == ConnectionState.CONNECTED;
    }

    private static long until(long deadlineNanos) {
        return deadlineNanos - System.nanoTime();
    }

    /** Relays a batch, checks for due tasks if it is time, and returns whether to go on immediately. */
    private boolean runRound(boolean last) {
        moreRows = false;
        boolean connected = isConnected();
        boolean check = last || nanosUntilCheck() <= 0;
        Lookup lookup = nextLookup.getAndSet(null);
        if (!connected && !check && lookup == null) {
            return false;
        }
        if (check) {
            woken = false;
            passWanted = true;
        }
        try (Connection connection = outbox.database.getConnection();
                NetworkTimeout unused = NetworkTimeout.set(connection, NETWORK_TIMEOUT)) {
            atReadCommitted(connection, transaction -> {
                locate(transaction, lookup);
                if (connected) {
                    relayRows(transaction);
                }
            });
            // Tasks are moved without the ensemble too, so that those that are overdue show in the status.
            if (check) {
                atReadCommitted(connection, this::checkTasks);
            }
            return moreRows || (awaitsPass() && until(nextPassNanos) <= 0);
        } catch (SQLException | RuntimeException | Error e) {
            status = Optional.empty();
            passWanted = false;
            nextPollNanos = System.nanoTime();
            earliestCheckNanos = nextPollNanos + checkGapNanos;
            nextCheckNanos = nextPollNanos + outbox.pollInterval.toNanos();
            if (e instanceof SQLException failure
                    && String.valueOf(failure.getSQLState()).startsWith("42")) {
                location = null; // this class includes a missing table, which may have moved to another schema
            }
            // The starter's data source makes the same check, and wraps the exception.
            OutdatedTableException refusal = e instanceof OutdatedTableException own
                    ? own
                    : e.getCause() instanceof OutdatedTableException cause ? cause : null;
            outdated = refusal;
            if (lookup != null) {
                lookup.succeeded().complete(false);
            }
            if (refusal != null) {
                refusals.warn("the relay moves no rows, because " + refusal.getMessage());
            } else if (!stopped) { // a later failure only means that the pool is closed
                failures.failed("cannot use the outbox's tables; will retry", e);
            }
            return false;
        }
    }

    /** Moves due tasks to the outbox, reads the status once for each poll, and sets the time of the next check. */
    private void checkTasks(Connection connection) throws SQLException {
        if (until(nextPollNanos) <= 0) {
            readStatus(connection); // before the move, which should hold its locks only briefly
            nextPollNanos = System.nanoTime() + outbox.pollInterval.toNanos();
        }
        TaskTable tasks = new TaskTable(table, outbox.chroot);
        long nowMillis = System.currentTimeMillis();
        long nowNanos = System.nanoTime();
        // This ignores due rows that another transaction has locked. If they stay, a later check finds them.
        long dueMillis = tasks.firstDueAfter(connection, nowMillis);
        // Leave new rows at least half of the next batch. Without the ensemble, rows would pile up ahead of them.
        int moved = tasks.moveDue(connection, nowMillis, isConnected() ? BATCH_ROWS / 2 : 0);
        passWanted |= moved > 0;
        moreRows |= moved > 0;
        if (moved >= TaskTable.MOVE_ROWS) {
            earliestCheckNanos = nowNanos;
            nextCheckNanos = nowNanos;
        } else {
            long waitNanos = Math.min(nextPollNanos - nowNanos, TimeUnit.MILLISECONDS.toNanos(dueMillis - nowMillis));
            earliestCheckNanos = nowNanos + checkGapNanos;
            nextCheckNanos = nowNanos + Math.max(checkGapNanos, waitNanos);
        }
    }

    /**
     * Runs work in a transaction. At a higher level, InnoDB would lock the gaps between the rows too, so producers could
     * not insert while the relay waits for the ensemble. PostgreSQL would fail concurrent relays.
     */
    private void atReadCommitted(Connection connection, Table.Work work) throws SQLException {
        Dialect.of(connection).atReadCommitted(connection, table, work);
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

    /** Puts a batch of new rows and a batch of retries, so that neither kind can starve the other. */
    private void relayRows(Connection connection) throws SQLException {
        List<Row> newRows = lockRows(connection, JdbcOutbox.AHEAD_OF_NEW_ROWS, JdbcOutbox.NEW_ROW, Set.of());
        if (pass == null && passWanted && until(nextPassNanos) <= 0) {
            pass = new RetryPass();
            passWanted = false;
        }
        RetryPass current = pass;
        List<Row> retries =
                current == null ? List.of() : lockRows(connection, current.from, current.to, current.refusing);
        Set<Long> failed = putRows(
                connection, Stream.concat(retries.stream(), newRows.stream()).toList());
        if (current != null && !current.advance(retries, failed)) {
            pass = null;
            // Pause before the next pass, because skipping a backlog is work for the database.
            long pauseMillis = current.refusing.isEmpty() ? 0 : BACKOFF_MILLIS_MIN;
            nextPassNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMillis);
        }
        moreRows = newRows.size() == BATCH_ROWS || pass != null;
    }

    /** Locks a batch of the rows whose {@code retry_at} is in a range, except those of the given queues. */
    private List<Row> lockRows(Connection connection, long from, long to, Set<String> skipped) throws SQLException {
        List<Object> parameters = new ArrayList<>(List.of(from, to, outbox.chroot));
        parameters.addAll(skipped);
        String skip = skipped.isEmpty() ? "" : " AND queue_path NOT IN " + Table.placeholders(skipped.size());
        return table.query(
                connection,
                "SELECT " + Row.COLUMNS + " FROM " + table + " WHERE retry_at BETWEEN ? AND ? AND chroot = ?" + skip
                        + " ORDER BY retry_at, id LIMIT " + BATCH_ROWS + " FOR UPDATE SKIP LOCKED",
                Row::read,
                parameters.toArray());
    }

    /** Puts the items of locked rows, and deletes or postpones each row. Returns the ids of those that have failed. */
    private Set<Long> putRows(Connection connection, List<Row> rows) throws SQLException {
        List<CompletableFuture<String>> puts =
                rows.stream().map(this::putAsync).map(CallbackFuture::awaited).toList();
        // Wait once, instead of being woken for each reply. The puts end with the client's operation timeout.
        CompletableFuture.allOf(puts.toArray(CompletableFuture<?>[]::new))
                .exceptionally(handledBelow -> null)
                .join();
        List<Long> relayed = new ArrayList<>();
        List<Long> failed = new ArrayList<>();
        for (int i = 0; i < rows.size(); i++) {
            Row row = rows.get(i);
            try {
                puts.get(i).join();
                relayed.add(row.id());
            } catch (CompletionException e) {
                if (failed.isEmpty()) { // the log takes only one warning a minute
                    failures.warn("cannot put row " + row.id() + " of the outbox into the queue " + row.queue() + " ("
                            + e.getCause() + "); will retry");
                }
                failed.add(row.id());
            }
        }
        table.deleteRows(connection, relayed);
        postpone(connection, failed);
        return Set.copyOf(failed);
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
            return queue.putAsync(row.item());
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void postpone(Connection connection, List<Long> ids) throws SQLException {
        // A backoff that is proportional to the age grows exponentially, without a count of attempts.
        String backoff =
                "GREATEST(" + BACKOFF_MILLIS_MIN + ", LEAST((? - created_at) / 2, " + BACKOFF_MILLIS_MAX + "))";
        long now = System.currentTimeMillis();
        table.executeOnRows(connection, ids, "UPDATE " + table + " SET retry_at = ? + " + backoff, now, now);
    }

    private void readStatus(Connection connection) throws SQLException {
        status =
                table
                        .query(connection, "SELECT COUNT(*), MIN(created_at) FROM " + table, OutboxRelay::statusOf)
                        .stream()
                        .findFirst();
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
