package dev.baton.server.zab;

/**
 * A command from the server state machine to the network layer, concerning a connection to another member. The commands
 * for each connection are executed in order, and those for a closed connection are dropped.
 */
public sealed interface PeerCommand {
    /** The kinds of command, one per implementation, for use in switch statements. */
    enum Kind {
        SEND,
        CONNECT,
        DISCONNECT,
        PAUSE_READING,
        STREAM_LOG,
        SNAPSHOT_BEGIN,
        SNAPSHOT_BYTES,
        SNAPSHOT_END
    }

    Kind kind();

    /** Returns the server ID of the peer that the command applies to. */
    long peer();

    /**
     * Writes a message now; everything that it depends on is already durable. A {@link PeerMessage.Election} goes over
     * the election connection, which is opened if necessary, and may be replaced by a newer one to the same peer before
     * it is sent. All other messages use the quorum connection.
     */
    record Send(long peer, PeerMessage message) implements PeerCommand {
        @Override
        public Kind kind() {
            return Kind.SEND;
        }
    }

    /**
     * Opens a quorum connection to a member. {@code Server.peerUp} or {@code Server.peerDown} reports the result.
     *
     * @param port the member's observer master port, or 0 for its configured quorum port
     */
    record Connect(long peer, int port) implements PeerCommand {

        @Override
        public Kind kind() {
            return Kind.CONNECT;
        }
    }

    /**
     * Closes the quorum connection to a member, or cancels the connection attempt. This aborts any transfer on it,
     * whether an incoming snapshot or an outgoing log. Earlier messages may still be written, but no further input is
     * reported from this connection.
     */
    record Disconnect(long peer, TransitionReason reason) implements PeerCommand {
        @Override
        public Kind kind() {
            return Kind.DISCONNECT;
        }
    }

    /** Pauses or resumes reading from the quorum connection. Messages that were already read may still be delivered. */
    record PauseReading(long peer, boolean paused) implements PeerCommand {
        @Override
        public Kind kind() {
            return Kind.PAUSE_READING;
        }
    }

    /**
     * Reads the log off the event loop ({@code Storage.read}), writes each entry as a PROPOSAL and a COMMIT, and then
     * calls {@code Server.logStreamed}. The server sends no other commands for that connection in the meantime.
     */
    record StreamLog(long peer, long afterZxid, long upToZxid) implements PeerCommand {
        @Override
        public Kind kind() {
            return Kind.STREAM_LOG;
        }
    }

    /** Writes a {@link PeerMessage.Snap}, which is followed by raw bytes until {@link SnapshotEnd}. */
    record SnapshotBegin(long peer, long zxid) implements PeerCommand {
        @Override
        public Kind kind() {
            return Kind.SNAPSHOT_BEGIN;
        }
    }

    /** Writes a chunk of the snapshot body without framing. The network layer takes ownership of the array. */
    record SnapshotBytes(long peer, byte[] bytes) implements PeerCommand {
        @Override
        public Kind kind() {
            return Kind.SNAPSHOT_BYTES;
        }
    }

    /** Writes the signature {@code BenWasHere} after the snapshot body, which already includes its own terminator. */
    record SnapshotEnd(long peer) implements PeerCommand {
        @Override
        public Kind kind() {
            return Kind.SNAPSHOT_END;
        }
    }
}
