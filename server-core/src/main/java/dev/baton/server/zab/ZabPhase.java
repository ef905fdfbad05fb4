package dev.baton.server.zab;

/** The protocol phase that a member is in. The numeric codes are stable, because metrics and the console show them. */
public enum ZabPhase {
    /** Looking for a leader. */
    ELECTION(0),
    /** Agreeing on an epoch. */
    DISCOVERY(1),
    /** Synchronizing the learners with the leader's history. */
    SYNCHRONIZATION(2),
    /** Serving clients and replicating transactions. */
    BROADCAST(3);

    private final int code;

    ZabPhase(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }
}
