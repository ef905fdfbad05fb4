package dev.baton.simulation.net;

/** One end of a connection. */
public interface Receiver {
    void onPacket(Connection connection, Object what);

    /**
     * Reports that the other end has closed, or that the connection is broken. This call comes once, after all others.
     */
    void onClosed(Connection connection);
}
