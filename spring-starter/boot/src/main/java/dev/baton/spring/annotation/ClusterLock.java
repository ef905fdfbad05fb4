package dev.baton.spring.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Runs a method under a lock that one caller at a time can hold, among all instances of all applications.
 *
 * <pre>{@code
 * @ClusterLock(name = "orders", key = "#id")
 * @Transactional
 * public void ship(long id) { ... }
 * }</pre>
 *
 * <ul>
 *   <li><b>Order:</b> the client acquires the lock before the method's transaction begins, and releases it after the
 *       commit or the rollback. So the next holder sees all changes. A call inside a transaction of the caller fails
 *       with an {@link IllegalStateException}. It works if the method begins a new transaction with
 *       {@code Propagation.REQUIRES_NEW}.
 *   <li><b>No lock:</b> the method does not run, and the caller gets a {@link LockNotAcquiredException}.
 *   <li><b>Loss:</b> the transaction rolls back if the client cannot prove before the commit that it holds the lock. The
 *       caller gets a {@link dev.baton.recipes.LockLostException}. A method without a transaction completes, and then
 *       the caller gets this exception.
 *   <li><b>Fencing token:</b> {@link CurrentLease#fencingToken()} returns it inside the method.
 *   <li><b>Threads:</b> the calling thread waits for the lock and runs the method.
 *   <li><b>Futures:</b> if the method returns a {@code CompletionStage}, the lock stays held until the stage completes.
 *   <li><b>Publishers:</b> if the method returns a {@code Mono} or another reactive type, no thread waits. Each
 *       subscription acquires the lock, calls the method, and releases the lock at the end.
 *   <li><b>Nested calls:</b> a method can call methods with the same lock on the same thread.
 * </ul>
 *
 * <p>The lock is the one that the {@code LockRegistry} has for the key {@code name} or {@code name:key}.
 *
 * <p>Spring calls the method through a proxy. So the start of the application fails if the method is private, static or
 * final, or if its class is final. A call from the same object does not acquire the lock, and the start logs a warning
 * about it.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective
public @interface ClusterLock {
    /** The name of the lock. It can contain placeholders: {@code ${shop.region}-orders}. */
    String name();

    /**
     * An expression for the part of the data that the lock protects, as in {@code @Cacheable}: {@code #id},
     * {@code #order.id}, {@code #p0}, {@code #root.methodName}. Calls with different keys run at the same time. The
     * default is one lock for all calls.
     */
    String key() default "";

    /** How long a call waits for the lock at most: {@code 500ms}, {@code 10s} or a placeholder. */
    String timeout() default "10s";
}
