package dev.baton.recipes.internal.node;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/** Turns the failure of a job or a queue handler into text that fits into a znode. */
public final class ErrorText {
    private static final int CAUSES_MAX = 20;

    private ErrorText() {}

    /**
     * Describes an error, starting with its root cause, because a znode or a table may have room only for the beginning.
     * This runs user code, so the event loop must not call it.
     */
    public static String describe(Throwable error, int maxBytes) {
        Deque<String> chain = new ArrayDeque<>();
        try {
            // One long message must not crowd out the others.
            int limit = error.getCause() == null ? maxBytes : maxBytes / 2;
            for (Throwable next = error; next != null && chain.size() <= CAUSES_MAX; next = next.getCause()) {
                chain.addFirst(truncate(next.toString(), limit));
            }
        } catch (RuntimeException | Error e) {
            // Building the message can fail, for example with a stack overflow on cyclic objects. The failure of the
            // attempt must still be recorded.
            return error.getClass().getName();
        }
        return truncate(String.join("; wrapped by ", chain), maxBytes);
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
