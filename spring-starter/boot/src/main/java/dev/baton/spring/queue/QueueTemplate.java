package dev.baton.spring.queue;

import dev.baton.recipes.queue.WorkQueue;
import dev.baton.spring.workqueue.WorkQueues;
import java.time.Duration;
import java.util.function.Supplier;
import org.springframework.util.ClassUtils;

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
 * <p>The queue does not participate in database transactions. An item from {@link #put} stays in the queue if the
 * surrounding transaction rolls back, and a listener can get it before that transaction commits.
 * {@link #putAfterCommit} avoids both.
 */
public class QueueTemplate {
    private static final boolean TRANSACTIONS = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            QueueTemplate.class.getClassLoader());

    private final WorkQueues queues;

    QueueTemplate(WorkQueues queues) {
        this.queues = queues;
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
        return queues.preparePut(queue, payload, delay).get();
    }

    /**
     * Adds an item after this thread's transaction has committed, and not at all if it rolls back. If there is no
     * transaction, or only a reactive one, the item is added immediately. The payload is serialized during this call.
     *
     * <p>The commit and the put are not atomic. If the process dies between them, the item is lost. If the put fails,
     * the caller of the transactional method gets the exception, although the transaction has committed.
     */
    public void putAfterCommit(String queue, Object payload) {
        putAfterCommit(queue, payload, Duration.ZERO);
    }

    /** Like {@link #putAfterCommit(String, Object)}, but with a delay that starts after the commit. */
    public void putAfterCommit(String queue, Object payload, Duration delay) {
        Supplier<String> prepared = queues.preparePut(queue, payload, delay);
        Runnable put = () -> {
            String unused = prepared.get();
        };
        if (!TRANSACTIONS || !PendingPuts.defer(put)) {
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
