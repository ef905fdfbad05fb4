package dev.baton.server.zab;

/** The protocol phase that a member is in. */
public enum ZabPhase {
    /** Looking for a leader. */
    ELECTION,
    /** Agreeing on an epoch. */
    DISCOVERY,
    /** Synchronizing the learners with the leader's history. */
    SYNCHRONIZATION,
    /** Serving clients and replicating transactions. */
    BROADCAST
}
