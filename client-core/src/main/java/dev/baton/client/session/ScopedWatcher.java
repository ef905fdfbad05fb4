package dev.baton.client.session;

import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;

/**
 * A watcher that is scoped to a namespace or runs on the event loop. Two instances count as the same watcher if they
 * wrap the same watcher with the same scope and thread.
 */
public final class ScopedWatcher implements Watcher {
    private final Watcher watcher;
    private final Chroot scope;
    private final boolean onLoop;

    private ScopedWatcher(Watcher watcher, Chroot scope, boolean onLoop) {
        this.watcher = watcher;
        this.scope = scope;
        this.onLoop = onLoop;
    }

    /**
     * Wraps a watcher for a scope. Returns the watcher itself if the scope is the whole tree and it runs on the
     * callback thread.
     */
    public static Watcher of(Watcher watcher, Chroot scope, boolean onLoop) {
        return scope.prefix().isEmpty() && !onLoop ? watcher : new ScopedWatcher(watcher, scope, onLoop);
    }

    /** Returns whether a watcher is fast, never blocks, and runs on the event loop. */
    public static boolean isOnLoop(Watcher watcher) {
        return watcher instanceof ScopedWatcher scoped && scoped.onLoop;
    }

    /** Returns whether two objects are the same watcher. */
    static boolean same(Watcher one, Watcher other) {
        return one == other
                || (one instanceof ScopedWatcher a
                        && other instanceof ScopedWatcher b
                        && a.watcher == b.watcher
                        && a.onLoop == b.onLoop
                        && a.scope.equals(b.scope));
    }

    @Override
    public void onEvent(WatchedEvent event) {
        watcher.onEvent(new WatchedEvent(event.type(), scope.toClient(event.path()), event.zxid()));
    }

    @Override
    public String toString() {
        return watcher + (scope.prefix().isEmpty() ? "" : " below " + scope.prefix());
    }
}
