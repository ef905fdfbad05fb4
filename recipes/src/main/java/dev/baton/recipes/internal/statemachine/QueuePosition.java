package dev.baton.recipes.internal.statemachine;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A participant's position among the children of a znode, ordered by sequence number. Children without a sequence
 * number are not participants.
 *
 * <p>The server appends a signed 32-bit counter, padded to at least ten characters, so a name normally ends in ten
 * digits. The prefix is chosen by the client and does not affect the order.
 *
 * <p>The counter does not wrap around. It stays at 2147483647, and participants with that number must
 * {@linkplain #isExhausted give up}. If several creates are in flight at that point, Apache ZooKeeper also assigns
 * negative numbers, which sort after the last valid ones. Because a prefix often ends in {@code -}, ten digits after a
 * single minus sign are read as a positive number if they fit in 32 bits. Otherwise, or after two minus signs, the
 * number is negative.
 *
 * @protocol client-wire.md#7-operation-semantics
 */
public final class QueuePosition {
    /** The value that {@link #sequenceOf} returns for a name without a sequence number. */
    static final long NO_SEQUENCE = Long.MIN_VALUE;

    private static final int DIGITS = 10;

    /** The sequence number at 80% of the range, beyond which the counter is considered close to overflowing. */
    private static final long LATE = Integer.MAX_VALUE / 10L * 8;

    private final String own;
    private final List<String> names;
    private final long sequence;
    private final boolean present;

    private QueuePosition(String own, List<String> names) {
        this.own = own;
        this.names = names;
        this.sequence = sequenceOf(own);
        this.present = names.contains(own);
    }

    /**
     * Returns the position of {@code own} among {@code names}.
     *
     * @param own the name of a sequential node
     * @param names the children, in any order
     */
    public static QueuePosition of(String own, List<String> names) {
        QueuePosition position = new QueuePosition(own, names);
        if (position.sequence == NO_SEQUENCE) {
            throw new IllegalArgumentException("not a sequential node: " + own);
        }
        return position;
    }

    /** Returns the participants among the children, in order. For a mutex, the first one is the holder. */
    public static List<String> inOrder(List<String> names) {
        // Parse each name only once, because even a long queue is sorted on the event loop.
        record Numbered(String name, long sequence) {}
        return names.stream()
                .map(name -> new Numbered(name, sequenceOf(name)))
                .filter(one -> one.sequence() != NO_SEQUENCE)
                .sorted((left, right) -> {
                    int distance = distance(left.sequence(), right.sequence());
                    return distance == 0 ? left.name().compareTo(right.name()) : distance > 0 ? -1 : 1;
                })
                .map(Numbered::name)
                .toList();
    }

    /** Returns whether a znode's number shows that its parent's counter is close to overflowing, or has overflowed. */
    public static boolean isLateInRange(String name) {
        long number = sequenceOf(name);
        return number != NO_SEQUENCE && (number >= LATE || number < 0);
    }

    /**
     * Returns whether a znode's sequence number comes from an exhausted counter, in which case it may not be unique and
     * defines no order.
     */
    public static boolean isExhausted(String name) {
        long number = sequenceOf(name);
        return number != NO_SEQUENCE && (number == Integer.MAX_VALUE || number < 0);
    }

    /** Returns whether this participant's znode is among the children. */
    public boolean present() {
        return present;
    }

    /** Returns how many participants of the given kind are ahead of this one. */
    public int aheadCount(Predicate<String> kind) {
        int count = 0;
        for (String name : names) {
            if (isBefore(name, sequenceOf(name), own, sequence) && kind.test(name)) {
                count++;
            }
        }
        return count;
    }

    /** Returns the nearest participant of the given kind ahead of this one; null if there is none. */
    public @Nullable String predecessor(Predicate<String> kind) {
        return nearestBefore(own, kind);
    }

    /** Returns the nearest participant of the given kind before another one; null if there is none. */
    public @Nullable String nearestBefore(String other, Predicate<String> kind) {
        long otherNumber = sequenceOf(other);
        String nearest = null;
        long nearestNumber = NO_SEQUENCE;
        for (String name : names) {
            long number = sequenceOf(name);
            if (isBefore(name, number, other, otherNumber)
                    && kind.test(name)
                    && (nearest == null || isBefore(nearest, nearestNumber, name, number))) {
                nearest = name;
                nearestNumber = number;
            }
        }
        return nearest;
    }

    /** Returns whether a child is a participant ahead of another. If their numbers are equal, the names break the tie. */
    private static boolean isBefore(String left, long leftNumber, String right, long rightNumber) {
        if (leftNumber == NO_SEQUENCE) {
            return false;
        }
        int distance = distance(leftNumber, rightNumber);
        return distance > 0 || (distance == 0 && left.compareTo(right) < 0);
    }

    /** Returns the number at the end of a name as a signed 32-bit value, or {@link #NO_SEQUENCE}. */
    static long sequenceOf(String name) {
        int end = name.length();
        int start = end;
        long value = 0;
        for (long unit = 1; start > 0 && end - start < DIGITS && isDigit(name.charAt(start - 1)); unit *= 10) {
            start--;
            value += unit * (name.charAt(start) - '0');
        }
        int digits = end - start;
        boolean minus = start > 0 && name.charAt(start - 1) == '-';
        // Padding is to ten characters including the sign, so a negative number can have nine digits.
        if (digits < DIGITS - 1 || (digits == DIGITS - 1 && !minus)) {
            return NO_SEQUENCE;
        }
        boolean negative = minus
                && (digits == DIGITS - 1
                        || value > Integer.MAX_VALUE
                        || (start > 1 && name.charAt(start - 2) == '-' && value >= 1_000_000_000));
        long signed = negative ? -value : value;
        return signed == (int) signed ? signed : NO_SEQUENCE;
    }

    /** Returns the index of the first digit of the number in a name, or -1 if there is none. */
    static int sequenceStart(String name) {
        if (sequenceOf(name) == NO_SEQUENCE) {
            return -1;
        }
        int start = name.length() - (DIGITS - 1);
        return isDigit(name.charAt(start - 1)) ? start - 1 : start;
    }

    /**
     * Returns the number of creates from {@code earlier} to {@code later}; negative if they are in the opposite order.
     */
    static int distance(long earlier, long later) {
        // The subtraction overflows on purpose, so that negative numbers sort after the largest positive ones.
        return (int) later - (int) earlier;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }
}
