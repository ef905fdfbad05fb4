package dev.baton.server.zab;

/** The protocol phase that a member is in. The numeric codes are stable, because metrics and the console show them. */
public enum ZabPhase {
    /** Looking for a leader. */
    ELECTION(0),
    /** Agreeing on an epoch. */
    DISCOVERY(1),
    /** Agreeing on one history. */
    SYNCHRONIZATION(2),
    /** Serving. */
    BROADCAST(3);

    private final int code;

    ZabPhase(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }
}
