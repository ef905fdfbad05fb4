package dev.baton.spring.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.LockTimeoutException;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.annotation.LockNotAcquiredException;
import dev.baton.spring.transaction.CallKind;
import dev.baton.spring.transaction.TransactionState;
import java.time.Duration;
import java.util.List;

/**
 * The locks that one call of a method or a task needs.
 *
 * @param subject what runs under the locks, for messages
 * @param paths the paths of the locks, in the order of their acquisition; not empty
 * @param timeout how long the call waits for all of them together; zero if it does not wait
 * @param adviceIfBusy a sentence for the exception after that wait, or an empty string
 */
record LockRequest(
        String subject,
        BatonClient client,
        List<String> paths,
        Duration timeout,
        LockOptions options,
        String adviceIfBusy) {
    /** Returns a lock that skips the check of {@link CallKind#MUTEX}, which {@link #check} replaces. */
    Mutex mutex(String path) {
        return Mutex.on(RecipeContext.withoutLockCheck(client), path, options);
    }

    /** Returns how long to wait for one of the locks. The result is positive, so that a free lock is still acquired. */
    Duration timeLeft(String path, long startNanos) {
        if (path.equals(paths.get(0))) {
            return timeout;
        }
        Duration left = timeout.minusMillis((System.nanoTime() - startNanos) / 1_000_000);
        return left.isNegative() || left.isZero() ? Duration.ofMillis(1) : left;
    }

    /** Returns the exception for a call that does not wait and finds a lock taken. */
    LockNotAcquiredException busy(String path) {
        return new LockNotAcquiredException(subject, path, true, null);
    }

    /** Returns the exception for a failed acquisition. */
    LockNotAcquiredException failed(String path, Throwable cause) {
        boolean busy = cause instanceof LockTimeoutException timedOut && timedOut.isBusy();
        return new LockNotAcquiredException(subject, path, busy, cause, busy ? adviceIfBusy : "");
    }

    /** Rejects the acquisition of a lock in a transaction that could commit after the release. */
    void check(CallKind kind, TransactionState state, String path) {
        kind.check(state, "cannot acquire the lock " + path + ": " + subject);
    }
}
