package dev.baton.server.tree;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Updates the statistics below {@code /zookeeper/quota} ({@code client-wire.md} section 7). A znode counts only toward
 * the nearest quota at or above it. To find that quota, this class walks down the quota subtree along the path, so it
 * stores no definition twice. Without any quota, a change costs one comparison.
 *
 * <p>Transactions do not carry statistics. This class counts the whole subtree when the statistics node of a quota is
 * created, and again after a snapshot is loaded.
 */
public final class Quotas {
    /** The znode below which clients define quotas. */
    public static final String ROOT = ReservedZnodes.QUOTA;

    private static final String LIMITS_NAME = "/zookeeper_limits";
    private static final String STATS_NAME = "/zookeeper_stats";
    private static final byte[] QUOTA_ROOT = ROOT.getBytes(StandardCharsets.UTF_8);
    private static final byte[] LIMITS = LIMITS_NAME.substring(1).getBytes(StandardCharsets.UTF_8);
    private static final byte[] STATS = STATS_NAME.substring(1).getBytes(StandardCharsets.UTF_8);

    private final TreeStore store;
    /** The number of quotas that have a limits node. */
    private int quotaCount;

    Quotas(TreeStore store) {
        this.store = store;
    }

    /**
     * Returns the nearest quota at or above a path, or null. The path need not exist. Invalid limits are ignored, and
     * invalid statistics count as 0.
     */
    public @Nullable Quota enclosing(String path) {
        if (quotaCount == 0) {
            return null;
        }
        byte[] bytes = PathBytes.of(path);
        Znode quota = nearest(bytes, bytes.length);
        if (quota == null) {
            return null;
        }
        Znode limits = store.child(quota, LIMITS, 0, LIMITS.length);
        Znode stats = store.child(quota, STATS, 0, STATS.length);
        QuotaValues allowed = limits == null ? null : QuotaValues.parse(limits.data());
        QuotaValues used = stats == null ? null : QuotaValues.parse(stats.data());
        return new Quota(
                quota.path().substring(QUOTA_ROOT.length),
                allowed == null ? QuotaValues.UNLIMITED : allowed,
                stats != null && used == null ? QuotaValues.NONE : used);
    }

    /** Returns the path of a quota's limits node. */
    public static String limitsPath(String quotaPath) {
        return ROOT + quotaPath + LIMITS_NAME;
    }

    /** Returns the path of a quota's statistics node. */
    public static String statisticsPath(String quotaPath) {
        return ROOT + quotaPath + STATS_NAME;
    }

    /**
     * Returns the path of the quota that a statistics node belongs to, or null if the path is not that of a statistics
     * node.
     */
    public static @Nullable String ofStatistics(String path) {
        int end = path.length() - STATS_NAME.length();
        return end > ROOT.length() && path.endsWith(STATS_NAME) ? path.substring(ROOT.length(), end) : null;
    }

    /** Counts the znodes of a subtree and the bytes of their data. Takes time proportional to the number of znodes. */
    public QuotaValues count(String top) {
        return count(PathBytes.of(top), 0);
    }

    /** Adds a new znode to its quota's statistics. */
    void added(Znode node, byte[] path, int length) {
        int dataLength = node.dataLength();
        if (isPart(node, path, length, LIMITS)) {
            quotaCount++;
        } else if (isPart(node, path, length, STATS)) {
            recount(node);
        }
        adjust(path, length, dataLength, 1);
    }

    /** Subtracts a deleted znode from its quota's statistics. */
    void removed(Znode node, byte[] path, int length) {
        if (isPart(node, path, length, LIMITS)) {
            quotaCount--;
        }
        adjust(path, length, -node.dataLength(), -1);
    }

    /** Updates the quota statistics after a znode's data has grown by {@code growth} bytes. */
    void dataChanged(byte[] path, int length, int growth) {
        if (growth != 0) {
            adjust(path, length, growth, 0);
        }
    }

    /** Recomputes the statistics of all quotas after a snapshot is loaded. */
    void rebuild() {
        quotaCount = 0;
        Znode top = store.walk(QUOTA_ROOT, 0, QUOTA_ROOT.length);
        if (top == null) {
            return;
        }
        SubtreeWalker definitions = new SubtreeWalker(top);
        for (Znode quota = definitions.next(); quota != null; quota = definitions.next()) {
            if (quota != top && store.child(quota, LIMITS, 0, LIMITS.length) != null) {
                quotaCount++;
                Znode stats = store.child(quota, STATS, 0, STATS.length);
                if (stats != null) {
                    recount(stats);
                }
            }
        }
    }

    /**
     * Returns whether a znode is the limits node or the statistics node of a quota. The root of the tree cannot have a
     * quota.
     */
    private static boolean isPart(Znode node, byte[] path, int length, byte[] name) {
        return PathBytes.isBelowQuota(path, length)
                && length > QUOTA_ROOT.length + 1 + name.length
                && ZnodeContent.nameEquals(node.content, name, 0, name.length);
    }

    private void adjust(byte[] path, int length, int bytesDelta, int countDelta) {
        Znode quota = nearest(path, length);
        Znode stats = quota == null ? null : store.child(quota, STATS, 0, STATS.length);
        if (stats == null) {
            return;
        }
        QuotaValues used = QuotaValues.parse(stats.data());
        if (used == null) {
            // A client has overwritten the statistics node with something unparsable.
            recount(stats);
        } else {
            write(stats, used.count() + countDelta, used.bytes() + bytesDelta);
        }
    }

    private void recount(Znode stats) {
        Znode definition = stats.parent;
        if (definition == null) {
            return;
        }
        QuotaValues found = count(definition.pathBytes(), QUOTA_ROOT.length);
        write(stats, found.count(), found.bytes());
    }

    /** Counts the znodes and bytes of the subtree whose path starts at the given offset. */
    private QuotaValues count(byte[] path, int from) {
        Znode top = store.walk(path, from, path.length);
        long count = 0;
        long bytes = 0;
        if (top != null) {
            SubtreeWalker subtree = new SubtreeWalker(top);
            for (Znode node = subtree.next(); node != null; node = subtree.next()) {
                count++;
                bytes += node.dataLength();
            }
        }
        return new QuotaValues(count, bytes, -1, -1);
    }

    private void write(Znode stats, long count, long bytes) {
        store.touch(stats);
        store.replaceData(stats, QuotaValues.usedText(count, bytes), stats.mtime);
    }

    /**
     * Returns the nearest quota definition for a path, that is, the deepest znode in the quota subtree that lies along
     * the path and has a limits node.
     */
    private @Nullable Znode nearest(byte[] path, int length) {
        if (quotaCount == 0 || length == 0 || path[0] != '/') {
            return null;
        }
        Znode at = store.walk(QUOTA_ROOT, 0, QUOTA_ROOT.length);
        Znode found = null;
        int start = 1;
        while (at != null && start <= length) {
            int end = start;
            while (end < length && path[end] != '/') {
                end++;
            }
            at = store.child(at, path, start, end - start);
            if (at != null && store.child(at, LIMITS, 0, LIMITS.length) != null) {
                found = at;
            }
            start = end + 1;
        }
        return found;
    }
}
