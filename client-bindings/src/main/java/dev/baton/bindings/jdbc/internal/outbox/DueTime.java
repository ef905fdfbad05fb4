package dev.baton.bindings.jdbc.internal.outbox;

import dev.baton.bindings.jdbc.internal.databases.Expression;
import java.time.Instant;
import java.util.List;

/**
 * A time as the table of the tasks stores it. It is rounded up, so that a task is never early for a relay that reads only
 * the milliseconds. The remainder matters to a clock that a test has moved to exactly the due time.
 *
 * @param millis the column {@code due_at}
 * @param roundingNanos the column {@code rounding_nanos}: how much later the milliseconds are than the exact time
 */
public record DueTime(long millis, int roundingNanos) {
    private static final int NANOS_PER_MILLI = 1_000_000;
    private static final Instant LATEST = Instant.ofEpochMilli(Long.MAX_VALUE);

    /** Converts a time, or the nearest one that the table can hold. */
    public static DueTime of(Instant time) {
        if (!time.isAfter(Instant.EPOCH) || !time.isBefore(LATEST)) {
            return new DueTime(time.isAfter(Instant.EPOCH) ? Long.MAX_VALUE : 0, 0);
        }
        int rounding = Math.floorMod(-time.getNano(), NANOS_PER_MILLI);
        return new DueTime(time.plusNanos(rounding).toEpochMilli(), rounding);
    }

    /** Returns the due time of a new task. A time in the past gets no priority over the tasks that are due. */
    public static DueTime of(Instant time, Instant now) {
        return of(time.isAfter(now) ? time : Instant.ofEpochMilli(now.toEpochMilli()));
    }

    public Instant toInstant() {
        return Instant.ofEpochMilli(millis).minusNanos(roundingNanos);
    }

    /** Returns the condition for the rows that are due at this time or earlier. Earlier releases store no rounding. */
    Expression orEarlier() {
        // Without the lower bound, PostgreSQL would scan the whole table until it has analyzed it.
        return new Expression(
                "due_at BETWEEN 0 AND ? AND (due_at < ? OR COALESCE(rounding_nanos, 0) >= ?)",
                List.of(millis, millis, roundingNanos));
    }

    /** Returns the condition for the rows that are due at this time or later. */
    Expression orLater() {
        return new Expression(
                "due_at >= ? AND (due_at > ? OR COALESCE(rounding_nanos, 0) <= ?)",
                List.of(millis, millis, roundingNanos));
    }
}
