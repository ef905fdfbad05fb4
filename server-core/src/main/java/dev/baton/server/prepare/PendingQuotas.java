package dev.baton.server.prepare;

import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.Quota;
import dev.baton.server.tree.QuotaValues;
import dev.baton.server.tree.Quotas;
import dev.baton.server.tree.Znode;
import dev.baton.wire.path.ZnodePath;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The quotas as they will be once all proposals are applied. Proposals can create, change and remove quotas, and they
 * change the usage.
 *
 * <p>For each proposed change, this class records a delta to the quota's statistics. The future usage is the tree's
 * statistics plus these deltas, no matter how many of the proposals have been applied. As long as no proposal changes a
 * quota definition, the tree determines which quota applies. Without any quotas, a change costs a few comparisons.
 */
final class PendingQuotas {
    private static final String DEFINITIONS = Quotas.ROOT + "/";
    private static final byte[] NO_TEXT = new byte[0];

    private final DataTree tree;
    /** The znodes that pending proposals have changed, by path. {@link PendingChanges} maintains this map. */
    private final Map<String, PendingZnode> overlay;

    private final boolean enforced;
    private final Map<String, Use> uses = new LinkedHashMap<>();
    /** The number of pending changes to znodes that define quotas. */
    private int definitionChangeCount;

    /**
     * The net effect of pending changes on a quota's usage statistics.
     *
     * @param changeCount the number of changes; the entry is removed with its last change
     */
    record Use(String quotaPath, long count, long bytes, int changeCount) {
        private Use plus(Use other, int sign) {
            return new Use(
                    quotaPath,
                    count + sign * other.count,
                    bytes + sign * other.bytes,
                    changeCount + sign * other.changeCount);
        }
    }

    /**
     * @param overlay the znodes changed by proposals, in a map with a deterministic iteration order
     * @param enforced whether callers will use {@link #enclosing}; if not, no changes are recorded
     */
    PendingQuotas(DataTree tree, Map<String, PendingZnode> overlay, boolean enforced) {
        this.tree = tree;
        this.overlay = overlay;
        this.enforced = enforced;
    }

    /** Returns the nearest quota at or above a path. */
    @Nullable
    Quota enclosing(String path) {
        Quota quota = nearest(path);
        if (quota == null) {
            return null;
        }
        QuotaValues used = quota.used();
        Use pending = uses.get(quota.path());
        return used == null || pending == null
                ? quota
                : new Quota(quota.path(), quota.limits(), sum(used, pending.count, pending.bytes));
    }

    /**
     * Records how a pending znode change affects quota usage. The change must already be in the overlay of pending
     * znodes. The caller later passes the result to {@link #forget}.
     */
    @Nullable
    Use note(PendingZnode before, PendingZnode after) {
        if (!enforced) {
            return null;
        }
        Use use;
        if (after.path().startsWith(DEFINITIONS)) {
            definitionChangeCount++;
            use = useOfDefinition(before, after);
        } else {
            use = useOf(before, after);
        }
        add(use, 1);
        return use;
    }

    /** Discards the record of a change that was applied or rolled back. */
    void forget(PendingZnode after, @Nullable Use use) {
        if (enforced && after.path().startsWith(DEFINITIONS)) {
            definitionChangeCount--;
        }
        add(use, -1);
    }

    /** Discards all recorded changes. */
    void restart() {
        uses.clear();
        definitionChangeCount = 0;
    }

    private @Nullable Use useOf(PendingZnode before, PendingZnode after) {
        int count = countOf(after) - countOf(before);
        int bytes = after.content().length() - before.content().length();
        Quota quota = count == 0 && bytes == 0 ? null : nearest(after.path());
        return quota == null || quota.used() == null ? null : new Use(quota.path(), count, bytes, 1);
    }

