package dev.baton.server.driver;

import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.zab.EnsembleConfigChange;
import dev.baton.server.zab.PeerCommand;

/** The connections to the other members of the ensemble. All methods are called on the event loop. */
public interface PeerConnections {
    /** Executes a command from the state machine. A command for a closed connection has no effect. */
    void execute(PeerCommand command);

    /**
     * Applies a new ensemble configuration. This is called before the commands from the same turn of the event loop.
     */
    default void configure(EnsembleConfigChange change) {}

    /** Flushes the data written by all commands since the last call. */
    void flush();

    /** Reports that the storage has checked a received snapshot. */
    void snapshotReceived(SnapshotReceiver receiver, boolean ok);
}
