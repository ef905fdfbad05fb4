package dev.baton.recipes.queue;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A metadata znode that Baton keeps alongside a queue item, holding either its {@link Attempts} or its due time.
 * Everything but the attempts is encoded in the name, so listings and watch events tell a consumer which items are
 * delayed without further reads.
 *
 * @param item the name of the item; for a temporary marker (see {@link DelayedPuts}), a unique name
 * @param incarnation the czxid of the queue's znode, because item names repeat after that znode is recreated; 0 for a
 *     marker
 * @param dueMillis the due time in milliseconds since the epoch; 0 for the znode that holds the attempts
 */
record ItemNote(String item, long incarnation, long dueMillis) {
    private static final char SEPARATOR = '~';
    private static final int RADIX = Character.MAX_RADIX;
    private static final long MARKER_GRACE_MILLIS = 60_000;

    static ItemNote attempts(String item, long incarnation) {
        return new ItemNote(item, incarnation, 0);
    }

    /** Returns a marker: a temporary note that delays an item whose name is not yet known. See {@link DelayedPuts}. */
    static ItemNote marker(long dueMillis) {
        return new ItemNote(
                "put-" + Long.toUnsignedString(UUID.randomUUID().getLeastSignificantBits(), RADIX), 0, dueMillis);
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

    boolean isMarker() {
        return incarnation == 0;
    }

    boolean isDelay() {
        return dueMillis != 0;
    }

    /** Returns whether the due time is so far in the past that it has passed on every reasonably accurate clock. */
    boolean isLongOverdue(long nowMillis) {
        return dueMillis < nowMillis - MARKER_GRACE_MILLIS;
    }
}
