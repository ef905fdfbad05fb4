package dev.baton.recipes.internal.queue.delivery;

import java.time.Duration;

/**
 * What the client knows at the time of a decision.
 *
 * @param calls the number of waiting calls of {@code take} and {@code poll}
 * @param expiringCalls how many of them end as soon as no item is free
 * @param current whether the index is up to date
 * @param generation see {@link QueueWatch#generation}
 * @param closing whether the client is closing, after which a claim would look like a crash
 * @param leased whether enough of the session lease remains to start a handler
 * @param hasParents whether the parents of claims, notes and tickets are known to exist
 */
record Conditions(
        int calls,
        int expiringCalls,
        boolean current,
        long generation,
        boolean paused,
        boolean closing,
        boolean leased,
        boolean hasParents,
        Duration sessionTimeout) {
    boolean allowsClaims() {
        return current && !paused && !closing;
    }

    /** Returns whether an item may still start. A change of the connection may have hidden a pause. */
    boolean allowsStart(Item item) {
        return item.generation == generation && !paused && !closing;
    }
}
