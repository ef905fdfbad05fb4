package dev.baton.client.cache;

import dev.baton.client.stream.StreamItem;

/**
 * A listener that receives the current state of a {@link TreeCache} and then every change, in order. Its methods are
 * called one at a time on the client's callback thread, unless the listener has its own executor. Exceptions that they throw are logged.
 */
@FunctionalInterface
public interface TreeCacheListener {
    /** Called when a znode changes. The initial state is delivered as changes of type {@code PRESENT}. */
    void onChange(StreamItem.Change change);

    /** Called when the cache may have missed changes to a znode. Its current state is reported by separate changes. */
    default void onGap(StreamItem.Gap gap) {}

    /** Called when the cache is up to date: after the initial load, and again after each disconnection. */
    default void onResynced(StreamItem.Resynced resynced) {}
}
