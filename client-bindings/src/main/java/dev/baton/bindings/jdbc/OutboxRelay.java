package dev.baton.bindings.jdbc;

import dev.baton.bindings.jdbc.BacklogMachine.Found;
import dev.baton.bindings.jdbc.BacklogMachine.Outcome;
import dev.baton.bindings.jdbc.BacklogMachine.Plan;
import dev.baton.bindings.jdbc.BacklogMachine.Scan;
import dev.baton.bindings.jdbc.BacklogMachine.Turn;
import dev.baton.bindings.jdbc.RelayMachine.Round;
import dev.baton.bindings.jdbc.RelayMachine.Stop;
import dev.baton.bindings.jdbc.RelayMachine.Wait;
import dev.baton.client.BatonClient;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.queue.DueWork;
import dev.baton.recipes.queue.WorkQueueConsumer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Moves the committed items of a {@link JdbcOutbox} to their queues, on a daemon thread of its own. Thread-safe.
 *
 * <p>In one transaction, the relay locks a batch of rows, puts their items and deletes them. Other relays skip those
 * rows until the transaction ends. A batch has at most 12 MiB, unless a single item has more than 4 MiB. The thread uses
 * at most one connection, and locks no rows while its client is disconnected.
 *
 * <p>While a queue is full, its rows stay in the table, and get its room oldest first. A row that fails for a reason of
 * its own is retried with a backoff of up to 30 seconds. Neither holds up other rows.
 *
 * <p>In a second transaction, which never waits for the ensemble, the relay moves due tasks and delayed items to the
 * outbox. It checks for them at each poll, after a {@linkplain #wakeUp wake-up}, and at the next due time that it has
 * seen, but at most every 50 milliseconds.
 */
public final class OutboxRelay implements AutoCloseable {
    private static final long CLOSE_WAIT_MILLIS = 5_000;

    private final BatonClient client;
    private final OutboxLocator locator;
    private final InstantSource clock;
    private final FailureLog failures;

    /** Has its own limit, so that an outage of the database does not hide that the relay could not use it anyway. */
    private final FailureLog refusals;

    private final Thread thread = OutboxLocator.newThread(this::run, "baton-outbox");
    private final BlockingQueue<Boolean> wakeUps = new ArrayBlockingQueue<>(1);

    private final AtomicBoolean pollRequested = new AtomicBoolean();

    private volatile boolean closing;
    private volatile boolean stopped;
    private volatile Optional<OutboxStatus> status = Optional.empty();

    // confined to the relay's thread, which only executes the commands of the machine
    private final RelayMachine machine;
    private final RelayQueues queues;

    private OutboxRelay(JdbcOutbox outbox) {
        this.client = outbox.client;
        this.locator = outbox.locator;
        this.clock = outbox.clock;
        this.failures = new FailureLog(SafeLogger.of(OutboxRelay.class), outbox.table());
        this.refusals = new FailureLog(SafeLogger.of(OutboxRelay.class), outbox.table());
        this.machine = new RelayMachine(outbox.pollInterval.toNanos(), System.nanoTime());
        this.queues = new RelayQueues(outbox);
    }

    static OutboxRelay start(JdbcOutbox outbox) {
        OutboxRelay relay = new OutboxRelay(outbox);
        relay.thread.start();
        return relay;
    }

    /** Makes the relay look for rows now instead of at its next poll. Call it after a commit. Does not block. */
    public void wakeUp() {
        var unused = wakeUps.offer(true); // one pending wake-up is enough
    }

    /**
     * Returns the state of the tables as of the last poll, or an empty value if the relay could not read them or is
     * closed. Does not block.
     */
    public Optional<OutboxStatus> lastKnownStatus() {
        return stopped ? Optional.empty() : status;
    }

    /**
     * For tests: delivers everything that is due by the {@linkplain JdbcOutbox#withClock outbox's clock}, and waits until
     * the given consumers have finished their items, including the tasks that their handlers schedule for now. An item is
     * finished once it is acknowledged or a dead letter, so this waits for retries, which follow the real time. It does not
     * wait for the items of a paused queue.
     *
     * @throws AssertionError after the timeout. It names the unfinished items and their errors
     */
    public void deliverDue(Duration timeout, WorkQueueConsumer... consumers) {
        DueWork.assertFinished(timeout, List.of(consumers), this::pollIfUndelivered);
    }

    private List<String> pollIfUndelivered() {
        List<String> undelivered = new ArrayList<>();
        try {
            Table.inTransaction(locator.database, connection -> {
                OutboxTable table = locator.forProducer(connection, "a test");
                undelivered.addAll(table.describeUndelivered(connection, clock.instant()));
            });
        } catch (SQLException e) {
            throw new IllegalStateException(
                    "cannot read the table " + locator.named.table() + ": " + e.getMessage(), e);
        }
        if (!undelivered.isEmpty()) {
            pollRequested.set(true);
            wakeUp();
        }
        return undelivered;
    }

    private void run() {
        try (ListenerRegistration _ = client.addConnectionStateListener(_ -> wakeUp())) {
            for (long waitNanos = 0; !stopped; ) {
                if (wakeUps.poll(waitNanos, TimeUnit.NANOSECONDS) != null) {
                    machine.wokenUp();
                }
                if (pollRequested.getAndSet(false)) {
                    machine.pollNow(System.nanoTime());
                }
                if (closing) {
                    machine.close(System.nanoTime());
                }
                waitNanos = 0;
                switch (machine.next(System.nanoTime(), client.state() == ConnectionState.CONNECTED)) {
                    case Round round -> execute(round);
                    case Wait(long nanos) -> waitNanos = nanos;
                    case Stop _ -> stopped = true;
                }
            }
        } catch (InterruptedException e) {
            failures.warn("the relay was interrupted and has stopped; other instances relay its rows");
        } finally {
            stopped = true;
        }
    }

    private void execute(Round round) {
        try (Connection connection = locator.database.getConnection();
                NetworkTimeout _ = NetworkTimeout.set(connection, OutboxLocator.NETWORK_TIMEOUT)) {
            OutboxTable table = locator.forRelay(connection);
            if (round.relaysBatch()) {
                relayBatch(connection, table);
            }
            if (round.movesTasks()) {
                atReadCommitted(connection, table, transaction -> moveTasks(transaction, table, round));
            }
        } catch (SQLException | RuntimeException | Error e) {
            status = Optional.empty();
            machine.failed(System.nanoTime());
            locator.failed(e);
            SQLException refusal = OutboxLocator.refusalIn(e);
            if (refusal != null) {
                refusals.warn("the relay moves no rows, because " + refusal.getMessage());
            } else if (!stopped) { // a later failure only means that the pool is closed
                failures.failed("cannot use the outbox's tables; will retry", e);
            }
        }
    }

    private void relayBatch(Connection connection, OutboxTable table) throws SQLException {
        BacklogMachine backlog = machine.backlog;
        Optional<Turn> turn = backlog.nextTurn(System.nanoTime());
        int room = turn.map(held -> queues.room(held.queue())).orElse(0);
        List<Scan> scans = backlog.scans(turn, room, System.nanoTime());
        if (scans.isEmpty()) {
            return;
        }
        atReadCommitted(connection, table, transaction -> {
            List<Found> found = new ArrayList<>();
            for (Scan scan : scans) {
                found.add(Found.of(scan, table.lock(transaction, scan, System.currentTimeMillis())));
            }
            Plan plan = backlog.plan(found, room);
            Map<Long, Outcome> outcomes = queues.put(plan.offered(), table.items(transaction, plan.offered()));
            table.apply(transaction, backlog.settle(plan, outcomes, System.nanoTime()), System.currentTimeMillis());
        });
    }

    private void moveTasks(Connection connection, OutboxTable table, Round round) throws SQLException {
        if (round.readsStatus()) { // before the move, which should hold its locks only briefly
            long nowMillis = clock.instant().toEpochMilli();
            status = Optional.of(table.status(connection, nowMillis, System.currentTimeMillis() - nowMillis));
        }
        Instant now = clock.instant();
        // This ignores due rows that another transaction has locked. If they stay, a later move finds them.
        long dueMillis = table.tasks().firstDueAfter(connection, now.toEpochMilli());
        int moved = table.tasks().moveDue(connection, now);
        long untilDueNanos = TimeUnit.MILLISECONDS.toNanos(
                dueMillis - Math.max(0, clock.instant().toEpochMilli()));
        machine.moved(round, moved, moved >= TaskTable.MOVE_ROWS, untilDueNanos, System.nanoTime());
    }

    /**
     * Runs work in a transaction. At a higher level, InnoDB would lock the gaps between the rows too, so producers could
     * not insert while the relay waits for the ensemble. PostgreSQL would fail concurrent relays.
     */
    private static void atReadCommitted(Connection connection, OutboxTable table, Table.Work work) throws SQLException {
        Dialect.of(connection).atReadCommitted(connection, table.table(), work);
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
        return "OutboxRelay[" + locator.named.table() + "]";
    }
}
