package dev.baton.recipes.queue;

import java.time.Instant;
import java.util.Comparator;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/**
 * The order in which a {@link WorkQueue} gives items to consumers. All clients of a queue must use the same kind of
 * order. Immutable.
 *
 * @param <T> the type of the items
 */
public final class QueueOrder<T> {
    private static final char SEPARATOR = '|';
    private static final int HEX = 16;

    private enum Kind {
        ARRIVAL,
        PRIORITY,
        DELAY
    }

    private final Kind kind;

    /** Returns the priority of an item, or its due time in milliseconds since the epoch. */
    private final ToLongFunction<T> rank;

    private QueueOrder(Kind kind, ToLongFunction<T> rank) {
        this.kind = kind;
        this.rank = rank;
    }

    /** Returns the order of arrival, as in Curator's {@code DistributedQueue}. */
    public static <T> QueueOrder<T> arrival() {
        return new QueueOrder<>(Kind.ARRIVAL, item -> 0);
    }

    /**
     * Returns the order with the smallest priority first, then by arrival, as in Curator's
     * {@code DistributedPriorityQueue}.
     *
     * @param priority returns the priority of an item; {@code put} calls it once, on the caller's thread
     */
    public static <T> QueueOrder<T> priority(ToIntFunction<T> priority) {
        return new QueueOrder<>(Kind.PRIORITY, priority::applyAsInt);
    }

    /**
     * Returns the order with the earliest due time first, as in Curator's {@code DistributedDelayQueue}. Consumers get
     * no item before its due time, by their own clocks.
     *
     * @param dueTime returns the due time of an item; {@code put} calls it once, on the caller's thread
     */
    public static <T> QueueOrder<T> delay(Function<T, Instant> dueTime) {
        return new QueueOrder<>(Kind.DELAY, item -> dueTime.apply(item).toEpochMilli());
    }

    boolean hasDueTimes() {
        return kind == Kind.DELAY;
    }

    /** Returns the part of an item's name between the prefix and the sequence number. */
    String nameOf(T item) {
        return nameOfRank(rank.applyAsLong(item));
    }

    /** Does the same for a priority, or for a due time in milliseconds since the epoch. */
    String nameOfRank(long value) {
        return switch (kind) {
            case ARRIVAL -> "";
            case PRIORITY -> (value >= 0 ? "1" : "0") + String.format(Locale.ROOT, "%08X", (int) value);
            case DELAY -> SEPARATOR + String.format(Locale.ROOT, "%08X", value) + SEPARATOR;
        };
    }

    Comparator<String> comparator() {
        return hasDueTimes()
                ? Comparator.<String>comparingLong(QueueOrder::dueMillis).thenComparing(Comparator.naturalOrder())
                : Comparator.naturalOrder();
    }

    /** Returns the due time in an item's name, in milliseconds since the epoch, or 0 if there is none. */
    static long dueMillis(String name) {
        int from = name.indexOf(SEPARATOR);
        int to = name.indexOf(SEPARATOR, from + 1);
        if (from < 0 || to < 0) {
            return 0;
        }
        try {
            return Long.parseLong(name.substring(from + 1, to), HEX);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    @Override
    public String toString() {
        return kind.name();
    }
}
