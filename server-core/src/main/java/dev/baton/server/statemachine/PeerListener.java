package dev.baton.server.statemachine;

import dev.baton.server.zab.PeerCommand;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerMessage;

/** Receives events from the connections to other members. Events from the same connection are delivered in order. */
public interface PeerListener {
    /**
     * Handles a new connection. A learner's quorum connection is reported right before its first message, since that
     * message identifies the learner. There is at most one connection of each type to a peer; if a new connection
     * replaces an existing one, {@link #peerDown} is called first.
     */
    void peerUp(long peer, PeerConnectionType type);

    /**
     * Handles a closed connection or a failed {@link PeerCommand.Connect}. No further events follow for that
     * connection. Not called for a connection closed by {@link PeerCommand.Disconnect}.
     */
    void peerDown(long peer, PeerConnectionType type);

    /** Records why an attempt to connect to another member failed, as a short phrase for the operator. */
    void unreachable(long peer, PeerConnectionType type, String reason);

    /**
     * Reports that two servers appear to have the same ID, because they keep replacing each other's election
     * connections, or because one has connected with this member's own ID. Repeated for as long as that continues.
     */
    void duplicated(long peer, String lastAddress);

    /** Handles a message. Votes arrive on the election connection, all other messages on the quorum connection. */
    void received(long peer, PeerMessage message);

    /** Records whether a quorum connection is congested. The server stops streaming to a congested connection. */
    void congested(long peer, boolean congested);

    /**
     * Called when the network has written the entries of a {@link PeerCommand.StreamLog}.
     *
     * @param zxid the zxid of the last entry sent
     * @param ok false if entries were missing from the log, in which case the server closes the connection
     */
    void logStreamed(long peer, long zxid, boolean ok);

    /**
     * Records that a chunk of the leader's snapshot has arrived.
     *
     * @param complete whether it was the last chunk, in which case {@link #snapshotReceived} follows once the storage
     *     has validated the snapshot
     */
    void snapshotProgress(long peer, boolean complete);

    /** Records that part of a message has arrived from the leader during synchronization. */
    void transferProgress(long peer);

    /**
     * Installs a complete and valid snapshot from the leader. If the snapshot is invalid, or the storage cannot accept
     * it, the network closes the connection and reports {@link #peerDown} instead.
     */
    void snapshotReceived(long peer, long zxid);
}
