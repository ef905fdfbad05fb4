package dev.baton.wire.path;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Validates, splits and joins znode paths. A valid path is absolute, separates its segments with single slashes, and
 * has no relative segments.
 */
public final class ZnodePath {
    public static final String ROOT = "/";

    private ZnodePath() {}

    /** Returns whether a path is valid according to {@link #defectOf(String)}. */
    public static boolean isValid(String path) {
        return defectOf(path) == null;
    }

    /**
     * Returns a description of the first problem with a path, or null if the path is valid.
     *
     * <p>These characters are not allowed: U+0000 to U+001F, U+007F to U+009F, U+D800 to U+F8FF and U+FFF0 to U+FFFF.
     */
    public static @Nullable String defectOf(String path) {
        int length = path.length();
        if (length == 0) {
            return "path is empty";
        }
        if (path.charAt(0) != '/') {
            return "path does not start with '/'";
        }
        if (length == 1) {
            return null;
        }
        if (path.charAt(length - 1) == '/') {
            return "path ends with '/'";
        }
        int segmentStart = 1;
        for (int i = 1; i <= length; i++) {
            char c = i < length ? path.charAt(i) : '/';
            if (c == '/') {
                String defect = segmentDefect(path, segmentStart, i);
                if (defect != null) {
                    return defect;
                }
                segmentStart = i + 1;
            } else if (isForbidden(c)) {
                return String.format(Locale.ROOT, "character U+%04X at index %d is not allowed in a path", (int) c, i);
            }
        }
        return null;
    }

    /** Returns everything before the last slash, which is the parent's path, or "" if the parent is the root. */
    public static String parentKey(String path) {
        int slash = path.lastIndexOf('/');
        return slash <= 0 ? "" : path.substring(0, slash);
    }

    /** Returns the path of the parent; "/" for a child of the root and for the root itself. */
    public static String parent(String path) {
        String key = parentKey(path);
        return key.isEmpty() ? ROOT : key;
    }

    /** Returns the last segment of a path. */
    public static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns the path of a child. */
    public static String child(String parent, String name) {
        return parent.equals(ROOT) ? ROOT + name : parent + "/" + name;
    }

    /** Returns whether a path is at or below the root of a subtree. */
    public static boolean isWithin(String path, String root) {
        return root.equals(ROOT) || path.equals(root) || path.startsWith(root + "/");
    }

    private static @Nullable String segmentDefect(String path, int from, int to) {
        int length = to - from;
        if (length == 0) {
            return "empty segment at index " + from;
        }
        boolean dot = path.charAt(from) == '.' && (length == 1 || length == 2 && path.charAt(from + 1) == '.');
        return dot ? "relative segment at index " + from : null;
    }

    private static boolean isForbidden(char c) {
        return c <= '\u001f' || c >= '\u007f' && c <= '\u009f' || c >= '\ud800' && c <= '\uf8ff' || c >= '\ufff0';
    }
}
