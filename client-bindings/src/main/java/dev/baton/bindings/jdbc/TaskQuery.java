package dev.baton.bindings.jdbc;

import dev.baton.client.internal.Arguments;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Selects a page of a queue's waiting tasks. Immutable.
 *
 * <pre>{@code
 * TaskQuery query = TaskQuery.byKeyPrefix("customer-42/").withLimit(20);
 * TaskPage<byte[]> first = outbox.listTasks(connection, "/queues/mails", query);
 * TaskPage<byte[]> second = outbox.listTasks(connection, "/queues/mails", query.after(first.next().orElseThrow()));
 * }</pre>
 *
 * <p>A page begins behind the last task of the one before, so tasks that come and go in between do not shift the others.
 */
public final class TaskQuery {
    private static final int LIMIT_DEFAULT = 100;
    private static final int LIMIT_MAX = 1_000;

    /** A decoded cursor: the row's id, and its key or its due time. */
    private static final Pattern CURSOR = Pattern.compile("(\\p{XDigit}{32})(?:k([^\\x00]*)|t(-?\\d{1,19}))");

    /** The last row of a page. Its value in the sorted column is a {@code String} or a {@code Long}. */
    record Position(Object value, byte[] id) {}

    /** Null for the order by due time. */
    final @Nullable String keyPrefix;

    final Instant from;
    final Instant until;
    final int limit;
    final @Nullable Position position;

    private TaskQuery(@Nullable String keyPrefix, Instant from, Instant until, int limit, @Nullable Position position) {
        this.keyPrefix = keyPrefix;
        this.from = from;
        this.until = until;
        this.limit = limit;
        this.position = position;
    }

    /**
     * Selects the tasks whose keys begin with a prefix, sorted by key. This uses an index.
     *
     * @param prefix is compared exactly, and has no wildcards. If it is empty, all tasks match
     * @throws IllegalArgumentException if no key can have the prefix, because of its length or a U+0000
     */
    public static TaskQuery byKeyPrefix(String prefix) {
        if (!prefix.isEmpty()) {
            TaskTable.checkKey(prefix);
        }
        return new TaskQuery(prefix, Instant.MIN, Instant.MAX, LIMIT_DEFAULT, null);
    }

    /** Selects all tasks, the earliest first. */
    public static TaskQuery byDueTime() {
        return dueBetween(Instant.MIN, Instant.MAX);
    }

    /** Selects the tasks that are due in a period, including both ends, the earliest first. */
    public static TaskQuery dueBetween(Instant from, Instant until) {
        return new TaskQuery(
                null,
                Objects.requireNonNull(from, "from"),
                Objects.requireNonNull(until, "until"),
                LIMIT_DEFAULT,
                null);
    }

    /** Sets the size of a page, up to 1,000. The default is 100. A page holds the payloads of its tasks. */
    public TaskQuery withLimit(int newLimit) {
        Arguments.between("limit", newLimit, 1, LIMIT_MAX);
        return new TaskQuery(keyPrefix, from, until, newLimit, position);
    }

    /**
     * Selects a later page.
     *
     * @param cursor the {@link TaskPage#next()} of the page before
     * @throws IllegalArgumentException if the cursor is not from a page in this order
     */
    public TaskQuery after(String cursor) {
        try {
            Matcher parts = CURSOR.matcher(new String(Base64.getUrlDecoder().decode(cursor), StandardCharsets.UTF_8));
            String value = parts.matches() ? parts.group(keyPrefix != null ? 2 : 3) : null;
            if (value == null) {
                throw new IllegalArgumentException("unknown format");
            }
            byte[] id = HexFormat.of().parseHex(parts.group(1));
            return new TaskQuery(
                    keyPrefix, from, until, limit, new Position(keyPrefix != null ? value : Long.valueOf(value), id));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("invalid cursor: expected the 'next' of a page of the same query", e);
        }
    }

    /** Returns the cursor for the page behind a row. */
    String cursorOf(byte[] id, String key, long dueMillis) {
        String text = HexFormat.of().formatHex(id) + (keyPrefix != null ? "k" + key : "t" + dueMillis);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        return "TaskQuery[" + (keyPrefix != null ? "keyPrefix=" + keyPrefix : "due=" + from + ".." + until) + ", limit="
                + limit + "]";
    }
}
