package dev.baton.server;

import dev.baton.data.InternalApi;

/**
 * A point-in-time view of a server's role and replication progress.
 *
 * @param role the server's role
 * @param leader the leader's server ID, or negative if there is none
 * @param epoch the epoch of the server's history
 * @param lastZxid the zxid of the last transaction applied to the data tree
 * @param digest a hash of the data tree; members at the same zxid have the same digest
 */
public record ServerStatus(Role role, long leader, long epoch, long lastZxid, long digest) {
    @InternalApi
    public ServerStatus {}

    /** The role of a server in its ensemble. */
    public enum Role {
        /** The server is not in an ensemble. */
        STANDALONE,
        /** The server is the leader of the ensemble. */
        LEADER,
        /** The server follows the leader and votes. */
        FOLLOWER,
        /** The server follows the leader as a non-voting member. */
        OBSERVER,
        /** The server has no leader and serves reads to clients that allow read-only mode. */
        READ_ONLY,
        /** The server is looking for a leader or synchronizing with it, and rejects clients. */
        NOT_SERVING
    }

    /** Returns whether the server accepts reads and writes. */
    public boolean isServing() {
        return role != Role.NOT_SERVING && role != Role.READ_ONLY;
    }
}
