package dev.baton.client.session;

import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a watcher together with its namespace and the thread it runs on. Two instances are equal if they wrap the same
 * object with the same scope and thread; the watcher's own {@code equals} and {@code hashCode} are user code, and are
 * never called.
 */
public final class ScopedWatcher implements Watcher {
    private final Watcher watcher;
    private final int identityHash;
    private final Chroot scope;
    private final boolean onLoop;

    /**
     * Wraps a watcher.
     *
     * @param identityHash the watcher's {@link System#identityHashCode}, passed in to keep this package deterministic
     */
    public ScopedWatcher(Watcher watcher, int identityHash, Chroot scope, boolean onLoop) {
        this.watcher = watcher;
        this.identityHash = identityHash;
        this.scope = scope;
        this.onLoop = onLoop;
    }

    /** Returns whether a watcher is fast, never blocks, and runs on the event loop. */
    public static boolean isOnLoop(Watcher watcher) {
        return watcher instanceof ScopedWatcher scoped && scoped.onLoop;
    }

    /** Returns the watcher that this one wraps. */
    public Watcher unwrapped() {
        return watcher;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ScopedWatcher that
                && watcher == that.watcher
                && onLoop == that.onLoop
                && scope.equals(that.scope);
    }

    @Override
    public int hashCode() {
        return identityHash;
    }

    @Override
    public void onEvent(WatchedEvent event) {
        watcher.onEvent(
                scope.prefix().isEmpty()
                        ? event
                        : new WatchedEvent(event.type(), scope.toClient(event.path()), event.zxid()));
    }

    @Override
    public String toString() {
        return watcher + (scope.prefix().isEmpty() ? "" : " below " + scope.prefix());
    }
}
