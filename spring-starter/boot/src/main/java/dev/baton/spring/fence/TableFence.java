package dev.baton.spring.fence;

import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.bindings.jdbc.internal.databases.SqlErrors;
import dev.baton.recipes.FencedLease;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.jdbc.ManagedDataSource;
import dev.baton.spring.transaction.TrackedTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.jdbc.UncategorizedSQLException;

/** Fences each new transaction in the fence table, with all leases that the current thread holds. */
final class TableFence extends ManagerFence {
    private final FenceTable table;

    TableFence(ManagedDataSource managed, FenceTable table) {
        super(managed);
        this.table = table;
    }

    @Override
    List<FencedLease> leases() {
        return LeaseScope.leases(LeaseScope.current());
    }

    @Override
    void takeOver(DataSource connections, List<FencedLease> leases, boolean readOnly) throws SQLException {
        // The connection may lead to another primary of the same database, where a takeover would abort the outer
        // transaction.
        List<FencedLease> fresh = new ArrayList<>(leases);
        fresh.removeIf(lease -> outerTables(lease).anyMatch(table::equals));
        table.takeOver(fresh, connections);
        for (FencedLease lease : leases) {
            int nesting = nesting(lease);
            if (nesting > 0 && !readOnly) {
                table.fence.prepareNested(connections, lease, nesting);
            }
        }
    }

    @Override
    Raised raise(List<FencedLease> leases, boolean readOnly) throws SQLException {
        if (readOnly) {
            return Raised.NONE;
        }
        Connection connection = connection();
        List<Row> rows =
                leases.stream().map(lease -> new Row(lease, nesting(lease))).toList();
        for (Row row : rows) {
            table.fence.raise(connection, row.lease(), row.nesting());
        }
        return new LockedRows(table.fence, connection, rows);
    }

    private record Row(FencedLease lease, int nesting) {}

    private record LockedRows(JdbcFence fence, Connection connection, List<Row> rows) implements Raised {
        @Override
        public void beforeCommit() {
            for (Row row : rows) {
                try {
                    fence.checkBeforeCommit(connection, row.lease(), row.nesting());
                } catch (SQLException e) {
                    // Spring would not roll back after a TransactionException.
                    throw new UncategorizedSQLException("checking the fence of " + row.lease(), null, e);
                }
            }
        }
    }

    /** Returns how many other transactions of this thread have locked a row of the lease in the same table. */
    private int nesting(FencedLease lease) {
        return (int) outerTables(lease)
                .filter(other -> other.sharesRowsWith(table, lease))
                .count();
    }

    /** Returns the table of each of this thread's transactions that has locked a row of the lease. */
    private static Stream<FenceTable> outerTables(FencedLease lease) {
        return TrackedTransaction.all().stream()
                .filter(outer -> outer.beganUnder(lease))
                .flatMap(outer -> outer.fence() instanceof TableFence other ? Stream.of(other.table) : Stream.empty());
    }

    @Override
    public boolean refusesLateLeader() {
        return true;
    }

    @Override
    String describe(SQLException failure, String leases) {
        if (!SqlErrors.isTimeout(failure)) {
            return super.describe(failure, leases);
        }
        return "cannot raise the fence of " + leases + " in the table " + table.schema + ": " + failure.getMessage()
                + ". Look for another open transaction under this lock: a paused holder's, another thread's, or an"
                + " outer one on another connection pool";
    }
}
