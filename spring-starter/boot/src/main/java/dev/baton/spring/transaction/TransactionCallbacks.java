package dev.baton.spring.transaction;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The callbacks of one transaction. Deferred work cannot simply use Spring's: in a messaging transaction, Spring accepts
 * none, or runs them when a method that has joined the database transaction returns. Requires spring-tx.
 *
 * @param tracked null for the transaction that Spring regards as current
 */
public record TransactionCallbacks(@Nullable TrackedTransaction tracked) {
    /** Returns those of each transaction that this thread's work can join, innermost first, if they accept callbacks. */
    public static List<TransactionCallbacks> current() {
        List<TransactionCallbacks> all = new ArrayList<>();
        TrackedTransaction innermost = TrackedTransaction.innermost();
        // Spring's own serve a manager that is not tracked, and a method that has joined an ended transaction.
        if ((innermost == null || innermost.state() == TransactionState.ENDED)
                && TransactionSynchronizationManager.isSynchronizationActive()) {
            all.add(new TransactionCallbacks(null));
        }
        TrackedTransaction.bound().stream()
                .takeWhile(transaction -> transaction.state() != TransactionState.ENDED)
                .forEach(transaction -> all.add(new TransactionCallbacks(transaction)));
        return all;
    }

    public void add(TransactionSynchronization callback) {
        if (tracked == null) {
            TransactionSynchronizationManager.registerSynchronization(callback);
        } else {
            tracked.register(callback);
        }
    }

    public <T> Stream<T> ofType(Class<T> type) {
        return (tracked == null ? TransactionSynchronizationManager.getSynchronizations() : tracked.callbacks())
                .stream().filter(type::isInstance).map(type::cast);
    }
}
