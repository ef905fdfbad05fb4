package dev.baton.server.op;

import dev.baton.server.watch.Watcher;

/** The session that made a request, and its connection's watcher. */
public interface Requester {
    /** Returns the session that made the request. */
    long sessionId();

    /** Returns the connection's watcher, registering it with the watch manager on the first call. */
    Watcher watcher();
}
