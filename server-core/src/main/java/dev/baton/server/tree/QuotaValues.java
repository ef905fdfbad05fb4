package dev.baton.server.tree;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The values in a quota's limits node or statistics node. The server only reports a change that exceeds a soft limit,
 * but can reject one that exceeds a hard limit.
 *
 * @param count the number of znodes including the quota's root, or the soft limit for it; -1 for unlimited
 * @param bytes the total data size, or the soft limit for it; -1 for unlimited
 * @param countHard the hard limit for the number of znodes; -1 for unlimited
 * @param bytesHard the hard limit for the total data size; -1 for unlimited
 */
public record QuotaValues(long count, long bytes, long countHard, long bytesHard) {
    /** The values of a quota without any limits. */
    public static final QuotaValues UNLIMITED = new QuotaValues(-1, -1, -1, -1);

    /** The statistics of an empty subtree. */
    public static final QuotaValues NONE = new QuotaValues(0, 0, -1, -1);

    /**
     * Parses text such as {@code count=5,bytes=-1=;byteHardLimit=100;countHardLimit=-1}. Keys may be missing or
     * unknown.
     *
     * @return null if the text is invalid
     */
    public static @Nullable QuotaValues parse(byte @Nullable [] text) {
        if (text == null) {
            return null;
        }
        long count = -1;
        long bytes = -1;
        long countHard = -1;
        long bytesHard = -1;
        for (String part : new String(text, StandardCharsets.UTF_8).split("[,;]", -1)) {
            // The extra "=" before the first semicolon is for parsers that know only the first two keys.
            String setting = part.endsWith("=") ? part.substring(0, part.length() - 1) : part;
            int sign = setting.indexOf('=');
            if (sign < 0) {
                return null;
            }
            long value;
            try {
                value = Long.parseLong(setting.substring(sign + 1));
            } catch (NumberFormatException e) {
                return null;
            }
            switch (setting.substring(0, sign)) {
                case "count" -> count = value;
                case "bytes" -> bytes = value;
                case "countHardLimit" -> countHard = value;
                case "byteHardLimit" -> bytesHard = value;
                default -> {} // ignore keys added by later versions
            }
        }
        return new QuotaValues(count, bytes, countHard, bytesHard);
    }

    /** Returns the content of a statistics node with the given usage. */
    static byte[] usedText(long count, long bytes) {
        return ("count=" + count + ",bytes=" + bytes).getBytes(StandardCharsets.UTF_8);
    }
}
