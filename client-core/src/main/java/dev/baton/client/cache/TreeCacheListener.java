package dev.baton.client.cache;

import dev.baton.client.stream.StreamItem;

/**
 * Receives the current state of a {@link TreeCache} first, and then each change, in order. The calls come one at a
 * time, on the client's callback thread. The client logs exceptions of the listener.
 */
@FunctionalInterface
public interface TreeCacheListener {
    /** Receives a change of a znode. The state at the start arrives as changes of the type {@code PRESENT}. */
    void onChange(StreamItem.Change change);

    /** The cache may have missed changes of a znode. Other changes report its current state. */
    default void onGap(StreamItem.Gap gap) {}

    /** The cache is complete: at the start, or again after a disconnection. */
    default void onResynced(StreamItem.Resynced resynced) {}
}
