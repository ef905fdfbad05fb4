package dev.baton.bindings.jdbc.internal.outbox;

import org.jspecify.annotations.Nullable;

/**
 * A row of the outbox that a relay has locked. Each row waits in a numbered line, in the order of the ids: among the
 * {@linkplain #NEW new rows}, in the line of its queue, or among the {@linkplain #RETRIES retries}.
 *
 * @param line the line in which the row is now
 * @param queueLine the line of the row's queue, which lies between the other two
 * @param bytes the size of the item
 * @param key the key of a task; otherwise empty
 * @param item null if the item is large, and has not been read yet
 */
record OutboxRow(
        long id, String queue, long line, long queueLine, int bytes, String trace, String key, byte @Nullable [] item) {
    /** The line of the rows that producers have just put. */
    static final long NEW = 0;

    /** The line of the rows whose put has failed for a reason of their own, and whose backoff has ended. */
    static final long RETRIES = 1L << 39;
}
