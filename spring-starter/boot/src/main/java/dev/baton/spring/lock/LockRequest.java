package dev.baton.spring.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.event.ConnectionState;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.LockTimeoutException;
import dev.baton.spring.annotation.LockNotAcquiredException;
import dev.baton.spring.intercept.GuardedCall;
import dev.baton.spring.intercept.Transactions;
import java.time.Duration;

/**
 * The lock that one call of a method needs.
 *
 * @param method the method, for messages
 * @param path the path of the lock
 * @param timeout how long the call waits for it; zero if it does not wait
 */
record LockRequest(String method, String path, Duration timeout, LockOptions.Layout layout) {
    /** Returns the exception for a call that does not wait and finds the lock taken. */
    LockNotAcquiredException busy() {
        return new LockNotAcquiredException(method, path, true, null);
    }

    /** Returns the exception for a failed acquisition. */
    LockNotAcquiredException failed(BatonClient client, Throwable cause) {
        // a call that does not wait can only time out because no server answers
        boolean busy = cause instanceof LockTimeoutException
                && !timeout.isZero()
                && client.state() == ConnectionState.CONNECTED;
        return new LockNotAcquiredException(method, path, busy, cause);
    }

    /** Rejects a call from inside a transaction, unless the method begins a new one. */
    void requireOwnTransaction(GuardedCall call) {
        if (!Transactions.isBegunBy(call)) {
            throw new IllegalStateException(
                    method + " is called in a transaction, which would commit after the lock " + path
                            + " is released. Put @ClusterLock on the method that begins the transaction, or let"
                            + " this method begin its own with Propagation.REQUIRES_NEW.");
        }
    }
}
