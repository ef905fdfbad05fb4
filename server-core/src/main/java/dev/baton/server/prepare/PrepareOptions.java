package dev.baton.server.prepare;

/**
 * Settings that decide about requests, in addition to the state.
 *
 * @param extendedTypes whether clients can create TTL nodes
 * @param enforceQuota whether the server enforces hard quotas
 * @param reconfigEnabled whether clients may change the configuration of the ensemble; a standalone server never allows
 *     it
 * @param votersMin the fewest voters that a configuration may have
 * @param multiOpsMax the most operations of a multi; the server refuses a longer one
 * @param multiAddress whether a new configuration may give a member several addresses
 */
public record PrepareOptions(
        boolean extendedTypes,
        boolean enforceQuota,
        boolean reconfigEnabled,
        int votersMin,
        int multiOpsMax,
        boolean multiAddress) {}
