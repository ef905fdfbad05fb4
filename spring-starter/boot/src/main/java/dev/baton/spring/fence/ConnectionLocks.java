package dev.baton.spring.fence;

import dev.baton.bindings.jdbc.internal.databases.Databases;
import dev.baton.bindings.jdbc.internal.databases.SqlErrors;
import dev.baton.bindings.jdbc.internal.fence.AdvisoryFence;
import dev.baton.bindings.jdbc.internal.fence.Progress;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of the {@link AdvisoryFence} on one borrowed connection, unless they are done, or the database refuses
 * them. {@link ConnectionFence} decides when.
 */
final class ConnectionLocks {
    private final Connection connection;
    private final FencedSource source;
    private final AdvisoryFence fence;

    /** Whether the locks need a transaction and end with it, as on PostgreSQL. */
    final boolean endWithTransaction;

    private final List<AdvisoryFence.Share> shares = new ArrayList<>();
    private final Set<FencedLease> shared = new HashSet<>();

    /** The leases of the last pass. */
    private Set<FencedLease> passed = Set.of();

    private @Nullable SQLException refusal;

    ConnectionLocks(Connection connection, FencedSource source) throws SQLException {
        this.connection = connection;
        this.source = source;
        this.fence = source.fences.fence;
        this.endWithTransaction = Databases.hasTransactionLocks(connection);
        FencedSource.Refusal known =
                source.refusals.isEmpty() ? null : source.refusals.get(Databases.keyOf(connection));
        this.refusal = known != null && known.isRecent() ? known.cause() : null;
    }

    /** Returns why the database cannot be fenced, if that has shown. */
    @Nullable
    SQLException refusal() {
        return refusal;
    }

    void pass(Collection<ThreadLease> leases, Progress progress) throws SQLException {
        for (ThreadLease one : leases) {
            if (!passed.contains(one.lease()) && !shared.contains(one.lease())) {
                attempt(leases, due -> {
                    fence.pass(connection, due, progress);
                    passed = Set.copyOf(due);
                });
                return;
            }
        }
    }

    /**
     * Shares the locks that the connection does not have yet.
     *
     * @param isolation the level that the application has set on the connection, if any
     */
    void share(Collection<ThreadLease> leases, Progress progress, @Nullable Integer isolation) throws SQLException {
        attempt(leases, due -> {
            boolean keepsSnapshot =
                    isolation == null ? source.keepsSnapshots : isolation > Connection.TRANSACTION_READ_COMMITTED;
            if (keepsSnapshot && endWithTransaction && progress.empty()) {
                fence.pass(connection, due, progress); // the share would notice too, but has to begin again then
            }
            AdvisoryFence.Share share = fence.share(connection, due, progress);
            shares.add(share);
            shared.addAll(due);
            if (isolation == null && progress.empty()) {
                source.keepsSnapshots = share.tookSnapshot();
            }
        });
    }

    boolean isSharing() {
        return !shares.isEmpty();
    }

    /** Frees the locks of the session, and forgets those of the transaction. */
    void release() {
        shares.forEach(AdvisoryFence.Share::release);
        shares.clear();
        shared.clear();
    }

    @FunctionalInterface
    private interface Step {
        void run(List<FencedLease> due) throws SQLException;
    }

    private void attempt(Collection<ThreadLease> leases, Step step) throws SQLException {
        Set<FencedLease> due = new LinkedHashSet<>();
        for (ThreadLease one : leases) {
            if (!shared.contains(one.lease()) && !one.hasLapsed()) {
                due.add(one.lease());
            }
        }
        if (due.isEmpty() || refusal != null) {
            return;
        }
        try {
            step.run(List.copyOf(due));
            source.hasWorked = true;
        } catch (LockLostException e) {
            if (leases.stream().noneMatch(one -> due.contains(one.lease()) && one.hasLapsed())) {
                throw e;
            }
            attempt(leases, step);
        } catch (SQLException e) {
            // A warehouse may speak MySQL's protocol without its error codes. Elsewhere, such an error is an outage.
            boolean imitation = source.manager == null && !source.hasWorked && SqlErrors.isUnclassified(e);
            if (!(e instanceof SQLFeatureNotSupportedException) && !imitation) {
                throw e;
            }
            refusal = e;
            source.refusals.put(Databases.keyOf(connection), new FencedSource.Refusal(e, System.nanoTime()));
        }
    }
}
