package dev.baton.spring.annotation;

import dev.baton.recipes.FencedLease;
import dev.baton.spring.intercept.LeaseScope;

/**
 * Provides the lease and fencing token to a method annotated with {@link ClusterLock}, {@link LeaderOnly},
 * {@link ClusterScheduled} or {@link QueueListener}, and to a task of {@code LockTemplate}.
 *
 * <pre>{@code
 * invoices.save(invoice, CurrentLease.fencingToken());
 * }</pre>
 *
 * <p>The lease is available on the thread that invokes the method, and throughout a Kotlin {@code suspend} function.
 * Read the token before you start other threads. Operators of a {@code Mono} or {@code Flux} can run on any thread, so
 * they must read the lease from the Reactor context, where its key is {@code FencedLease.class}:
 *
 * <pre>{@code
 * Mono.deferContextual(context -> invoices.save(invoice, context.get(FencedLease.class).fencingToken()))
 * }</pre>
 *
 * <p>The lease of a method with several {@linkplain ClusterLock#keys keys} covers all of them, but has no single token.
 *
 * <p>A unit test that runs without Spring provides a lease with {@link TestLease}.
 */
public final class CurrentLease {
    private CurrentLease() {}

    /**
     * Returns the fencing token of the innermost annotated method on this thread.
     *
     * @throws IllegalStateException if this thread is not running an annotated method, or the method has several locks
     */
    public static long fencingToken() {
        return get().fencingToken();
    }

    /**
     * Returns the lease of the innermost annotated method on this thread: a lock, a leadership, a job run or a queue
     * item.
     *
     * @throws IllegalStateException if this thread is not running an annotated method
     */
    public static FencedLease get() {
        LeaseScope scope = LeaseScope.current();
        if (scope == null) {
            throw new IllegalStateException(
                    "this thread is not running a method with @ClusterLock, @LeaderOnly, @ClusterScheduled or"
                            + " @QueueListener, or a task of LockTemplate. Call the method through its Spring bean, and read the token before you"
                            + " start other threads. In a Reactor operator, get the lease from the context under the key"
                            + " FencedLease.class. In a unit test, provide one with TestLease.open.");
        }
        return scope.whole();
    }
}
