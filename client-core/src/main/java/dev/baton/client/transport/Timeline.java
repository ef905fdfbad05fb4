package dev.baton.client.transport;

import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.ConnectionStateReason;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/** A client's most recent connection events. Thread-safe, and rarely written. */
public final class Timeline {
    /** The maximum number of entries. */
    public static final int ENTRIES_MAX = 128;

    private final ReentrantLock lock = new ReentrantLock();
    private final Deque<Entry> entries = new ArrayDeque<>();

    private volatile TimedChange lastChange = new TimedChange(
            Instant.now(),
            new ConnectionStateChange(
                    ConnectionState.CONNECTING,
                    ConnectionState.CONNECTING,
                    ConnectionStateReason.NEW_SESSION_SOUGHT,
                    "",
                    0,
                    0));

    /** A timestamped connection event. */
    public record Entry(Instant at, String what) {}

    /** A connection state change, or the initial state, with its time. */
    public record TimedChange(Instant at, ConnectionStateChange change) {}

    void add(ConnectionStateChange change) {
        lastChange = new TimedChange(Instant.now(), change);
        add(change.toString());
    }

    void add(String what) {
        Instant now = Instant.now();
        lock.lock();
        try {
            if (entries.size() == ENTRIES_MAX) {
                entries.removeFirst();
            }
            entries.addLast(new Entry(now, what));
        } finally {
            lock.unlock();
        }
    }

    /** Returns a copy of the entries, oldest first. */
    public List<Entry> entries() {
        lock.lock();
        try {
            return List.copyOf(entries);
        } finally {
            lock.unlock();
        }
    }

    /** Returns the most recent connection state change. */
    public TimedChange lastChange() {
        return lastChange;
    }

    /** Returns the text of the latest entry; empty if there is none. */
    String lastEvent() {
        lock.lock();
        try {
            Entry last = entries.peekLast();
            return last == null ? "" : last.what();
        } finally {
            lock.unlock();
        }
    }
}
