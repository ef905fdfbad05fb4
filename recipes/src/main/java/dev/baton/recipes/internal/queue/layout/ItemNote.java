package dev.baton.recipes.internal.queue.layout;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A metadata znode that Baton keeps alongside a queue item, holding either its {@link Attempts} or the time of its retry.
 * Everything but the attempts is encoded in the name, so listings and watch events tell a consumer which items are
 * delayed without further reads.
 *
 * @param item the name of the item
 * @param incarnation the czxid of the queue's znode, because item names repeat after that znode is recreated
 * @param dueMillis the due time in milliseconds since the epoch; 0 for the znode that holds the attempts
 * @param yielders the clients on which the item has failed, and which let others go first when it is due; see
 *     {@link WaitingLine#yieldersAfterFailure}
 */
public record ItemNote(String item, long incarnation, long dueMillis, List<String> yielders) {
    private static final char SEPARATOR = '~';
    private static final int RADIX = Character.MAX_RADIX;

    public ItemNote(String item, long incarnation, long dueMillis) {
        this(item, incarnation, dueMillis, List.of());
    }

    public static ItemNote attempts(String item, long incarnation) {
        return new ItemNote(item, incarnation, 0);
    }

    /** Returns the note that keeps a dead letter in the queue from being delivered. See {@code DeadLetterStore}. */
    public static ItemNote parked(String item, long incarnation) {
        return new ItemNote(item, incarnation, Long.MAX_VALUE);
    }

    /** Returns the note with this znode name, or null if the name has another format. */
    public static @Nullable ItemNote parse(String name) {
        int second = name.lastIndexOf(SEPARATOR);
        int first = name.lastIndexOf(SEPARATOR, second - 1);
        if (first <= 0) {
            return null;
        }
        List<String> dueAndYielders = List.of(name.substring(second + 1).split("-", -1));
        try {
            return new ItemNote(
                    name.substring(0, first),
                    Long.parseLong(name.substring(first + 1, second), RADIX),
                    Long.parseLong(dueAndYielders.get(0), RADIX),
                    dueAndYielders.subList(1, dueAndYielders.size()));
        } catch (NumberFormatException e) {
            return null;
        }
    }

    public String name() {
        String name =
                item + SEPARATOR + Long.toString(incarnation, RADIX) + SEPARATOR + Long.toString(dueMillis, RADIX);
        return yielders.isEmpty() ? name : name + "-" + String.join("-", yielders);
    }

    public boolean isParked() {
        return dueMillis == Long.MAX_VALUE;
    }

    public boolean isDelay() {
        return dueMillis != 0;
    }
}
