package dev.baton.spring.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Calls a method for each item of a {@link dev.baton.recipes.queue.WorkQueue}, at least once.
 *
 * <pre>{@code
 * @QueueListener(value = "orders", concurrency = "4", maxAttempts = "5")
 * void ship(Order order) { ... }
 * }</pre>
 *
 * <ul>
 *   <li><b>Parameters:</b> the payload, a {@link dev.baton.recipes.queue.WorkItem} of it, or both. The item provides
 *       the attempt number. A {@code byte[]} is passed as is, a {@code String} is read as UTF-8, and any other type is
 *       deserialized by the application's Jackson mapper.
 *   <li><b>Outcome:</b> the item is acknowledged when the method returns, or when the {@code Future} or
 *       {@code CompletionStage} that it returns has completed. After an exception it is retried, and becomes a dead
 *       letter after the last attempt. By default, that takes about three hours.
 *   <li><b>Locks:</b> if the method's own {@link ClusterLock} is busy or the servers are unavailable, the item
 *       is redelivered later, and the attempt does not count. Other items overtake it. After a wait has timed out, the
 *       listener waits at most 50 ms for its locks, for five times as long as that wait. A lock that an ACL forbids, an
 *       invalid key and a {@link LockNotAcquiredException} from inside the method are ordinary failures.
 *   <li><b>Transactions:</b> the call goes through the bean's proxy, so a {@code @Transactional} method commits before
 *       the acknowledgment. The item is the {@link CurrentLease}, so the database fence applies.
 *       In a transaction, {@code WorkItem.ack()} takes effect when the method ends, and only if the transaction has
 *       committed. {@code fail} and {@code release} take effect immediately, and the transaction then rolls back.
 *   <li><b>Graceful shutdown:</b> listeners start when the application is ready, and keep the JVM alive. On shutdown, they stop taking items,
 *       and running calls get {@code spring.lifecycle.timeout-per-shutdown-phase} to finish. After that they are
 *       interrupted, and their items are redelivered even if they return normally. That attempt does not count.
 * </ul>
 *
 * <p>All attributes support {@code ${placeholders}}. Startup fails if the method is not a valid listener. With
 * {@code baton.listeners.enabled=false}, this instance takes no items.
 *
 * @see dev.baton.spring.queue.QueueTemplate
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Reflective(QueueListenerHints.class)
public @interface QueueListener {
    /** The queue: a name below {@code /queues}, or an absolute path. All applications share these names. */
    String value();

    /**
     * The number of items that this instance processes concurrently, each on its own thread, which also waits for a
     * returned future. The threads are virtual if {@code spring.threads.virtual.enabled} is true.
     */
    String concurrency() default "1";

    /**
     * The maximum number of attempts per item; see {@link dev.baton.recipes.queue.WorkQueueOptions#withMaxAttempts}.
     */
    String maxAttempts() default "15";

    /** The delay before the first retry, such as {@code 500ms}. It doubles with each further failure. */
    String backoff() default "1s";

    /** The maximum delay between retries. The default is one hour, or {@link #backoff} if that is longer. */
    String maxBackoff() default "";

    /** The maximum number of dead letters; see {@link dev.baton.recipes.queue.WorkQueueOptions#withMaxDeadLetters}. */
    String maxDeadLetters() default "1000";
}
