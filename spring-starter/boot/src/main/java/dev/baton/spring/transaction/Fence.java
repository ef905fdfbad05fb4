package dev.baton.spring.transaction;

import dev.baton.recipes.FencedLease;

/** What the other features need to know about the database fence. There is a bean only if the fence is enabled. */
public interface Fence {
    /** Returns whether the innermost transaction of this thread began without the fence of a lease. */
    boolean isUnfenced(FencedLease lease);
}
