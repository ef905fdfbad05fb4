package dev.baton.client.session;

import dev.baton.client.event.Watcher;
import dev.baton.data.WatcherType;
import org.jspecify.annotations.Nullable;

/**
 * The effect of a reply on the client's watches.
 *
 * @param kind the effect
 * @param watcher the watcher to add or remove, or null when all watchers of the type are removed
 * @param type for a removal, the type of watches to remove
 */
public record WatchUpdate(
        Kind kind, @Nullable Watcher watcher, @Nullable WatcherType type) {
    /** The kinds of watch updates. */
    public enum Kind {
        /** A watch set by a successful getData. */
        DATA,
        /** A watch set by exists: on the data if the znode exists, and on its creation otherwise. */
        EXISTS,
        /** A watch set by a successful getChildren. */
        CHILDREN,
        PERSISTENT,
        RECURSIVE,
        /** Removes all watchers of the type. */
        REMOVE_ALL,
        /** Removes one watcher. */
        REMOVE_ONE;

        boolean registers() {
            return switch (this) {
                case DATA, EXISTS, CHILDREN, PERSISTENT, RECURSIVE -> true;
                case REMOVE_ALL, REMOVE_ONE -> false;
            };
        }
    }

    /** Returns an update that sets a watch. */
    public static WatchUpdate register(Kind kind, Watcher watcher) {
        return new WatchUpdate(kind, watcher, null);
    }

    public static WatchUpdate removeAll(WatcherType type) {
        return new WatchUpdate(Kind.REMOVE_ALL, null, type);
    }

    public static WatchUpdate removeOne(WatcherType type, Watcher watcher) {
        return new WatchUpdate(Kind.REMOVE_ONE, watcher, type);
    }
}
