package dev.baton.spring.shedlock;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.RequestInterruptedException;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.internal.PathNames;
import dev.baton.spring.transaction.CallKind;
import dev.baton.spring.transaction.DeferredRelease;
import dev.baton.spring.transaction.LockCheck;
import dev.baton.spring.transaction.TransactionState;
import dev.baton.spring.transaction.Transactions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * A ShedLock provider whose locks are tied to the client's session. Thread-safe.
 *
 * <ul>
 *   <li>If an instance dies, another one can run the task after the session timeout, without waiting for
 *       {@code lockAtMostFor}.
 *   <li>The client releases the lock after {@code lockAtMostFor} even if the task is still running, as ShedLock
 *       requires.
 *   <li>No instance runs the task again before {@code lockAtLeastFor} has elapsed, even if the first instance exits
 *       earlier. This duration is stored in a persistent znode next to the lock, and is measured by the servers' clocks
 *       only. Any instance deletes the znode in the background once it has expired.
 *   <li>If a task ends inside a Spring transaction, its lock is released after that transaction, so that the next run
 *       sees its changes.
 *   <li>If the client cannot prove that it still holds the lock, a Spring transaction of the thread that acquired it
 *       rolls back with a {@link dev.baton.recipes.LockLostException}. This does not apply if {@code lockAtMostFor} has
 *       released the lock, or to a transaction that begins after {@code lockAtMostFor} or after the task has ended.
 *   <li>The default database fence covers the thread's transactions, until the lock is released.
 * </ul>
 *
 * <p>New code does not need ShedLock: {@link dev.baton.spring.annotation.LeaderOnly} and
 * {@link dev.baton.spring.annotation.ClusterScheduled} offer more features.
 */
public final class BatonLockProvider implements ExtensibleLockProvider, AutoCloseable {
    private final BatonClient client;
    private final String root;
    private final MinimumCleaner cleaner;

    /**
     * Creates a provider without contacting a server.
     *
     * @param root the parent path of all locks, such as {@code /shedlock/orders}. Applications with the same root share
     *     their lock names
     */
    public BatonLockProvider(BatonClient client, String root) {
        this.client = client;
        this.root = root;
        this.cleaner = new MinimumCleaner(client, root);
    }

    /**
     * Stops deleting expired znodes in the background, which otherwise goes on until the client is closed. Does not
     * affect any lock. Spring calls this method on a bean.
     */
    @Override
    public void close() {
        cleaner.close();
    }

    /**
     * Acquires the lock if it is free, without waiting.
     *
     * @throws dev.baton.client.error.BatonException if no server answers
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration task) {
        String path = PathNames.child(root, PathNames.encode(task.getName()));
        cleaner.start();
        if (defersRelease()) {
            DeferredRelease.runNow(path); // otherwise, a second run in this transaction would be skipped
        }
        try {
            // Do not refuse a transaction. Depending on the order of two advisors, it encloses a @Transactional task.
            boolean inTransaction = TransactionState.outsideTests() != TransactionState.NONE;
            LockHandle handle = Mutex.on(inTransaction ? RecipeContext.withoutLockCheck(client) : client, path)
                    .tryAcquire()
                    .orElse(null);
            if (handle == null) {
                return Optional.empty();
            }
            boolean acquired = false;
            try {
                if (isMinimumOver(path, handle)) {
                    writeMinimum(path, task.getLockAtLeastFor());
                    acquired = true;
                }
            } finally {
                if (!acquired) {
                    handle.release();
                }
            }
            if (!acquired) {
                return Optional.empty();
            }
            Runnable stopCheck = Transactions.areAvailable() ? LockCheck.start(this, client, handle) : () -> {};
            return Optional.of(new HeldLock(path, handle, stopCheck, task.getLockAtMostUntil()));
        } catch (RequestInterruptedException e) {
            // The scheduler is shutting down, so the task is skipped. The interrupt flag is still set.
            return Optional.empty();
        }
    }

    private static boolean defersRelease() {
        return CallKind.RELEASE.isDeferredIn(TransactionState.outsideTests());
    }

    /**
     * Returns whether the previous run's {@code lockAtLeastFor} had elapsed when this client created its lock znode.
     */
    private boolean isMinimumOver(String path, LockHandle handle) {
        NodeData minimum;
        try {
            minimum = client.getData(path + MinimumCleaner.SUFFIX);
        } catch (NoNodeException e) {
            return true;
        }
        return client.exists(handle.participantPath())
                .filter(own -> own.ctime() >= MinimumCleaner.endOf(minimum))
                .isPresent();
    }

    /** Stores {@code lockAtLeastFor} before the task starts, since the process can die at any time. */
    private void writeMinimum(String path, Duration lockAtLeastFor) {
        if (!lockAtLeastFor.isZero()) {
            byte[] millis = Long.toString(lockAtLeastFor.toMillis()).getBytes(StandardCharsets.US_ASCII);
            client.create(path + MinimumCleaner.SUFFIX, millis, CreateOptions.DEFAULT.withOverwrite());
            cleaner.cleanAfter(lockAtLeastFor.toMillis());
        }
    }

    private CompletableFuture<Void> releaseAt(LockHandle handle, Runnable stopCheck, Instant time) {
        CompletableFuture<Void> due = new CompletableFuture<>();
        RecipeContext.Timer timer = RecipeContext.of(client)
                .scheduleWhileOpen(Duration.between(Instant.now(), time), () -> {
                    if (due.complete(null)) {
                        stopCheck.run();
                        handle.release();
                    }
                });
        due.whenComplete((done, cancellation) -> timer.cancel());
        RecipeContext.of(client).keepSessionUntil(due); // unlocking cancels it
        return due;
    }

    /** The lock held for one run of a task. */
    private final class HeldLock implements SimpleLock {
        private final String path;
        private final LockHandle handle;
        private final Runnable stopCheck;

        /** The timer that releases the lock after {@code lockAtMostFor}, unless it is cancelled first. */
        private final CompletableFuture<Void> end;

        HeldLock(String path, LockHandle handle, Runnable stopCheck, Instant until) {
            this.path = path;
            this.handle = handle;
            this.stopCheck = stopCheck;
            this.end = releaseAt(handle, stopCheck, until);
        }

        @Override
        public void unlock() {
            stopCheck.run();
            if (defersRelease()) {
                DeferredRelease.register(path, /* veto= */ null, status -> release());
            } else {
                release();
            }
        }

        private void release() {
            end.cancel(false);
            handle.release();
        }

        @Override
        public Optional<SimpleLock> extend(Duration lockAtMostFor, Duration lockAtLeastFor) {
            // Cancel the timer last, so that lockAtMostFor still ends a lock that cannot be extended.
            if (!handle.isHeld() || end.isDone() || !end.cancel(false)) {
                return Optional.empty();
            }
            HeldLock extended =
                    new HeldLock(path, handle, stopCheck, Instant.now().plus(lockAtMostFor));
            try {
                writeMinimum(path, lockAtLeastFor);
            } catch (RequestInterruptedException e) {
                // Return the extended lock despite the interrupt, or the caller could not unlock it. The interrupt flag
                // is still set.
            }
            return Optional.of(extended);
        }
    }
}
