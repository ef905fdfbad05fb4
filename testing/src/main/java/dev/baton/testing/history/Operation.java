package dev.baton.testing.history;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * One recorded call. The history numbers all calls and replies from 1, in the order in which they happened.
 *
 * @param name the name of the resource, register, collection or group
 * @param value what the call wrote or returned
 * @param thread the name of the calling thread
 * @param startNanos the time from the start of the history to the call
 * @param called the sequence number of the call
 * @param answered the sequence number of the reply, or {@link #NEVER}. The outcome of a call without a reply is
 *     unknown.
 */
record Operation(
        Kind kind, String name, @Nullable Object value, String thread, long startNanos, long called, long answered) {
    static final long NEVER = Long.MAX_VALUE;

    private static final int TEXT_MAX = 60;

    static final Comparator<Operation> BY_CALL = Comparator.comparingLong(Operation::called);

    /** The type of an operation. */
    enum Kind {
        /** Changes a resource as the holder of a fencing token. */
        CHANGE,
        /** Writes a register. */
        WRITE,
        /** Reads a register. */
        READ,
        /** Adds an item to a collection. */
        ADD,
        /** Reads all items of a collection. */
        READ_ALL,
        /** Acts as the leader of a group. The operation completes when the leadership ends. */
        LEAD
    }

    boolean isAnswered() {
        return answered != NEVER;
    }

    /** Returns whether this operation ended before the other one began. */
    boolean isBefore(Operation other) {
        return answered < other.called;
    }

    /** Returns the fencing token of a change. */
    long token() {
        return value instanceof Long token ? token : 0;
    }

    Operation answered(long number, @Nullable Object result) {
        return new Operation(kind, name, result, thread, startNanos, called, number);
    }

    /** Returns a human-readable description of the operation. */
    String describe() {
        String what = switch (kind) {
            case CHANGE -> "change with token " + token();
            case WRITE -> "write " + text();
            case READ -> "read " + text();
            case ADD -> "add " + text();
            case READ_ALL -> "read all";
            case LEAD -> text() + " leads";
        };
        return isAnswered() || kind == Kind.LEAD ? what : what + ", outcome unknown";
    }

    private String text() {
        String text = String.valueOf(value);
        return text.length() <= TEXT_MAX ? text : text.substring(0, TEXT_MAX) + "...";
    }
}
