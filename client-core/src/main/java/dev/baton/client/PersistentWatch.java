package dev.baton.client;

import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;
import dev.baton.client.session.WatchUpdate;
import dev.baton.data.AddWatchMode;
import dev.baton.data.WatcherType;
import dev.baton.wire.op.AddWatch;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** A watch of {@code addWatch}. It passes events to the watcher until it is closed. */
final class PersistentWatch implements Watcher, ListenerRegistration {
    private final BatonClient client;
    private final String path;
    private final boolean recursive;
    private final Watcher watcher;
    private volatile boolean closed;

    PersistentWatch(BatonClient client, String path, boolean recursive, Watcher watcher) {
        this.client = client;
        this.path = path;
        this.recursive = recursive;
        this.watcher = watcher;
    }

    static CompletableFuture<ListenerRegistration> addAsync(
            BatonClient client, String path, AddWatchMode mode, Watcher watcher) {
        Objects.requireNonNull(watcher, "watcher");
        boolean recursive = mode == AddWatchMode.PERSISTENT_RECURSIVE;
        PersistentWatch watch = new PersistentWatch(client, path, recursive, watcher);
        WatchUpdate.Kind kind = recursive ? WatchUpdate.Kind.RECURSIVE : WatchUpdate.Kind.PERSISTENT;
        return client.requests()
                .call(
                        path,
                        at -> new AddWatch.Request(at, mode.code()),
                        client.requests().watch(kind, watch),
                        (body, zxid) -> watch);
    }

    @Override
    public void onEvent(WatchedEvent event) {
        if (!closed) {
            watcher.onEvent(event);
        }
    }

    /**
     * Removes the watch from the server in the background. If this fails, the watch has ended with its session or its
     * client.
     */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            var unused = client.removeWatcherAsync(
                    path, recursive ? WatcherType.PERSISTENT_RECURSIVE : WatcherType.PERSISTENT, this);
        }
    }

    @Override
    public String toString() {
        return "watch on " + path + (recursive ? " and below" : "") + " for " + watcher;
    }
}
