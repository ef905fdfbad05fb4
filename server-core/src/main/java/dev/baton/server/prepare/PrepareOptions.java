package dev.baton.server.prepare;

/**
 * The settings that affect how requests are validated.
 *
 * @param extendedTypes whether clients can create TTL nodes
 * @param enforceQuota whether the server enforces hard quotas
 * @param reconfigEnabled whether clients may reconfigure the ensemble; a standalone server never allows it
 * @param votersMin the minimum number of voters in a configuration
 * @param multiOpsMax the maximum number of operations in a multi
 * @param multiAddress whether a new configuration may give a member several addresses
 * @param txnBytesMax the size of the largest transaction that every member accepts
 * @param ephemeralBytesMax the maximum heap that closing one session may need
 * @param treeBytesMax the heap that the tree may use before writes that grow it are rejected
 * @param reserveBytes the further heap for the writes that keep a full server usable
 */
public record PrepareOptions(
        boolean extendedTypes,
        boolean enforceQuota,
        boolean reconfigEnabled,
        int votersMin,
        int multiOpsMax,
        boolean multiAddress,
        int txnBytesMax,
        long ephemeralBytesMax,
        long treeBytesMax,
        long reserveBytes) {}