    /**
     * Returns the change in a quota's usage caused by a write to the quota's statistics znode. The server initializes
     * that znode by counting the subtree, but a client can later overwrite it with any value.
     */
    private @Nullable Use useOfDefinition(PendingZnode before, PendingZnode after) {
        String quotaPath = Quotas.ofStatistics(after.path());
        if (quotaPath == null || before.exists() && after.content().equals(before.content())) {
            return null;
        }
        QuotaValues next = QuotaValues.NONE;
        if (after.exists()) {
            next = before.exists() ? figures(after.content().bytes()) : count(quotaPath);
        }
        QuotaValues inTree = figures(textInTree(after.path()));
        Use pending = pending(quotaPath);
        return new Use(
                quotaPath,
                next.count() - inTree.count() - pending.count,
                next.bytes() - inTree.bytes() - pending.bytes,
                1);
    }

    /** Counts the znodes and bytes in a subtree as it will be once all proposals are applied. */
    private QuotaValues count(String top) {
        QuotaValues total = tree.quotas().count(top);
        for (PendingZnode node : overlay.values()) {
            String path = node.path();
            if (path.startsWith(top) && (path.length() == top.length() || path.charAt(top.length()) == '/')) {
                Znode old = tree.find(path);
                int oldLength = old == null ? 0 : old.dataLength();
                total = sum(
                        total,
                        countOf(node) - (old == null ? 0 : 1),
                        node.content().length() - oldLength);
            }
        }
        return total;
    }

    /** Returns the nearest quota at or above a path, with its usage in the tree. */
    private @Nullable Quota nearest(String path) {
        if (definitionChangeCount == 0) {
            return tree.quotas().enclosing(path);
        }
        for (String at = deepestDefinition(path); at.length() > 1; at = ZnodePath.parentKey(at)) {
            byte[] limits = text(Quotas.limitsPath(at));
            if (limits != null) {
                String statistics = Quotas.statisticsPath(at);
                QuotaValues allowed = QuotaValues.parse(limits);
                return new Quota(
                        at,
                        allowed == null ? QuotaValues.UNLIMITED : allowed,
                        text(statistics) == null ? null : figures(textInTree(statistics)));
            }
        }
        return null;
    }

    /**
     * Returns the longest prefix of a path that is mirrored by a znode below {@link Quotas#ROOT}. No quota can exist
     * deeper along the path.
     */
    private String deepestDefinition(String path) {
        int end = 0;
        while (end < path.length()) {
            int slash = path.indexOf('/', end + 1);
            int next = slash < 0 ? path.length() : slash;
            if (text(Quotas.ROOT + path.substring(0, next)) == null) {
                break;
            }
            end = next;
        }
        return path.substring(0, end);
    }

    /** Returns a znode's data once all proposals are applied, or null if the znode will not exist. */
    private byte @Nullable [] text(String path) {
        PendingZnode pending = overlay.get(path);
        if (pending == null || pending.content().inTree()) {
            return textInTree(path);
        }
        byte[] bytes = pending.content().bytes();
        return pending.exists() && bytes == null ? NO_TEXT : bytes;
    }

    private byte @Nullable [] textInTree(String path) {
        Znode node = tree.find(path);
        byte[] data = node == null ? null : node.data();
        return node != null && data == null ? NO_TEXT : data;
    }

    private Use pending(String quotaPath) {
        Use sum = uses.get(quotaPath);
        return sum == null ? new Use(quotaPath, 0, 0, 0) : sum;
    }

    private void add(@Nullable Use use, int sign) {
        if (use == null) {
            return;
        }
        Use sum = pending(use.quotaPath).plus(use, sign);
        if (sum.changeCount == 0) {
            uses.remove(use.quotaPath);
        } else {
            uses.put(use.quotaPath, sum);
        }
    }

    private static int countOf(PendingZnode node) {
        return node.exists() ? 1 : 0;
    }

    private static QuotaValues figures(byte @Nullable [] text) {
        QuotaValues figures = QuotaValues.parse(text);
        return figures == null ? QuotaValues.NONE : figures;
    }

    private static QuotaValues sum(QuotaValues figures, long count, long bytes) {
        return new QuotaValues(figures.count() + count, figures.bytes() + bytes, -1, -1);
    }
}
