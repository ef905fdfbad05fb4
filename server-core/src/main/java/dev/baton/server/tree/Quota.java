package dev.baton.server.tree;

import org.jspecify.annotations.Nullable;

/**
 * A quota and its current usage.
 *
 * @param path the root of the subtree, never "/"
 * @param limits the limits
 * @param used the number of znodes and bytes, or null if there is no statistics node, in which case no limit applies
 */
public record Quota(
        String path, QuotaValues limits, @Nullable QuotaValues used) {}
