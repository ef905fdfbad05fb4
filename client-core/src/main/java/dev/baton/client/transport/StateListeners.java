package dev.baton.client.transport;

import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.ConnectionStateListener;
import dev.baton.client.event.ConnectionStateReason;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** A set of connection state listeners. A client has one for the event loop and one for the callback thread. */
final class StateListeners {
    private static final SafeLogger LOG = SafeLogger.of(StateListeners.class);

    /** A linked set for constant-time adds and removes, because a client may have thousands of recipes that listen. */
    private final Set<Entry> entries = Collections.synchronizedSet(new LinkedHashSet<>());

    /** The last change delivered to the listeners. Confined to the thread that calls them. */
    private ConnectionStateChange last = new ConnectionStateChange(
            ConnectionState.CONNECTING, ConnectionState.CONNECTING, ConnectionStateReason.NEW_SESSION_SOUGHT, "", 0, 0);

    /** Adds a listener that receives only future changes. */
    ListenerRegistration add(ConnectionStateListener listener) {
        Entry entry = new Entry(listener);
        entries.add(entry);
        return entry;
    }

    /**
     * Adds a listener that receives the current state first.
     *
     * @param callbackThread runs tasks on the thread that calls {@link #notifyListeners}
     */
    ListenerRegistration add(ConnectionStateListener listener, Executor callbackThread) {
        Entry entry = new Entry(listener);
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
        // Iterate over a copy, because listeners run without the lock and may add or remove others.
        for (Entry entry : entries.toArray(new Entry[0])) {
            entry.onStateChange(change);
        }
    }

    private final class Entry implements ListenerRegistration {
        private final ConnectionStateListener listener;
        private final AtomicBoolean closed = new AtomicBoolean();

        Entry(ConnectionStateListener listener) {
            this.listener = listener;
        }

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
            entries.remove(this);
        }
    }
}
