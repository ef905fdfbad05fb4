package dev.baton.recipes.internal.statemachine;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The position of a participant among the children of a node, by sequence number. Children without a sequence number
 * are no participants.
 *
 * <p>A server appends a signed 32-bit counter with at least ten characters. So a name ends in ten digits. After an
 * overflow it ends in a minus sign with nine or ten digits. The prefix is the client's choice and has no meaning, so
 * participants with different prefixes have one order. A prefix often ends in {@code -}. So ten digits after one minus
 * sign are a positive number if they fit in 32 bits. They are a negative one otherwise, or after two minus signs.
 *
 * <p>The order follows the distance on the circle of 32-bit numbers. It stays correct after an overflow if less than
 * 2^31 creations are between any two living participants. Clients that compare the digits as text have another order
 * after the overflow; then the parent node must be created again.
 *
 * @protocol client-wire.md#7-operation-semantics
 */
public final class QueuePosition {
    /** The result for names without a sequence number. */
    static final long NO_SEQUENCE = Long.MIN_VALUE;

    private static final int DIGITS = 10;

    /** 80 % of the range before the overflow. */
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

    /** Returns the participants among the children, in their order. The first one holds a mutex. */
    public static List<String> inOrder(List<String> names) {
        return names.stream()
                .filter(name -> sequenceOf(name) != NO_SEQUENCE)
                .sorted((left, right) -> left.equals(right) ? 0 : isBefore(left, right) ? -1 : 1)
                .toList();
    }

    /**
     * Returns whether the number of a node shows that the counter of its parent is near its overflow, or has passed it.
     */
    public static boolean isLateInRange(String name) {
        long number = sequenceOf(name);
        return number != NO_SEQUENCE && (number >= LATE || number < 0);
    }

    /** Returns whether the own node is among the children. */
    public boolean present() {
        return present;
    }

    /** Returns how many participants of the given kind are before the own one. */
    public int aheadCount(Predicate<String> kind) {
        int count = 0;
        for (String name : names) {
            if (isParticipantBefore(name, own) && kind.test(name)) {
                count++;
            }
        }
        return count;
    }

    /** Returns the nearest participant of the given kind before the own one; null if there is none. */
    public @Nullable String predecessor(Predicate<String> kind) {
        return nearestBefore(own, kind);
    }

    /** Returns the nearest participant of the given kind before another one; null if there is none. */
    public @Nullable String nearestBefore(String other, Predicate<String> kind) {
        String nearest = null;
        for (String name : names) {
            if (isParticipantBefore(name, other) && kind.test(name) && (nearest == null || isBefore(nearest, name))) {
                nearest = name;
            }
        }
        return nearest;
    }

    private static boolean isParticipantBefore(String name, String other) {
        return !name.equals(other) && sequenceOf(name) != NO_SEQUENCE && isBefore(name, other);
    }

    /** Compares two participants. A server never assigns equal numbers; if a client creates them, the text decides. */
    private static boolean isBefore(String left, String right) {
        int distance = distance(sequenceOf(left), sequenceOf(right));
        return distance > 0 || (distance == 0 && left.compareTo(right) < 0);
    }

    /** Returns the number at the end of a name as a signed 32-bit value, or {@link #NO_SEQUENCE}. */
    static long sequenceOf(String name) {
        int end = name.length();
        int start = end;
        while (start > 0 && end - start < DIGITS && isDigit(name.charAt(start - 1))) {
            start--;
        }
        int digits = end - start;
        boolean minus = start > 0 && name.charAt(start - 1) == '-';
        if (digits < DIGITS - 1 || (digits == DIGITS - 1 && !minus)) {
            return NO_SEQUENCE;
        }
        long value = Long.parseLong(name, start, end, 10);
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

    /** Returns how many creations {@code earlier} is before {@code later}; negative if it is after. */
    static int distance(long earlier, long later) {
        return (int) later - (int) earlier;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }
}
