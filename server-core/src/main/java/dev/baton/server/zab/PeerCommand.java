package dev.baton.server.zab;

/**
 * A command of the server for its connections to other members. The driver executes the commands for one connection in
 * their order. It drops commands for a connection that has closed.
 */
public sealed interface PeerCommand {
    /** One constant per variant, for switch statements. */
    enum Kind {
        SEND,
        CONNECT,
        DISCONNECT,
        STREAM_LOG,
        SNAPSHOT_BEGIN,
        SNAPSHOT_BYTES,
        SNAPSHOT_END
    }

    Kind kind();

    /** Returns the member that the command concerns. */
    long peer();

    /**
     * Write this message now. Everything that must be durable before it is durable. A {@link PeerMessage.Election} uses
     * the election connection. Only the newest one for a peer matters there, and the driver opens the connection if
     * there is none. All other messages use the quorum connection.
     */
    record Send(long peer, PeerMessage message) implements PeerCommand {
        @Override
        public Kind kind() {
            return Kind.SEND;
        }
    }

    /**
     * Open a quorum connection to this member. {@code Server.peerUp} or {@code Server.peerDown} reports the
     * result.
     *
     * @param port the member's port for observers, or 0 for the quorum port in its entry
     */
    record Connect(long peer, int port) implements PeerCommand {
        /** Connects to the quorum port. */
        public Connect(long peer) {
            this(peer, 0);
        }

        @Override
        public Kind kind() {
            return Kind.CONNECT;
        }
    }

    /**
     * Close the quorum connection to this member, or stop the attempt to open it. This ends any transfer on it: the
     * driver aborts a snapshot that it receives, and closes a log that it sends. The driver may still write earlier
     * messages. It reports no further inputs of this connection.
     */
    record Disconnect(long peer, TransitionReason reason) implements PeerCommand {
        @Override
        public Kind kind() {
            return Kind.DISCONNECT;
        }
    }

    /**
     * Read the log outside of the event loop ({@code Storage.read}) and write each entry as
     * PROPOSAL and COMMIT. Then report {@code Server.logStreamed}. The server sends no other commands for that
     * connection meanwhile.
     */
    record StreamLog(long peer, long afterZxid, long upToZxid) implements PeerCommand {
        @Override
        public Kind kind() {
            return Kind.STREAM_LOG;
        }
    }

    /** Write a {@link PeerMessage.Snap}. Raw bytes follow it until {@link SnapshotEnd}. */
    record SnapshotBegin(long peer, long zxid) implements PeerCommand {
        @Override
        public Kind kind() {
            return Kind.SNAPSHOT_BEGIN;
        }
    }

    /** Write these bytes of the body raw. From now on, the driver owns them. */
    record SnapshotBytes(long peer, byte[] bytes) implements PeerCommand {
        @Override
        public Kind kind() {
            return Kind.SNAPSHOT_BYTES;
        }
    }

    /**
     * The body is complete, with its own terminator. Write the signature that follows it, the string
     * {@code BenWasHere}.
     */
    record SnapshotEnd(long peer) implements PeerCommand {
        @Override
        public Kind kind() {
            return Kind.SNAPSHOT_END;
        }
    }
}
