package dev.baton.bindings.jdbc.internal.outbox;

import dev.baton.bindings.jdbc.internal.databases.NetworkTimeout;
import dev.baton.bindings.jdbc.internal.databases.OutboxDialect;
import dev.baton.bindings.jdbc.internal.databases.Table;
import dev.baton.bindings.jdbc.internal.outbox.BacklogMachine.Found;
import dev.baton.bindings.jdbc.internal.outbox.BacklogMachine.Outcome;
import dev.baton.bindings.jdbc.internal.outbox.BacklogMachine.Plan;
import dev.baton.bindings.jdbc.internal.outbox.BacklogMachine.Scan;
import dev.baton.bindings.jdbc.internal.outbox.BacklogMachine.Turn;
import dev.baton.bindings.jdbc.internal.outbox.RelayMachine.Round;
import dev.baton.bindings.jdbc.internal.outbox.RelayMachine.Stop;
import dev.baton.bindings.jdbc.internal.outbox.RelayMachine.Wait;
import dev.baton.client.BatonClient;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import java.sql.Connection;
import java.sql.SQLException;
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

/** The thread behind an {@code OutboxRelay}, which executes the commands of a {@link RelayMachine}. Thread-safe. */
public final class RelayDriver {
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
    private volatile Optional<OutboxTable.Status> status = Optional.empty();

    // confined to the relay's thread, which only executes the commands of the machine
    private final RelayMachine machine;
    private final RelayQueues queues;

    private RelayDriver(RelaySettings settings) {
        this.client = settings.client();
        this.locator = settings.locator();
        this.clock = settings.clock();
        this.failures = new FailureLog(SafeLogger.of(RelayDriver.class), table());
        this.refusals = new FailureLog(SafeLogger.of(RelayDriver.class), table());
        this.machine = new RelayMachine(settings.pollInterval().toNanos(), System.nanoTime());
        this.queues = new RelayQueues(settings);
    }

    public static RelayDriver start(RelaySettings settings) {
        RelayDriver relay = new RelayDriver(settings);
        relay.thread.start();
        return relay;
    }

    public String table() {
        return locator.named.table().name();
    }

    public void wakeUp() {
        var unused = wakeUps.offer(true); // one pending wake-up is enough
    }

    public Optional<OutboxTable.Status> lastKnownStatus() {
        return stopped ? Optional.empty() : status;
    }

    /** Describes what is due and still in the tables. If there is any, the relay polls now. */
    public List<String> pollIfUndelivered() {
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
        OutboxDialect.of(connection).atReadCommitted(connection, table.table(), work);
    }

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
}
