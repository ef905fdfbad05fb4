package dev.baton.spring.queue;

import dev.baton.spring.transaction.TransactionCallbacks;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * The pending puts of one transaction. They share a single synchronization, because Spring skips the remaining
 * synchronizations when one throws.
 */
final class PendingPuts implements TransactionSynchronization {
    private static final Logger LOG = LoggerFactory.getLogger(QueueTemplate.class);

    private final List<Runnable> puts = new ArrayList<>();
    private final Map<Object, Integer> putsAtSavepoint = new IdentityHashMap<>();

    /**
     * Defers a put until the innermost transaction has committed. Returns false if that is too late: after the end,
     * Spring accepts callbacks only during {@code afterCommit} and in a method that joins the transaction.
     */
    static boolean defer(Runnable put) {
        List<TransactionCallbacks> transactions = TransactionCallbacks.current();
        if (transactions.isEmpty()) {
            return false;
        }
        PendingPuts pending =
                transactions.get(0).ofType(PendingPuts.class).findAny().orElse(null);
        if (pending == null) {
            pending = new PendingPuts();
            transactions.get(0).add(pending);
        }
        return pending.puts.add(put);
    }

    @Override
    public void savepoint(Object savepoint) {
        putsAtSavepoint.put(savepoint, puts.size());
    }

    @Override
    public void savepointRollback(Object savepoint) {
        // Discard the puts made since the savepoint. A savepoint that was not recorded predates the first put, so
        // rolling back to it discards all of them.
        puts.subList(Math.min(puts.size(), putsAtSavepoint.getOrDefault(savepoint, 0)), puts.size())
                .clear();
    }

    @Override
    public void afterCommit() {
        List<Runnable> due = List.copyOf(puts);
        puts.clear();
        RuntimeException failure = null;
        for (Runnable put : due) {
            try {
                put.run();
            } catch (RuntimeException e) {
                if (failure == null) {
                    failure = e;
                } else if (failure != e) {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void afterCompletion(int status) {
        if (status == STATUS_COMMITTED) {
            // Run any remaining puts. Another synchronization may have added some after afterCommit() ran, or may have
            // thrown an exception that made Spring skip afterCommit().
            afterCommit();
        } else if (status == STATUS_UNKNOWN && !puts.isEmpty()) {
            LOG.error("the outcome of a transaction is unknown, so its {} queue items were not added", puts.size());
        }
    }
}
