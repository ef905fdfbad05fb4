package dev.baton.client.transport;

import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.ConnectionStateListener;
import dev.baton.client.event.ConnectionStateReason;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/** Listeners for the connection's state. One object serves the event loop, and another one the callback thread. */
final class StateListeners {
    private static final Logger LOG = SafeLogger.of(StateListeners.class);

    private final List<Entry> entries = new CopyOnWriteArrayList<>();

    /** The last change that the listeners have received. Only the thread that calls them uses it. */
    private ConnectionStateChange last = new ConnectionStateChange(
            ConnectionState.CONNECTING, ConnectionState.CONNECTING, ConnectionStateReason.NEW_SESSION_SOUGHT, "", 0, 0);

    /** Adds a listener, which receives each further change. */
    ListenerRegistration add(ConnectionStateListener listener) {
        Entry entry = new Entry(listener, new AtomicBoolean(), entries);
        entries.add(entry);
        return entry;
    }

    /**
     * Adds a listener, which receives the current state first.
     *
     * @param callbackThread runs tasks on the thread that calls {@link #notifyListeners}
     */
    ListenerRegistration add(ConnectionStateListener listener, Executor callbackThread) {
        Entry entry = new Entry(listener, new AtomicBoolean(), entries);
        callbackThread.execute(() -> {
            entries.add(entry);
            entry.onStateChange(new ConnectionStateChange(
                    last.state(), last.state(), last.reason(), last.detail(), 0, last.newSessionId()));
            if (entry.closed.get()) {
                entry.remove();
            }
        });
        return entry;
    }

    void notifyListeners(ConnectionStateChange change) {
        last = change;
        entries.forEach(entry -> entry.onStateChange(change));
    }

    private record Entry(ConnectionStateListener listener, AtomicBoolean closed, List<Entry> home)
            implements ListenerRegistration {
        void onStateChange(ConnectionStateChange change) {
            if (closed.get()) {
                return;
            }
            try {
                listener.onStateChange(change);
            } catch (Throwable t) {
                LOG.warn("state listener failed: listener={} change={}", listener, change, t);
            }
        }

        @Override
        public void close() {
            if (closed.compareAndSet(false, true)) {
                remove();
            }
        }

        void remove() {
            home.removeIf(entry -> entry.closed == closed);
        }
    }
}
