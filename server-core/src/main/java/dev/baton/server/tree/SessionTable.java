package dev.baton.server.tree;

import dev.baton.wire.io.WireWriter;
import java.util.LinkedHashMap;
import java.util.Map;

/** The sessions that exist after the transactions applied so far, in the order of their creation. */
public final class SessionTable {
    /** A visitor that is called once for each session. */
    @FunctionalInterface
    public interface Visitor {
        void session(long sessionId, int timeoutMillis);
    }

    private final Map<Long, Integer> timeouts = new LinkedHashMap<>();

    SessionTable() {}

    public boolean contains(long sessionId) {
        return timeouts.containsKey(sessionId);
    }

    public int size() {
        return timeouts.size();
    }

    /** Visits all sessions, oldest first. */
    public void forEach(Visitor visitor) {
        timeouts.forEach(visitor::session);
    }

    void put(long sessionId, int timeoutMillis) {
        timeouts.put(sessionId, timeoutMillis);
    }

    void remove(long sessionId) {
        timeouts.remove(sessionId);
    }

    /** Writes the table in snapshot format. */
    void write(WireWriter out) {
        out.writeInt(timeouts.size());
        timeouts.forEach((id, timeout) -> {
            out.writeLong(id);
            out.writeInt(timeout);
        });
    }
}
