package dev.baton.recipes.internal.queue.layout;

import dev.baton.recipes.internal.node.ErrorText;
import java.nio.charset.StandardCharsets;

/**
 * An item's attempt history. It is written by the claim transaction, so an attempt counts even if it kills the process.
 * An unfinished attempt on an unclaimed item means that its consumer crashed.
 *
 * @param count the number of attempts, excluding those in which the item was released
 * @param state a word that says whether the latest attempt has a recorded outcome
 * @param extension what a later release has appended to that word, from a comma up to the next space; usually empty
 * @param error the last {@link Failure}, or an empty string
 */
public record Attempts(int count, String state, String extension, String error) {
    private static final int BRIEF_ERROR_BYTES_MAX = 200;
    private static final String UNFINISHED = "unfinished";
    private static final String FINISHED = "finished";

    public static final Attempts NONE = new Attempts(0, FINISHED, "", "");

    public boolean unfinished() {
        return state.equals(UNFINISHED);
    }

    public Attempts begin() {
        return new Attempts(count == Integer.MAX_VALUE ? count : count + 1, UNFINISHED, extension, error);
    }

    /** Undoes {@link #begin}, as far as that is known: an attempt that has left no error has ended in a crash. */
    public Attempts beforeBegin() {
        return new Attempts(count - 1, error.isEmpty() ? UNFINISHED : FINISHED, extension, error);
    }

    public Attempts failed(Failure failure, long nowMillis) {
        long sinceMillis = Failure.decode(error).sinceMillis();
        String text = failure.since(sinceMillis != 0 ? sinceMillis : nowMillis).encode();
        return new Attempts(count, FINISHED, extension, text);
    }

    /** Returns these attempts with only the beginning of the error. */
    public Attempts brief() {
        return new Attempts(count, state, extension, ErrorText.truncate(error, BRIEF_ERROR_BYTES_MAX));
    }

    /** Returns whether an unclaimed item must become a dead letter. */
    public boolean isExhausted(int maxAttempts) {
        return maxAttempts != Integer.MAX_VALUE && count >= maxAttempts;
    }

    /** Returns the {@link Failure} to report for an unclaimed item. */
    public String lastError() {
        return unfinished()
                ? "the consumer crashed or lost its session during attempt " + count
                        + (error.isEmpty() ? "" : "; an earlier attempt failed with " + error)
                : error;
    }

    public byte[] encode() {
        return (count + " " + state + extension + " " + error).getBytes(StandardCharsets.UTF_8);
    }

    /** Decodes a history. Returns {@link #NONE} for corrupt data, so that the item is still delivered. */
    public static Attempts decode(String text) {
        String[] fields = text.split(" ", 3);
        if (fields.length < 3) {
            return NONE;
        }
        String state = fields[1].split(",", 2)[0];
        try {
            return new Attempts(Integer.parseInt(fields[0]), state, fields[1].substring(state.length()), fields[2]);
        } catch (NumberFormatException e) {
            return NONE;
        }
    }
}
