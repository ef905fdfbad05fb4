package dev.baton.simulation.socket;

import dev.baton.simulation.net.Host;
import org.jspecify.annotations.Nullable;

/** The process that uses sockets. */
public interface SocketOwner extends Host {
    /** Runs an event on the event loop, and then all tasks that are due. */
    void handle(Runnable event);

    /** Returns the host with this address, or null if there is none. */
    @Nullable
    Host hostAt(int address);

    /**
     * Called when a socket sends bytes.
     *
     * @return whether the process is still alive; if not, the bytes are not sent
     */
    boolean onSend(int port, int byteCount);

    /** Returns the additional transmission time for the bytes that the process is about to send. */
    long transmissionNanos();
}
