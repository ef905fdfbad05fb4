package dev.baton.recipes.queue;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * An item's attempt history. It is written by the claim transaction, so an attempt counts even if it kills the process.
 * An unfinished attempt on an unclaimed item means that its consumer crashed.
 *
 * @param count the number of attempts, excluding those in which the item was released
 * @param forgiven the number of attempts that crashed while the consumer also held other items, any of which may have
 *     been the cause
 * @param error the last error, or an empty string
 */
record Attempts(int count, int forgiven, Phase phase, String error) {
    static final Attempts NONE = new Attempts(0, 0, Phase.FINISHED, "");
    static final int ERROR_BYTES_MAX = 1_024;

    private static final int CAUSES_MAX = 5;

    /** The state of the latest attempt. */
    enum Phase {
        FINISHED,
        /** The attempt is in progress, and its client has held no other item since it began. */
        ALONE,
        /** The attempt is in progress, and its client has also held other items. */
        SHARED
    }

    Attempts begin(boolean alone) {
        return new Attempts(
                count == Integer.MAX_VALUE ? count : count + 1,
                phase == Phase.SHARED ? forgiven + 1 : forgiven,
                alone ? Phase.ALONE : Phase.SHARED,
                error);
    }

    Attempts shared() {
        return new Attempts(count, forgiven, Phase.SHARED, error);
    }

    Attempts failed(String newError) {
        return new Attempts(count, forgiven, Phase.FINISHED, newError);
    }

    boolean isUnfinished() {
        return phase != Phase.FINISHED;
    }

    /** Returns whether an unclaimed item must become a dead letter. */
    boolean isExhausted(int maxAttempts) {
        return maxAttempts != Integer.MAX_VALUE
                && switch (phase) {
                    case FINISHED -> count - forgiven >= maxAttempts;
                    // The item was the only one in progress when its consumer crashed, so it probably caused the
                    // earlier crashes too. Count all of its attempts.
                    case ALONE -> count >= maxAttempts;
                    case SHARED -> false;
                };
    }

    /** Returns the error to record in the dead letter of an item that has exhausted its attempts. */
    String lastError() {
        return isUnfinished()
                ? "the consumer crashed or lost its session during attempt " + count
                        + (error.isEmpty() ? "" : "; an earlier attempt failed with " + error)
                : error;
    }

    byte[] encode() {
        return (count + " " + forgiven + " " + phase + " " + error).getBytes(StandardCharsets.UTF_8);
    }

    /** Decodes a history. Returns {@link #NONE} for corrupt data, so that the item is still delivered. */
    static Attempts decode(String text) {
        String[] fields = text.split(" ", 4);
        try {
            return fields.length < 4
                    ? NONE
                    : new Attempts(
                            Integer.parseInt(fields[0]),
                            Integer.parseInt(fields[1]),
                            Phase.valueOf(fields[2]),
                            fields[3]);
        } catch (IllegalArgumentException e) {
            return NONE;
        }
    }

    /** Describes an error and its causes. This runs user code, so the event loop must not call it. */
    static String describe(Throwable error) {
        StringBuilder text = new StringBuilder();
        try {
            Throwable next = error;
            for (int depth = 0; next != null && depth <= CAUSES_MAX; depth++, next = next.getCause()) {
                // One long message must not crowd out the causes.
                int limit = next.getCause() == null ? ERROR_BYTES_MAX : ERROR_BYTES_MAX / 3;
                text.append(depth == 0 ? "" : "; caused by ").append(truncate(next.toString(), limit));
            }
        } catch (RuntimeException | Error e) {
            // Building the message can fail, for example with a stack overflow on cyclic objects. The failure of the
            // attempt must still be recorded.
            return error.getClass().getName();
        }
        return truncate(text.toString(), ERROR_BYTES_MAX);
    }

    /** Returns the longest prefix of a string that fits into the given number of UTF-8 bytes. */
    static String truncate(String text, int maxBytes) {
        byte[] bytes = text.substring(0, Math.min(text.length(), maxBytes)).getBytes(StandardCharsets.UTF_8);
        int end = Math.min(bytes.length, maxBytes);
        while (end < bytes.length && (bytes[end] & 0xC0) == 0x80) {
            end--; // do not split a multi-byte character
        }
        return new String(Arrays.copyOf(bytes, end), StandardCharsets.UTF_8);
    }
}
