package dev.baton.bindings.jdbc.internal.outbox;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * What a {@code TaskQuery} selects.
 *
 * @param keyPrefix null for the order by due time
 * @param position null for the first page
 */
public record TaskSelection(
        @Nullable String keyPrefix,
        Instant from,
        Instant until,
        int limit,
        @Nullable Position position) {
    /** The last row of a page. Its value in the sorted column is a {@code String} or a {@code Long}. */
    public record Position(Object value, byte[] id) {}
}
