package dev.baton.server.watch;

import dev.baton.server.auth.Identities;
import dev.baton.wire.io.WireWriter;

/** A connection's watch state: the receiver of its events, and the paths that it watches. */
public final class Watcher {
    /** Receives the events of a connection. */
    public interface Sink {
        /** Returns the connection's current identities, which determine the events that it may receive. */
        Identities identities();

        /** Returns the connection's session ID, for display to operators. */
        long sessionId();

        /** Receives a complete event frame. The caller reuses the writer after the call. */
        void event(WireWriter frame);
    }

    private final Sink sink;

    /** This watcher's slot number, which is unique among the current watchers. */
    final int slot;

    /**
     * The set of watch table entries that contain this watcher. It is stored as a map whose values are always
     * {@link WatchModes#ANY}.
     */
    final PackedIntMap entries = new PackedIntMap();

    /**
     * The number of the last tree change that was checked for this watcher. It keeps a watcher with several matching
     * watches from being notified twice.
     */
    long seenChange;

    long sizeBytes;

    Watcher(Sink sink, int slot) {
        this.sink = sink;
        this.slot = slot;
    }

    /** Estimates the heap that the registrations would take if no other watcher shared their paths. */
    public long sizeBytes() {
        return sizeBytes;
    }

    Sink sink() {
        return sink;
    }
}
