package dev.baton.server.stats;

import java.util.Locale;

/** The role of a server. */
public enum ServerMode {
    STANDALONE,
    LEADER,
    FOLLOWER,
    OBSERVER,
    /** There is no leader, and the server serves reads to clients that accept read-only mode. */
    READ_ONLY,
    /** The server is looking for a leader or synchronizing with it. */
    NOT_SERVING;

    /** Returns whether the server serves reads and writes. */
    public boolean isServing() {
        return this != NOT_SERVING && this != READ_ONLY;
    }

    /** Returns whether the server prepares writes. If not, it forwards them to the leader. */
    public boolean isLeading() {
        return this == LEADER || this == STANDALONE;
    }

    /** Returns the name that monitoring tools expect, for example {@code read-only}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
