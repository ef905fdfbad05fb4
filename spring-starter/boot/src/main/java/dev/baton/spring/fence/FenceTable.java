package dev.baton.spring.fence;

import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.bindings.jdbc.internal.databases.DatabaseId;
import dev.baton.recipes.FencedLease;
import dev.baton.spring.autoconfigure.SchemaInitialization;
import dev.baton.spring.jdbc.RequiredTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The fence table of one data source. Thread-safe. */
final class FenceTable {
    final DataSource source;
    final JdbcFence fence;
    final RequiredTable schema;
    private final Collection<FenceTable> all;

    /** For each lease, the tables from which the earlier holders of its lock have been fenced off, by their database. */
    private final Map<FencedLease, Map<DatabaseId, Location>> takenOver =
            Collections.synchronizedMap(new WeakHashMap<>());

    /** Identifies a fence table. Two connection pools have equal locations only if they use the same table. */
    private record Location(DatabaseId database, @Nullable String schema) {}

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
                upgrade -> {}, // the table has only one version
                () -> {});
    }

    /**
     * Locks the earlier holders of leases out of the database. This is done only once per lease and database.
     *
     * @param connections provides connections of this table's data source
     */
    void takeOver(List<FencedLease> leases, DataSource connections) throws SQLException {
        schema.initialize();
        Location location = locate(leases, connections);
        if (location == null) {
            return;
        }
        for (FencedLease lease : leases) {
            // Skip the takeover if it has already been done, perhaps through another connection pool for the same
            // database. A second takeover would wait for this lease's own open transaction.
            if (all.stream().noneMatch(table -> table.locationsOf(lease).containsValue(location))) {
                fence.takeOver(connections, lease);
            }
            locationsOf(lease).put(location.database(), location);
        }
    }

    /** Returns null if all leases have taken over there. Looks each time, because a router can choose another database. */
    private @Nullable Location locate(List<FencedLease> leases, DataSource connections) throws SQLException {
        try (Connection connection = connections.getConnection()) {
            DatabaseId database = DatabaseId.of(connection);
            boolean known = leases.stream().allMatch(lease -> locationsOf(lease).containsKey(database));
            // Some drivers send a statement for the schema.
            Location location = known ? null : new Location(database, all.size() == 1 ? null : connection.getSchema());
            RequiredTable.commitIfManual(connection);
            return location;
        }
    }

    private Map<DatabaseId, Location> locationsOf(FencedLease lease) {
        return takenOver.computeIfAbsent(lease, absent -> new ConcurrentHashMap<>());
    }

    /**
     * Returns whether this data source and another one may use the same fence table for a lease. The lease must have
     * been passed to {@link #takeOver} on both.
     */
    boolean sharesRowsWith(FenceTable other, FencedLease lease) {
        return locationsOf(lease).values().stream().anyMatch(other.locationsOf(lease)::containsValue);
    }
}
