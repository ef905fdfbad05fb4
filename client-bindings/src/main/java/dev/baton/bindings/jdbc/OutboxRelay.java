package dev.baton.bindings.jdbc;

import dev.baton.bindings.jdbc.internal.outbox.RelayDriver;
import dev.baton.recipes.queue.DueWork;
import dev.baton.recipes.queue.WorkQueueConsumer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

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
    private final RelayDriver driver;

    OutboxRelay(RelayDriver driver) {
        this.driver = driver;
    }

    /** Makes the relay look for rows now instead of at its next poll. Call it after a commit. Does not block. */
    public void wakeUp() {
        driver.wakeUp();
    }

    /**
     * Returns the state of the tables as of the last poll, or an empty value if the relay could not read them or is
     * closed. Does not block.
     */
    public Optional<OutboxStatus> lastKnownStatus() {
        return driver.lastKnownStatus().map(status -> new OutboxStatus(status.rows(), status.oldest()));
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
        DueWork.assertFinished(timeout, List.of(consumers), driver::pollIfUndelivered);
    }

    /**
     * Relays what has been committed, for at most five seconds, and stops. The remaining rows wait for another relay.
     */
    @Override
    public void close() {
        driver.close();
    }

    @Override
    public String toString() {
        return "OutboxRelay[" + driver.table() + "]";
    }
}
