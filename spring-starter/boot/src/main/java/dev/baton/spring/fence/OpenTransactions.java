package dev.baton.spring.fence;

import dev.baton.recipes.FencedLease;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;

/** The open read-write transactions of the current thread, on the transaction managers that have a fence. */
final class OpenTransactions {
    @SuppressWarnings("ThreadLocalUsage") // one for each application, and set only during a transaction
    private final ThreadLocal<@Nullable List<Open>> ofThread = new ThreadLocal<>();

    /**
     * A read-write transaction that is open on the current thread.
     *
     * @param leases the leases that fence the transaction; empty if it began outside any annotated method
     */
    private record Open(TransactionExecution transaction, FenceTable table, List<FencedLease> leases) {}

    void add(TransactionExecution transaction, FenceTable table, List<FencedLease> leases) {
        List<Open> open = current();
        open.add(new Open(transaction, table, leases));
        ofThread.set(open);
    }

    void remove(TransactionExecution transaction) {
        List<Open> open = current();
        open.removeIf(one -> one.transaction().equals(transaction));
        if (open.isEmpty()) {
            ofThread.remove();
        }
    }

    /** Returns how many open transactions have locked this lease's row in the given table. */
    int count(FenceTable table, FencedLease lease) {
        return (int) current().stream()
                .filter(one -> one.leases().contains(lease) && one.table().sharesRowsWith(table, lease))
                .count();
    }

    /** Returns whether the innermost transaction began without the fence of this lease. */
    boolean isUnfenced(FencedLease lease) {
        List<Open> open = current();
        return !open.isEmpty() && !open.get(open.size() - 1).leases().contains(lease);
    }

    private List<Open> current() {
        List<Open> open = ofThread.get();
        if (open == null) {
            return new ArrayList<>();
        }
        // Drop completed transactions that we never heard about: Spring skips the remaining listeners if one of them
        // throws.
        open.removeIf(one -> one.transaction().isCompleted());
        return open;
    }
}
