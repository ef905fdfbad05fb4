package dev.baton.recipes.queue;

import org.jspecify.annotations.Nullable;

/**
 * A metadata znode that Baton keeps alongside a queue item, holding either its {@link Attempts} or the time of its retry.
 * Everything but the attempts is encoded in the name, so listings and watch events tell a consumer which items are
 * delayed without further reads.
 *
 * @param item the name of the item
 * @param incarnation the czxid of the queue's znode, because item names repeat after that znode is recreated
 * @param dueMillis the due time in milliseconds since the epoch; 0 for the znode that holds the attempts
 */
record ItemNote(String item, long incarnation, long dueMillis) {
    private static final char SEPARATOR = '~';
    private static final int RADIX = Character.MAX_RADIX;

    static ItemNote attempts(String item, long incarnation) {
        return new ItemNote(item, incarnation, 0);
    }

    /** Returns the note that keeps a dead letter in the queue from being delivered. See {@link DeadLetterStore}. */
    static ItemNote parked(String item, long incarnation) {
        return new ItemNote(item, incarnation, Long.MAX_VALUE);
    }

    /** Returns the note with this znode name, or null if the name has another format. */
    static @Nullable ItemNote parse(String name) {
        int second = name.lastIndexOf(SEPARATOR);
        int first = name.lastIndexOf(SEPARATOR, second - 1);
        if (first <= 0) {
            return null;
        }
        try {
            return new ItemNote(
                    name.substring(0, first),
                    Long.parseLong(name.substring(first + 1, second), RADIX),
                    Long.parseLong(name.substring(second + 1), RADIX));
        } catch (NumberFormatException e) {
            return null;
        }
    }

    String name() {
        return item + SEPARATOR + Long.toString(incarnation, RADIX) + SEPARATOR + Long.toString(dueMillis, RADIX);
    }

    boolean isParked() {
        return dueMillis == Long.MAX_VALUE;
    }

    boolean isDelay() {
        return dueMillis != 0;
    }
}
