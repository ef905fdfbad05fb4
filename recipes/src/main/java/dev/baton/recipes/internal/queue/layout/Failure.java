package dev.baton.recipes.internal.queue.layout;

import dev.baton.recipes.internal.node.ErrorText;
import dev.baton.recipes.internal.node.StackSummary;
import dev.baton.recipes.lock.LockOwner;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Why an item's latest attempt has failed. It is stored as one text, in the item's {@link Attempts} and in its dead
 * letter. The details follow the error, so an earlier release shows them as part of it, and a truncation hits them first.
 *
 * @param error the exception and its causes
 * @param sinceMillis when the item failed for the first time; 0 if unknown
 * @param instance the host and the process on which the attempt has failed; empty if unknown
 * @param stackTrace see {@link StackSummary}; empty if unknown
 */
public record Failure(String error, long sinceMillis, String instance, String stackTrace) {
    /** The limit of the stored text. */
    public static final int BYTES_MAX = 2_400;

    private static final int ERROR_BYTES_MAX = 1_024;

    /** The limit of the error and the stack trace together. */
    private static final int ERROR_AND_TRACE_BYTES_MAX = 2_048;

    /** Begins with a form feed, which no stored error has. The text may end anywhere, if it was truncated. */
    private static final Pattern DETAILS = Pattern.compile("\n\f(?:(\\d{1,18}) ([^\n]*)\n?)?");

    /** Describes an exception of this process. This runs user code, so the event loop must not call it. */
    public static Failure of(Throwable thrown) {
        String error = ErrorText.describe(thrown, ERROR_BYTES_MAX).replace('\f', ' ');
        int room = ERROR_AND_TRACE_BYTES_MAX - error.getBytes(StandardCharsets.UTF_8).length;
        return new Failure(error, 0, LockOwner.currentProcess(), StackSummary.of(thrown, room));
    }

    public Failure since(long millis) {
        return new Failure(error, millis, instance, stackTrace);
    }

    public String encode() {
        return error + "\n\f" + sinceMillis + " " + instance + "\n" + stackTrace;
    }

    public static Failure decode(String text) {
        Matcher details = DETAILS.matcher(text);
        boolean found = details.find();
        String error = ErrorText.truncate(found ? text.substring(0, details.start()) : text, ERROR_BYTES_MAX);
        return found && details.group(1) != null
                ? new Failure(error, Long.parseLong(details.group(1)), details.group(2), text.substring(details.end()))
                : new Failure(error, 0, "", "");
    }
}
