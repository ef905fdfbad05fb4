package dev.baton.recipes.queue;

import dev.baton.recipes.internal.node.ErrorText;
import java.nio.charset.StandardCharsets;

/**
 * An item's attempt history. It is written by the claim transaction, so an attempt counts even if it kills the process.
 * An unfinished attempt on an unclaimed item means that its consumer crashed.
 *
 * @param count the number of attempts, excluding those in which the item was released
 * @param unfinished whether the latest attempt has no recorded outcome
 * @param error the last error, or an empty string
 */
record Attempts(int count, boolean unfinished, String error) {
    static final Attempts NONE = new Attempts(0, false, "");
    static final int ERROR_BYTES_MAX = 1_024;

    private static final int BRIEF_ERROR_BYTES_MAX = 200;
    private static final String UNFINISHED = "unfinished";
    private static final String FINISHED = "finished";

    Attempts begin() {
        return new Attempts(count == Integer.MAX_VALUE ? count : count + 1, true, error);
    }

    Attempts failed(String newError) {
        return new Attempts(count, false, newError);
    }

    /** Returns these attempts with only the beginning of the error. */
    Attempts brief() {
        return new Attempts(count, unfinished, ErrorText.truncate(error, BRIEF_ERROR_BYTES_MAX));
    }

    /** Returns whether an unclaimed item must become a dead letter. */
    boolean isExhausted(int maxAttempts) {
        return maxAttempts != Integer.MAX_VALUE && count >= maxAttempts;
    }

    /** Returns the error to record in the dead letter of an item that has exhausted its attempts. */
    String lastError() {
        return unfinished
                ? "the consumer crashed or lost its session during attempt " + count
                        + (error.isEmpty() ? "" : "; an earlier attempt failed with " + error)
                : error;
    }

    byte[] encode() {
        return (count + " " + (unfinished ? UNFINISHED : FINISHED) + " " + error).getBytes(StandardCharsets.UTF_8);
    }

    /** Decodes a history. Returns {@link #NONE} for corrupt data, so that the item is still delivered. */
    static Attempts decode(String text) {
        String[] fields = text.split(" ", 3);
        try {
            return fields.length < 3
                    ? NONE
                    : new Attempts(Integer.parseInt(fields[0]), fields[1].equals(UNFINISHED), fields[2]);
        } catch (NumberFormatException e) {
            return NONE;
        }
    }
}
