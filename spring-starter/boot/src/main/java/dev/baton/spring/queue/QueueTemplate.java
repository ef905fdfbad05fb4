package dev.baton.spring.queue;

import dev.baton.recipes.queue.WorkQueue;
import dev.baton.spring.transaction.CallKind;
import dev.baton.spring.transaction.TransactionState;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Adds items to the queues that {@link dev.baton.spring.annotation.QueueListener} methods consume. Thread-safe.
 *
 * <pre>{@code
 * queues.put("orders", order);
 * }</pre>
 *
 * <p>A queue is a name below {@code /queues}, or an absolute path. A {@code byte[]} is stored as is, a {@code String}
 * as UTF-8, and any other payload as JSON from the application's Jackson mapper.
 *
 * <p>An item from {@link #put} stays in the queue if the surrounding transaction rolls back, and a listener can get it
 * before that transaction commits. {@link #putAfterCommit} avoids both.
 */
public class QueueTemplate {
    private final WorkQueues queues;
    private final @Nullable Outbox outbox;

    /** Hides the outbox's class, which needs spring-jdbc. */
    interface Outbox {
        void put(String queue, byte[] item, Duration delay);
    }

    QueueTemplate(WorkQueues queues, @Nullable Outbox outbox) {
        this.queues = queues;
        this.outbox = outbox;
    }

    /**
     * Adds an item immediately.
     *
     * @return the item's id
     * @throws dev.baton.client.error.BatonException in the same cases as {@link WorkQueue#put(Object)}
     */
    public String put(String queue, Object payload) {
        return put(queue, payload, Duration.ZERO);
    }

    /**
     * Adds a delayed item, which listeners receive only after the delay; see {@link WorkQueue#put(Object, Duration)}.
     */
    public String put(String queue, Object payload, Duration delay) {
        return queues.put(queue, queues.encode(payload), delay);
    }

    /**
     * Adds an item after this thread's transaction has committed, and not at all if it rolls back. If there is no
     * transaction, or only a reactive one, the item does not wait for a commit. The payload is serialized during this
     * call.
     *
     * <p>With {@code baton.outbox.enabled=true}, this method writes a row in the transaction. It never waits for the
     * ensemble, and every committed item reaches the queue at least once.
     *
     * <p>Without the outbox, the item is lost if the process dies after the commit, or if the put fails. The caller of
     * the transactional method then gets the exception, although the transaction has committed. The transaction also
     * keeps its database connection while the put waits for the ensemble.
     *
     * @throws IllegalStateException if the outbox is enabled, but the transaction is not one of its database, or is
     *     routed to another database than the one that the relay reads
     */
    public void putAfterCommit(String queue, Object payload) {
        putAfterCommit(queue, payload, Duration.ZERO);
    }

    /**
     * Like {@link #putAfterCommit(String, Object)}, but with a delay. It starts with this call if the outbox is
     * enabled, and otherwise after the commit.
     */
    public void putAfterCommit(String queue, Object payload, Duration delay) {
        // Report bad arguments now, while the transaction can still roll back.
        var unused = queues.raw(queue);
        if (delay.isNegative()) {
            throw new IllegalArgumentException("delay is " + delay.toMillis() + "ms; it must not be negative");
        }
        byte[] item = queues.encode(payload);
        if (outbox != null) {
            outbox.put(queue, item, delay);
            return;
        }
        Runnable put = () -> queues.put(queue, item, delay);
        if (!CallKind.PUT.isDeferredIn(TransactionState.current()) || !PendingPuts.defer(put)) {
            put.run();
        }
    }

    /**
     * Returns the underlying queue of serialized payloads, for access to its status and dead letters. Do not close it.
     */
    public WorkQueue<byte[]> queue(String queue) {
        return queues.raw(queue);
    }
}
