package dev.baton.server.tree;

import dev.baton.data.Stat;
import dev.baton.wire.path.ZnodePath;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The counter from which a parent numbers its sequential children. It counts all children that were ever created.
 *
 * <p>The protocol has no request that sets the counter, but a tool that restores old children must advance it past
 * their numbers. It does so by creating and deleting a <em>marker</em> child in one transaction. On any server, that
 * advances the counter by one. A Baton leader advances it to the value in the marker's name, if the client has the
 * admin permission on the parent.
 */
public final class SequenceCounter {
    private static final String MARKER_PREFIX = "baton-sequence-";
    private static final String MARKER_SUFFIX = "-marker";
    private static final Pattern MARKER = Pattern.compile(MARKER_PREFIX + "(\\d{1,10})" + MARKER_SUFFIX);
    private static final int DIGITS = 10;

    private SequenceCounter() {}

    /** Returns the number that the next sequential child of a znode will get. */
    public static int of(Stat stat) {
        // The cversion that clients see counts creations plus deletions. Adding numChildren gives twice the creations,
        // which can use all 32 bits, hence the unsigned shift.
        return (stat.cversion() + stat.numChildren()) >>> 1;
    }

    /** Returns the number in the last ten characters of a path, or -1 if they are not a sequence number. */
    public static int numberOf(String path) {
        int start = path.length() - DIGITS;
        if (start < 0 || !path.substring(start).chars().allMatch(c -> c >= '0' && c <= '9')) {
            return -1;
        }
        long number = Long.parseLong(path.substring(start));
        return number > Integer.MAX_VALUE ? -1 : (int) number;
    }

    /**
     * Returns the minimum value of the parent's sequence counter that a child's name implies, or 0 if the name does not
     * look sequential. Ten digits without a leading zero are taken for a timestamp rather than a sequence number.
     */
    public static int impliedBy(String path) {
        int number = numberOf(path);
        return number >= 0 && path.charAt(path.length() - DIGITS) == '0' ? number + 1 : 0;
    }

    /** Returns the path of the special child whose creation advances a parent's sequence counter to the given value. */
    public static String markerPath(String parent, int value) {
        return ZnodePath.child(parent, MARKER_PREFIX + value + MARKER_SUFFIX);
    }

    /**
     * Returns the value to which creating a znode at this path advances its parent's sequence counter, or 0 for an
     * ordinary path.
     */
    public static int requestedBy(String path) {
        if (!path.endsWith(MARKER_SUFFIX)) {
            return 0;
        }
        Matcher marker = MARKER.matcher(ZnodePath.name(path));
        long value = marker.matches() ? Long.parseLong(marker.group(1)) : 0;
        return value > Integer.MAX_VALUE ? 0 : (int) value;
    }
}
