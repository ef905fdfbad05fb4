package dev.baton.spring.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Runs a method under a distributed lock, which only one caller at a time can hold across all instances of all
 * applications.
 *
 * <pre>{@code
 * @ClusterLock(name = "orders", key = "#id")
 * @Transactional
 * public void ship(long id) { ... }
 * }</pre>
 *
 * <ul>
 *   <li><b>Transactions:</b> the lock is acquired before the method's transaction begins and released after the commit
 *       or rollback, so the next holder sees all changes. A call from within a read-write transaction fails with an
 *       {@link IllegalStateException}, unless it is not reactive and its caller holds the same lock. A transaction that
 *       needs several locks lists them in {@link #keys}. The call also fails in a {@code @TransactionalEventListener}
 *       without {@code @Async}, and if a read-write method would join a read-only transaction. Startup fails if the
 *       method itself is such a listener. A method with {@code Propagation.REQUIRES_NEW} or {@code NOT_SUPPORTED} is
 *       accepted, but commits independently of its caller. Use the latter if the lock does not guard the caller's data.
 *   <li><b>JPA:</b> the method's transactions bypass the second-level cache. In a web application with JPA, startup fails unless
 *       {@code spring.jpa.open-in-view} is set; set it to {@code false}.
 *   <li><b>Method security</b> runs before the lock is acquired, unless the application orders it after the bean's
 *       transaction or cache advice.
 *   <li><b>Lock not acquired:</b> the method does not run, and the caller gets a {@link LockNotAcquiredException}.
 *       A {@link QueueListener} gets its item again later, and loses an attempt only if the server refuses the lock.
 *   <li><b>Lock lost:</b> the transaction rolls back if the client cannot prove before the commit that it holds the
 *       lock, and the caller gets a {@link dev.baton.recipes.LockLostException}. A method without a transaction gets
 *       it from its next fenced write, or else runs to completion before it is thrown.
 *   <li><b>Fencing:</b> a holder can still pause right before its commit. The database fence keeps its JDBC or JPA
 *       writes from overlapping with its successor's. For other resources, use {@link CurrentLease#fencingToken()}.
 *   <li><b>Threads:</b> the calling thread waits for the lock and runs the method.
 *   <li><b>Futures:</b> if the method returns a {@code CompletableFuture} or a {@code CompletionStage}, the lock is
 *       held until that completes, even if the caller cancels the returned future.
 *   <li><b>Publishers:</b> if the method returns a {@code Mono} or another reactive type, no thread blocks. Each
 *       subscription acquires the lock, calls the method on Reactor's {@code boundedElastic} scheduler, and releases
 *       the lock when the result terminates or is cancelled. The lease is in the Reactor context; see
 *       {@link CurrentLease}.
 *   <li><b>Coroutines:</b> a Kotlin {@code suspend} function holds the lock until its coroutine completes, even if it
 *       is cancelled. This requires {@code kotlinx-coroutines-reactor} and {@code kotlin-reflect}.
 *   <li><b>Other deferred results</b>, such as a {@code Future}, a {@code Stream} or a {@code DeferredResult}, are
 *       rejected at startup, because their work would continue without the lock.
 *   <li><b>Nested calls:</b> a method can call methods with the same lock on the same thread, in the same coroutine or
 *       in the publisher that it returns. They share the lock, so they do not exclude each other.
 * </ul>
 *
 * <p>This is the same lock that the {@code LockRegistry} returns for the key {@code name} or {@code name:key}.
 *
 * <p>The annotation is applied through a Spring proxy, so startup fails if the method is private, static or final, or
 * if its class is final. It also fails if the bean has no proxy, or calls the method on {@code this} without holding the
 * same lock and passing its key on unchanged. To lock there, or only part of a method, use {@code LockTemplate}.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective
public @interface ClusterLock {
    /** The name of the lock. Placeholders, as in {@code ${shop.region}-orders}, are resolved once at startup. */
    String name();

    /**
     * A SpEL expression that selects the data to lock, as in {@code @Cacheable}: {@code #id}, {@code #order.id},
     * {@code #p0}, {@code #root.methodName}. Calls with different keys run concurrently. By default, all calls share
     * one lock.
     *
     * <p>The value must be text, a whole number, a {@code UUID}, an enum, a {@code java.time} value without a zone
     * (including {@code Instant}), or a list of these that the expression writes out: <code>{#country, #phone}</code>
     * identifies a single lock. The same goes for the operands of {@code +}. For any other value, including {@code null}
     * and a collection from an argument, the call throws an {@link IllegalArgumentException}. Use {@link #keys} for a
     * collection, and unwrap an identifier class, as in {@code #id.value}. The text {@code name:key} can have up to
     * 10,000 characters.
     */
    String key() default "";

    /**
     * Expressions like {@link #key} for a method that needs several locks, such as {@code {"#from", "#to"}}. An
     * expression that yields a collection or an array, such as {@code #ids}, selects a lock for each element. If there
     * are no elements at all, the method runs without a lock. Cannot be combined with {@code key}.
     *
     * <p>Each lock is the one that {@code key} selects for the same value. Duplicates are ignored, and all callers
     * acquire the locks in the same order, so they cannot deadlock unless they already hold other locks. The method runs
     * only with all of its locks, and its transactions are fenced with each of them.
     *
     * <p>Each lock has its own fencing token, so {@link CurrentLease#fencingToken()} throws if there are several. To get
     * the token of one key, call a method that locks only this key: it shares the lock.
     */
    String[] keys() default {};

    /**
     * The maximum time to wait for the lock, or for all {@link #keys} together, such as {@code 500ms}, {@code 10s} or a
     * placeholder. With {@code 0s}, the call fails instead of waiting for another holder, but still waits up to
     * {@code baton.operation-timeout} for the server's reply.
     *
     * <p>By default, a call waits for ten seconds. Work that nobody would retry waits for two session timeouts if that is
     * longer, so that it outlasts the lock of a crashed instance. This applies to each lock on the thread of a
     * {@link ClusterScheduled} or Quartz job, or of a method with {@code @Async}, {@code @Scheduled} or
     * {@code @TransactionalEventListener}.
     */
    String timeout() default "";
}
