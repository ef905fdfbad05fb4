package dev.baton.simulation.net;

/** One end of a connection. */
public interface Receiver {
    void onPacket(Connection connection, Object what);

    /** Called once, after all other calls, when the other end has closed or the connection is broken. */
    void onClosed(Connection connection);

    /** Called when the send buffer at this end of the connection fills up, and when it has room again. */
    default void onCongestion(boolean congested) {}
}
