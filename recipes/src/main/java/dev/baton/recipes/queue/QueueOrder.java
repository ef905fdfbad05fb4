package dev.baton.recipes.queue;

import dev.baton.client.internal.Arguments;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import java.time.Instant;
import java.util.Comparator;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/**
 * The order in which a {@link WorkQueue} delivers items to consumers. All clients of a queue must use the same kind of
 * order. Immutable.
 *
 * @param <T> the type of the items
 */
public final class QueueOrder<T> {
    private static final char SEPARATOR = QueueLayout.DUE_SEPARATOR;

    private enum Kind {
        ARRIVAL,
        PRIORITY,
        DUE_TIME
    }

    private final Kind kind;

    /** The function that computes an item's priority, or its due time in milliseconds since the epoch. */
    private final ToLongFunction<T> rank;

    private QueueOrder(Kind kind, ToLongFunction<T> rank) {
        this.kind = kind;
        this.rank = rank;
    }

    /** Returns first-in, first-out (FIFO) order, as in Curator's {@code DistributedQueue}. */
    public static <T> QueueOrder<T> arrival() {
        return new QueueOrder<>(Kind.ARRIVAL, item -> 0);
    }

    /**
     * Returns priority order, as in Curator's {@code DistributedPriorityQueue}: the lowest value first, and FIFO among
     * equal priorities.
     *
     * @param priority returns the priority of an item; {@code put} calls it once, on the caller's thread
     */
    public static <T> QueueOrder<T> priority(ToIntFunction<T> priority) {
        return new QueueOrder<>(Kind.PRIORITY, priority::applyAsInt);
    }

    /**
     * Returns due-time order, as in Curator's {@code DistributedDelayQueue}: the earliest due time
     * first. No item is delivered before its due time, as measured in whole milliseconds by the consumer's clock.
     *
     * @param dueTime returns the due time of an item; {@code put} calls it once, on the caller's thread
     */
    public static <T> QueueOrder<T> dueTime(Function<T, Instant> dueTime) {
        Objects.requireNonNull(dueTime, "dueTime");
        return new QueueOrder<>(
                Kind.DUE_TIME,
                item -> Arguments.inEpochMillis("due time", dueTime.apply(item)).toEpochMilli());
    }

    boolean isByArrival() {
        return kind == Kind.ARRIVAL;
    }

    boolean hasDueTimes() {
        return kind == Kind.DUE_TIME;
    }

    /** Returns the part of an item's name between the prefix and the sequence number. This runs user code. */
    String nameOf(T item) {
        return nameOfRank(rank.applyAsLong(item));
    }

    /** Like {@link #nameOf(Object)}, for an item that must not be delivered before the given time. */
    String nameOf(T item, long dueMillis) {
        return hasDueTimes()
                ? nameOfDueTime(Math.max(dueMillis, rank.applyAsLong(item)))
                : nameOf(item) + nameOfDueTime(dueMillis);
    }

    private String nameOfRank(long value) {
        return switch (kind) {
            case ARRIVAL -> "";
            case PRIORITY -> (value >= 0 ? "1" : "0") + String.format(Locale.ROOT, "%08X", (int) value);
            case DUE_TIME -> nameOfDueTime(value);
        };
    }

    static String nameOfDueTime(long dueMillis) {
        return SEPARATOR + String.format(Locale.ROOT, "%08X", dueMillis) + SEPARATOR;
    }

    /** Returns the length of {@link #nameOf} for a delayed item. A due time has eleven digits until the year 2527. */
    int nameLength() {
        return (hasDueTimes() ? 0 : nameOfRank(0).length())
                + nameOfDueTime(0xFFF_FFFF_FFFFL).length();
    }

    /** Returns the order of item names. Unless it is by due time, a delay does not affect an item's place. */
    Comparator<String> comparator() {
        Comparator<String> byRank = hasDueTimes()
                ? Comparator.comparingLong(QueueLayout::dueMillis)
                : Comparator.comparing(QueueOrder::withoutDueTime);
        return byRank.thenComparing(Comparator.naturalOrder());
    }

    private static String withoutDueTime(String name) {
        int from = name.indexOf(SEPARATOR);
        return from < 0 ? name : name.substring(0, from) + name.substring(name.lastIndexOf(SEPARATOR) + 1);
    }

    @Override
    public String toString() {
        return kind.name();
    }
}
