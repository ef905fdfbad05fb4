package dev.baton.client;

import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.NoWatcherException;
import dev.baton.client.error.ServerErrorException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.session.WatchUpdate;
import dev.baton.client.transport.LossyWatcher;
import dev.baton.data.AddWatchMode;
import dev.baton.data.WatchEventType;
import dev.baton.data.WatcherType;
import dev.baton.wire.op.AddWatch;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A watch added by {@code addWatch}. Forwards events to the watcher until it is closed. */
final class PersistentWatch implements LossyWatcher, ListenerRegistration {
    private static final SafeLogger LOG = SafeLogger.of(PersistentWatch.class);

    /** The number of events that may always wait for the callback thread, so that only busy watches drop any. */
    private static final int QUEUED_EVENTS_MIN = 1_024;

    private final BatonClient client;
    private final String path;
    private final boolean recursive;
    private final Watcher watcher;
    private volatile boolean closed;

    /** The number of events waiting for the callback thread. Meaningless for a watcher on the event loop. */
    private final AtomicInteger queued = new AtomicInteger();

    /** Whether an {@code EVENTS_DROPPED} event is waiting for the callback thread. */
    private volatile boolean dropping;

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
        CompletableFuture<ListenerRegistration> added = client.requests()
                .call(
                        path,
                        at -> new AddWatch.Request(at, mode.code()),
                        client.requests().watch(kind, watch),
                        (body, zxid) -> watch);
        CompletableFuture<ListenerRegistration> result = new CompletableFuture<>();
        added.whenComplete((registration, error) -> {
            if (error == null) {
                if (!result.complete(registration)) {
                    // the caller cancelled the future and will never get the registration, so remove the watch
                    watch.close();
                }
                return;
            }
            if (error instanceof DeadlineExceededException late && late.sent()) {
                watch.close(); // the request timed out, but the server may still add the watch
            }
            result.completeExceptionally(error);
        });
        return result;
    }

    @Override
    public @Nullable Watcher beforeQueueing(WatchedEvent event, Watcher delivery, boolean congested) {
        if (event.type() != WatchEventType.PERSISTENT_WATCH_REMOVED) {
            if (dropping) {
                return null;
            }
            if (congested && queued.get() >= QUEUED_EVENTS_MIN) {
                dropping = true;
                LOG.warn(
                        "dropping events until the callback thread has caught up; make callbacks faster path={}", path);
                return dropped -> reportDroppedEvents();
            }
        }
        queued.incrementAndGet();
        return delivery;
    }

    private void reportDroppedEvents() {
        // Stop dropping first, so that each change is either visible to a read by the watcher or reported later.
        dropping = false;
        forward(new WatchedEvent(WatchEventType.EVENTS_DROPPED, path, WatchedEvent.ZXID_UNKNOWN));
    }

    @Override
    public void onEvent(WatchedEvent event) {
        queued.decrementAndGet();
        forward(event);
    }

    private void forward(WatchedEvent event) {
        if (!closed) {
            watcher.onEvent(event);
        }
    }

    /** Removes the watch from the server in the background. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            WatcherType type = recursive ? WatcherType.PERSISTENT_RECURSIVE : WatcherType.PERSISTENT;
            Watcher registered = client.requests().scoped(this);
            client.forCleanup().removeScopedWatcher(path, type, registered).whenComplete((removed, error) -> {
                // Any other failure means that the watch is already gone, for example with its session.
                if (error instanceof ServerErrorException && !(error instanceof NoWatcherException)) {
                    LOG.warn("cannot remove a closed watch from the server path={}", path, error);
                }
            });
        }
    }

    @Override
    public String toString() {
        return "watch on " + path + (recursive ? " and below" : "") + " for " + watcher;
    }
}
