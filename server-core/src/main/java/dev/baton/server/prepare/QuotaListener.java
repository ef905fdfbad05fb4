package dev.baton.server.prepare;

/** Receives reports of changes that exceed a quota. */
@FunctionalInterface
public interface QuotaListener {
    /**
     * Reports that a change exceeds a quota.
     *
     * @param quotaPath the root of the subtree that has the quota
     * @param hard whether the quota is hard, in which case the change was rejected
     */
    void exceeded(String quotaPath, boolean hard);
}
