package dev.baton.spring.lock;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LockNotAcquiredException;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.intercept.ResultCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task under a distributed lock. This is {@link ClusterLock} in code: the two exclude each other if the name and
 * the key match, and nested calls with the same lock share it. The starter provides the bean. Immutable and thread-safe.
 *
 * <pre>{@code
 * Receipt receipt = locks.call("orders", order.customerId(), () -> payments.settle(order));
 * boolean ran = locks.tryRun("reindex", catalog::run);
 * locks.run("accounts", LockTemplate.keys(from, to), () -> accounts.transfer(from, to, amount));
 * }</pre>
 *
 * <ul>
 *   <li><b>Names and keys:</b> a name is used as it is, without placeholders. A key has one of the types that
 *       {@link ClusterLock#key} allows, or is the result of {@link #keys}. Anything else, including null and a
 *       collection, causes an {@link IllegalArgumentException}.
 *   <li><b>Transactions:</b> begin them inside the task, where they are fenced and bypass JPA's second-level cache. A
 *       call inside a transaction fails with an {@link IllegalStateException}, unless that transaction is a read-write
 *       one that began under the same lock. In a web application with JPA, calls fail unless
 *       {@code spring.jpa.open-in-view} is set; set it to {@code false}.
 *   <li><b>Lock not acquired:</b> after the {@linkplain ClusterLock#timeout default wait} or
 *       {@linkplain #withTimeout another timeout}, the call throws a {@link LockNotAcquiredException} without running the task.
 *   <li><b>Lock lost:</b> the task's transaction rolls back, and the call throws a
 *       {@link dev.baton.recipes.LockLostException}. The task is not interrupted.
 *   <li><b>Threads:</b> the calling thread waits for the lock and runs the task, which can get its fencing token from
 *       {@link CurrentLease}. Whatever the task throws reaches the caller unchanged.
 *   <li><b>Futures:</b> if the task of {@code call} returns a {@code CompletionStage}, the lock is held until that
 *       completes, but transactions on other threads are not fenced. Other deferred results, such as a {@code Mono} or a {@code Stream}, cause an
 *       {@link IllegalStateException}. {@code run} and {@code tryRun} see no result, so their task must finish its
 *       work before it returns.
 * </ul>
 */
public class LockTemplate {
    private static final Keys NO_KEY = new Keys(List.of(""));

    private final Locker locker;
    private final @Nullable Duration timeout;

    /** Runs a task while holding the locks with the given registry keys, such as {@code orders:7}. */
    interface Locker {
        @Nullable
        Object invoke(List<String> locks, @Nullable Duration timeout, LeaseScope.Call task) throws Throwable;
    }

    /**
     * A task that can throw a checked exception.
     *
     * @param <T> the type of its result
     * @param <E> the exception that it throws to the caller
     */
    @FunctionalInterface
    public interface CheckedTask<T extends @Nullable Object, E extends Exception> {
        /** Does the work. */
        T call() throws E;
    }

    /** The keys of one call, each as the text that follows the lock's name. */
    private record Keys(List<String> suffixes) {}

    LockTemplate(Locker locker, @Nullable Duration timeout) {
        this.locker = locker;
        this.timeout = timeout;
    }

    /** Returns a stub for unit tests, which checks names, keys and results, and runs each task without locking anything. */
    public static LockTemplate withoutLocks() {
        return new LockTemplate((locks, timeout, task) -> task.run(), null);
    }

    /**
     * Returns a key that selects several locks, like {@link ClusterLock#keys}: one for each argument, and for each
     * element of a collection or an array. An element that is itself a list is one key. All callers acquire them in the same order. If there are no elements at all,
     * the task runs without a lock.
     */
    public static Object keys(Object... keys) {
        List<String> suffixes = new ArrayList<>();
        for (Object key : keys) {
            LockKeys.textsOf(key).forEach(text -> suffixes.add(":" + text));
        }
        return new Keys(suffixes);
    }

    /**
     * Returns a template whose calls, including {@code tryRun}, wait this long for all their locks together. See
     * {@link ClusterLock#timeout}.
     *
     * @throws IllegalArgumentException if the timeout is negative
     */
    public LockTemplate withTimeout(Duration timeout) {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("the lock timeout must not be negative: " + timeout);
        }
        return new LockTemplate(locker, timeout);
    }

    /** Runs a task under the lock for a key, and returns its result. */
    public <T extends @Nullable Object> T call(String name, Object key, Supplier<T> task) {
        return callChecked(name, key, task::get);
    }

    /** Like {@link #call(String, Object, Supplier)}, for a lock without a key. */
    public <T extends @Nullable Object> T call(String name, Supplier<T> task) {
        return callChecked(name, task::get);
    }

    /**
     * Like {@link #call(String, Object, Supplier)}, for a task with a checked exception. It is a separate method because
     * Kotlin, which does not need it, cannot infer the type of the exception.
     */
    public <T extends @Nullable Object, E extends Exception> T callChecked(
            String name, Object key, CheckedTask<T, E> task) throws E {
        return this.<T, E>invoke(name, key, timeout, () -> {
            T result = task.call();
            if (!(result instanceof CompletionStage)) {
                ResultCheck.checkValue(
                        "the task under the lock " + name,
                        result,
                        "Return the finished result, or a CompletableFuture, for example from Mono.toFuture().");
            }
            return result;
        });
    }

    /** Like {@link #callChecked(String, Object, CheckedTask)}, for a lock without a key. */
    public <T extends @Nullable Object, E extends Exception> T callChecked(String name, CheckedTask<T, E> task)
            throws E {
        return callChecked(name, NO_KEY, task);
    }

    /** Runs a task under the lock for a key. */
    public void run(String name, Object key, Runnable task) {
        invoke(name, key, timeout, () -> {
            task.run();
            return null;
        });
    }

    /** Like {@link #run(String, Object, Runnable)}, for a lock without a key. */
    public void run(String name, Runnable task) {
        run(name, NO_KEY, task);
    }

    /**
     * Runs a task unless the lock for a key is busy. Waits for another holder only {@link #withTimeout}, but
     * always waits up to {@code baton.operation-timeout} for the server's reply.
     *
     * @return false if the task did not run because another caller held the lock
     * @throws LockNotAcquiredException if the servers are unavailable, or if the task itself throws it
     */
    public boolean tryRun(String name, Object key, Runnable task) {
        AtomicBoolean started = new AtomicBoolean();
        try {
            invoke(name, key, Objects.requireNonNullElse(timeout, Duration.ZERO), () -> {
                started.set(true);
                task.run();
                return null;
            });
        } catch (LockNotAcquiredException e) {
            if (started.get() || !e.isBusy()) {
                throw e;
            }
        }
        return started.get();
    }

    /** Like {@link #tryRun(String, Object, Runnable)}, for a lock without a key. */
    public boolean tryRun(String name, Runnable task) {
        return tryRun(name, NO_KEY, task);
    }

    @SuppressWarnings({"unchecked", "NullAway", "TypeParameterUnusedInFormals"}) // T and E are those of the task
    private <T extends @Nullable Object, E extends Throwable> T invoke(
            String name, Object key, @Nullable Duration limit, LeaseScope.Call task) throws E {
        List<String> locks = locksOf(name, key);
        try {
            return (T) locker.invoke(locks, limit, task);
        } catch (Throwable e) {
            throw (E) e;
        }
    }

    private static List<String> locksOf(String name, Object key) {
        // An annotation resolves the placeholder, so sharing a constant with one would select two different locks.
        if (name.isBlank() || name.contains("${")) {
            throw new IllegalArgumentException(
                    "the lock name '" + name + "' is empty or has a placeholder. Pass the resolved name.");
        }
        // Either guess would let two callers run together who expect to exclude each other.
        if (key instanceof Collection) {
            throw new IllegalArgumentException("the key of the lock " + name + " is a collection. To lock each"
                    + " element, pass LockTemplate.keys(collection). For one lock on a pair, pass a + \":\" + b.");
        }
        List<String> suffixes = key instanceof Keys keys ? keys.suffixes() : List.of(":" + LockKeys.textOf(key));
        return suffixes.stream().map(name::concat).map(KeyMapping::checked).toList();
    }
}
