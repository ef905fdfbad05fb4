package dev.baton.recipes.internal.node;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Turns the failure of a job or a queue handler into text that fits into a znode. */
public final class ErrorText {
    private static final int CAUSES_MAX = 5;

    private ErrorText() {}

    /** Describes an error and its causes. This runs user code, so the event loop must not call it. */
    public static String describe(Throwable error, int maxBytes) {
        StringBuilder text = new StringBuilder();
        try {
            Throwable next = error;
            for (int depth = 0; next != null && depth <= CAUSES_MAX; depth++, next = next.getCause()) {
                // One long message must not crowd out the causes.
                int limit = next.getCause() == null ? maxBytes : maxBytes / 3;
                text.append(depth == 0 ? "" : "; caused by ").append(truncate(next.toString(), limit));
            }
        } catch (RuntimeException | Error e) {
            // Building the message can fail, for example with a stack overflow on cyclic objects. The failure of the
            // attempt must still be recorded.
            return error.getClass().getName();
        }
        return truncate(text.toString(), maxBytes);
    }

    /** Returns the longest prefix of a string that fits into the given number of UTF-8 bytes. */
    public static String truncate(String text, int maxBytes) {
        byte[] bytes = text.substring(0, Math.min(text.length(), maxBytes)).getBytes(StandardCharsets.UTF_8);
        int end = Math.min(bytes.length, maxBytes);
        while (end < bytes.length && (bytes[end] & 0xC0) == 0x80) {
            end--; // do not split a multi-byte character
        }
        return new String(Arrays.copyOf(bytes, end), StandardCharsets.UTF_8);
    }
}
