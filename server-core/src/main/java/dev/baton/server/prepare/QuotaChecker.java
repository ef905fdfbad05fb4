package dev.baton.server.prepare;

import dev.baton.server.tree.Quota;
import dev.baton.server.tree.QuotaValues;

/** Checks hard quotas against the state after all proposals. Only the nearest quota above a znode counts. */
final class QuotaChecker {
    private final PendingQuotas pending;
    private final boolean enforced;
    private final QuotaListener listener;

    QuotaChecker(PendingQuotas pending, boolean enforced, QuotaListener listener) {
        this.pending = pending;
        this.enforced = enforced;
        this.listener = listener;
    }

    /** Returns whether adding this many znodes and bytes at a path would exceed a hard quota. */
    boolean refuses(String path, int moreNodes, int moreBytes) {
        if (!enforced) {
            return false;
        }
        Quota quota = pending.enclosing(path);
        if (quota == null) {
            return false;
        }
        QuotaValues used = quota.used();
        if (used == null) {
            return false;
        }
        QuotaValues limits = quota.limits();
        long count = used.count() + moreNodes;
        long bytes = used.bytes() + moreBytes;
        boolean refused = moreNodes != 0 && exceeds(count, limits.countHard())
                || moreBytes != 0 && exceeds(bytes, limits.bytesHard());
        if (refused
                || moreNodes != 0 && exceeds(count, limits.count())
                || moreBytes != 0 && exceeds(bytes, limits.bytes())) {
            listener.exceeded(quota.path(), refused);
        }
        return refused;
    }

    private static boolean exceeds(long used, long limit) {
        return limit > -1 && used > limit;
    }
}
