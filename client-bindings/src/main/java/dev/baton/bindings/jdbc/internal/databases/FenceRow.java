package dev.baton.bindings.jdbc.internal.databases;

import dev.baton.recipes.ExclusiveHold;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;

/**
 * A holder's row in the table of a {@code JdbcFence}, and the SQL for it that all databases share.
 *
 * @param id a hash of the path, which may be too long for a key and must not be compared with a case-insensitive
 *     collation
 * @param path the beginning of the path, for anyone who inspects the table
 * @param token the holder's token, which need not be the stored one
 */
public record FenceRow(Table table, String id, int nesting, String path, long token) {
    public static final String WHERE = " WHERE id = ? AND nesting = ?";

    /**
     * The placeholder token of a newly inserted row, which says nothing about earlier holders. Real tokens are
     * positive.
     */
    static final long UNKNOWN = 0;

    public static final long NO_ROW = -1;

    private static final int PATH_COLUMN_LENGTH = 500;

    /** What an attempt to take over in one statement has achieved. */
    public enum Shortcut {
        DONE,
        /** Changed nothing, but found that the recipe has no rows for nested transactions. */
        NO_NESTED_ROWS,
        NOTHING
    }

    public static FenceRow of(Table table, ExclusiveHold hold, int nesting) {
        String path = hold.serverPath();
        String id = HexFormat.of().formatHex(Table.sha256(path.getBytes(StandardCharsets.UTF_8)));
        String shortPath = path.substring(0, Math.min(path.length(), PATH_COLUMN_LENGTH));
        return new FenceRow(table, id, nesting, shortPath, hold.fencingToken());
    }

    /** Locks the row and gives it the {@linkplain #newerToken() newer token}. Returns that token, or {@link #NO_ROW}. */
    public long lockIfPresent(Connection connection, long usedAt) throws SQLException {
        String update = "UPDATE " + table + " SET used_at = ?, token = " + newerToken() + WHERE;
        table.execute(connection, update, usedAt, token, id, nesting);
        return storedToken(connection);
    }

    /** Locks the row, and returns its token or {@link #NO_ROW}. */
    public long storedToken(Connection connection) throws SQLException {
        // Use FOR UPDATE. A plain SELECT would establish InnoDB's snapshot now, before the transaction has waited for
        // the locks on its other fence rows.
        return queryToken(connection, "SELECT token FROM " + table + WHERE + " FOR UPDATE", id, nesting);
    }

    long queryToken(Connection connection, String sql, Object... parameters) throws SQLException {
        List<Long> tokens = table.query(connection, sql, row -> row.getLong(1), parameters);
        return tokens.isEmpty() ? NO_ROW : tokens.get(0);
    }

    /** Returns the levels of nesting above 0 for which the recipe has rows. */
    public List<Integer> nestedLevels(Connection connection) throws SQLException {
        String select = "SELECT nesting FROM " + table + " WHERE id = ? AND nesting > 0 ORDER BY nesting";
        return table.query(connection, select, row -> row.getInt(1), id);
    }

    /** Returns the expression for the larger of a row's token and a parameter. It leaves {@link #UNKNOWN} in place. */
    String newerToken() {
        String stored = table + ".token";
        return "CASE WHEN " + stored + " = " + UNKNOWN + " THEN " + stored + " ELSE GREATEST(" + stored + ", ?) END";
    }

    /** Returns a statement that inserts the row without a token. */
    String insert() {
        return "INSERT INTO " + table + " (id, nesting, recipe_path, used_at, token) VALUES (?, ?, ?, ?, " + UNKNOWN
                + ")";
    }

    /** Returns the parameters of {@link #insert}, followed by the holder's token. */
    Object[] upsertParameters(long usedAt) {
        return new Object[] {id, nesting, path, usedAt, token};
    }
}
