package dev.baton.bindings.jdbc;

import dev.baton.bindings.jdbc.internal.outbox.TaskReader.Row;
import dev.baton.bindings.jdbc.internal.outbox.TaskSelection;
import dev.baton.bindings.jdbc.internal.outbox.TaskSelection.Position;
import dev.baton.bindings.jdbc.internal.outbox.TaskTable;
import dev.baton.client.internal.Arguments;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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

    final TaskSelection selection;

    private TaskQuery(@Nullable String keyPrefix, Instant from, Instant until, int limit, @Nullable Position position) {
        this.selection = new TaskSelection(keyPrefix, from, until, limit, position);
    }

    private TaskQuery with(int limit, @Nullable Position position) {
        return new TaskQuery(selection.keyPrefix(), selection.from(), selection.until(), limit, position);
    }

    private boolean isByKey() {
        return selection.keyPrefix() != null;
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
        return with(newLimit, selection.position());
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
            String value = parts.matches() ? parts.group(isByKey() ? 2 : 3) : null;
            if (value == null) {
                throw new IllegalArgumentException("unknown format");
            }
            byte[] id = HexFormat.of().parseHex(parts.group(1));
            return with(selection.limit(), new Position(isByKey() ? value : Long.valueOf(value), id));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("invalid cursor: expected the 'next' of a page of the same query", e);
        }
    }

    /** Returns the page for the selected rows, of which there is one too many unless it is the last page. */
    TaskPage<byte[]> pageOf(List<Row> rows) {
        int limit = selection.limit();
        return new TaskPage<>(
                rows.stream().limit(limit).map(TaskQuery::taskOf).toList(),
                rows.size() <= limit ? Optional.empty() : Optional.of(cursorBehind(rows.get(limit - 1))));
    }

    static WaitingTask<byte[]> taskOf(Row row) {
        return new WaitingTask<>(row.key(), row.due().toInstant(), row.item());
    }

    private String cursorBehind(Row row) {
        String text = HexFormat.of().formatHex(row.id())
                + (isByKey() ? "k" + row.key() : "t" + row.due().millis());
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        String range =
                isByKey() ? "keyPrefix=" + selection.keyPrefix() : "due=" + selection.from() + ".." + selection.until();
        return "TaskQuery[" + range + ", limit=" + selection.limit() + "]";
    }
}
