package dev.baton.spring.transaction;

import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;

/** Releases a lock after the transactions in which it was used, so that the next holder sees them. Requires spring-tx. */
public final class DeferredRelease implements TransactionSynchronization {
    private final String path;
    private final @Nullable Runnable veto;
    private @Nullable IntConsumer release;

    private DeferredRelease(String path, @Nullable Runnable veto, @Nullable IntConsumer release) {
        this.path = path;
        this.veto = veto;
        this.release = release;
    }

    /**
     * Defers a release.
     *
     * @param veto runs before each commit, and throws if the lock was lost; null for a lock without that check
     * @param release gets the status of {@link #afterCompletion}
     */
    public static void register(String path, @Nullable Runnable veto, IntConsumer release) {
        // With several managers, the holder may have written in any of their transactions. The outermost ends last.
        List<TransactionCallbacks> transactions = TransactionCallbacks.current();
        for (int i = 0; i < transactions.size(); i++) {
            transactions.get(i).add(new DeferredRelease(path, veto, i == transactions.size() - 1 ? release : null));
        }
    }

    /** Releases the lock at a path early, if only the current transactions keep it, and none has to check it. */
    public static void runNow(String path) {
        pendingIn(TransactionCallbacks.current().stream())
                .filter(deferred -> deferred.veto == null && deferred.path.equals(path))
                .forEach(deferred -> deferred.afterCompletion(STATUS_UNKNOWN));
    }

    /** Returns the paths of the registry locks that this thread has unlocked, but its transactions still keep. */
    public static Stream<String> keptRegistryLocks() {
        // A suspended transaction keeps its locks too.
        Stream<TransactionCallbacks> tracked = TrackedTransaction.all().stream().map(TransactionCallbacks::new);
        return pendingIn(Stream.concat(tracked, TransactionCallbacks.current().stream()))
                .filter(deferred -> deferred.veto != null && new ThreadLock(deferred.path).holdCount() == 0)
                .map(deferred -> deferred.path)
                .distinct();
    }

    private static Stream<DeferredRelease> pendingIn(Stream<TransactionCallbacks> transactions) {
        return transactions.flatMap(one -> one.ofType(DeferredRelease.class)).filter(one -> one.release != null);
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        if (veto != null) {
            veto.run();
        }
    }

    @Override
    public void afterCompletion(int status) {
        IntConsumer due = release;
        release = null;
        if (due != null) {
            due.accept(status);
        }
    }
}
