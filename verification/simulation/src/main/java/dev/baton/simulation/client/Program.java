package dev.baton.simulation.client;

import dev.baton.client.event.ConnectionStateChange;

/** The work of a client process. Each start of the process creates a new program. */
public interface Program {
    /** Starts the program. The client exists and begins to connect. */
    void begin();

    /** Receives each change of the connection state. */
    void onState(ConnectionStateChange change);

    /** Returns whether the program has no request in flight and will start none once the workload is closed. */
    default boolean isSettled() {
        return true;
    }
}
