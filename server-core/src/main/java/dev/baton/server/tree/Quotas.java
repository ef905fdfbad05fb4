package dev.baton.server.tree;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Updates the statistics below {@code /zookeeper/quota} ({@code client-wire.md} section 7). Only the nearest quota at
 * or above a znode counts it. To find it, this class walks down the quota subtree along the path, so it stores no
 * definition twice. Without any quota, a change costs one comparison.
 *
 * <p>No transaction contains statistics. This class counts the whole subtree when the statistics node of a quota is
 * created, and again after a snapshot was loaded.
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
    /** Number of quotas with a limits node. */
    private int quotaCount;

    Quotas(TreeStore store) {
        this.store = store;
    }

    /** Returns the number of quotas with a limits node. */
    public int size() {
        return quotaCount;
    }

    /**
     * Returns the nearest quota at or above a path, or null. The path need not exist. Invalid limits limit nothing, and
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

    /** Returns the path of the znode with the limits of a quota. */
    public static String limitsPath(String quotaPath) {
        return ROOT + quotaPath + LIMITS_NAME;
    }

    /** Returns the path of the znode with the statistics of a quota. */
    public static String statisticsPath(String quotaPath) {
        return ROOT + quotaPath + STATS_NAME;
    }

    /**
     * Returns the path of the quota whose statistics are in this znode. Returns null if the znode contains no
     * statistics.
     */
    public static @Nullable String ofStatistics(String path) {
        int end = path.length() - STATS_NAME.length();
        return end > ROOT.length() && path.endsWith(STATS_NAME) ? path.substring(ROOT.length(), end) : null;
    }

    /** Counts the znodes of a subtree and the bytes of their data. Takes time proportional to the number of znodes. */
    public QuotaValues count(String top) {
        return count(PathBytes.of(top), 0);
    }

    /** Counts a new znode. */
    void added(Znode node, byte[] path, int length) {
        int dataLength = node.dataLength();
        if (isPart(node, path, length, LIMITS)) {
            quotaCount++;
        } else if (isPart(node, path, length, STATS)) {
            recount(node);
        }
        adjust(path, length, dataLength, 1);
    }

    /** Subtracts a deleted znode. */
    void removed(Znode node, byte[] path, int length) {
        if (isPart(node, path, length, LIMITS)) {
            quotaCount--;
        }
        adjust(path, length, -node.dataLength(), -1);
    }

    /** Counts a change of a znode's data by {@code growth} bytes. */
    void dataChanged(byte[] path, int length, int growth) {
        if (growth != 0) {
            adjust(path, length, growth, 0);
        }
    }

    /** Counts all quotas again after a snapshot was loaded. */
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

    /** Counts the subtree whose path begins at an offset. */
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

    /** Returns the nearest definition for a path: the deepest znode on the way down that has limits. */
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
