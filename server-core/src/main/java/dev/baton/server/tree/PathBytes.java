package dev.baton.server.tree;

import java.nio.charset.StandardCharsets;

/** Converts paths to the tree's internal form: UTF-8 bytes, where the root is the empty array. */
final class PathBytes {
    private static final byte[] BELOW_ZOOKEEPER = "/zookeeper/".getBytes(StandardCharsets.UTF_8);
    private static final byte[] BELOW_QUOTA = "/zookeeper/quota/".getBytes(StandardCharsets.UTF_8);
    private static final byte[] ROOT = new byte[0];

    private PathBytes() {}

    static byte[] of(String path) {
        return path.equals("/") ? ROOT : path.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Returns whether {@code bytes} represent {@code path} without loss. The conversion turns half a surrogate pair
     * into a question mark.
     */
    static boolean isLossless(String path, byte[] bytes) {
        for (byte b : bytes) {
            if (b == '?') {
                return StandardCharsets.UTF_8.newEncoder().canEncode(path);
            }
        }
        return true;
    }

    /** Returns the index of the last slash, or -1. */
    static int lastSlash(byte[] path) {
        int at = path.length - 1;
        while (at >= 0 && path[at] != '/') {
            at--;
        }
        return at;
    }

    /** Returns whether a znode at this path is excluded from the digest. */
    static boolean isReserved(byte[] path, int length) {
        return startsWith(path, length, BELOW_ZOOKEEPER);
    }

    /** Returns whether a znode at this path may belong to a quota's definition. */
    static boolean isBelowQuota(byte[] path, int length) {
        return startsWith(path, length, BELOW_QUOTA);
    }

    private static boolean startsWith(byte[] path, int length, byte[] prefix) {
        if (length < prefix.length) {
            return false;
        }
        for (int i = 1; i < prefix.length; i++) {
            if (path[i] != prefix[i]) {
                return false;
            }
        }
        return path[0] == '/';
    }
}
