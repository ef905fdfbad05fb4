package dev.baton.spring.fence;

import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.recipes.FencedLease;
import dev.baton.spring.autoconfigure.SchemaInitialization;
import dev.baton.spring.jdbc.RequiredTable;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** The fence table of one data source. Thread-safe. */
final class FenceTable {
    final DataSource source;
    final JdbcFence fence;
    final RequiredTable schema;
    private final Collection<FenceTable> all;

    /**
     * For each lease, the database from which the earlier holders of its lock have already been fenced off; see
     * {@link #locate}.
     */
    private final Map<FencedLease, Object> takenOver = Collections.synchronizedMap(new WeakHashMap<>());

    /**
     * Creates an instance without connecting to the database.
     *
     * @param all a live view of the tables of all data sources, including this one
     * @param location see {@link RequiredTable}
     */
    FenceTable(
            DataSource source,
            JdbcFence fence,
            SchemaInitialization initialization,
            Collection<FenceTable> all,
            Supplier<String> location) {
        this.all = all;
        this.source = source;
        this.fence = fence;
        this.schema = new RequiredTable(
                "fence",
                source,
                List.of(fence.table()),
                table -> "SELECT token FROM " + table + " WHERE 1 = 0",
                location,
                initialization,
                () -> fence.createTable(source),
                upgrade -> {}); // the table has only one version
    }

    /**
     * Locks earlier holders of a lease out of the database. This is done only once per lease and database.
     *
     * @param connections provides connections of this table's data source
     */
    void takeOver(FencedLease lease, DataSource connections) throws SQLException {
        if (takenOver.containsKey(lease)) {
            return;
        }
        schema.initialize();
        // Identify the database for each lease, because a routing data source can point to different databases over
        // time.
        Object database = all.size() == 1 ? source : locate(connections);
        // Skip the takeover if it has already been done through another connection pool for the same database. A second
        // takeover would wait for this lease's own open transaction.
        if (all.stream().noneMatch(table -> database.equals(table.takenOver.get(lease)))) {
            fence.takeOver(connections, lease);
        }
        takenOver.put(lease, database);
    }

    /**
     * Returns a key that identifies the fence table behind a data source. Two connection pools have equal keys only if
     * they use the same table.
     */
    private static Object locate(DataSource connections) throws SQLException {
        try (Connection connection = connections.getConnection()) {
            DatabaseMetaData server = connection.getMetaData();
            Object location = Arrays.asList(
                    server.getURL(), server.getUserName(), connection.getCatalog(), connection.getSchema());
            RequiredTable.commitIfManual(connection); // some drivers run queries for this metadata
            return location;
        }
    }

    /**
     * Returns whether this data source and another one use the same fence table for a lease. The lease must have been
     * passed to {@link #takeOver} on both.
     */
    boolean sharesRowsWith(FenceTable other, FencedLease lease) {
        return Objects.equals(takenOver.get(lease), other.takenOver.get(lease));
    }
}
