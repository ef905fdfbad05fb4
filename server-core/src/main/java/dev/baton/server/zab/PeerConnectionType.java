package dev.baton.server.zab;

/** The two kinds of connection between members. */
public enum PeerConnectionType {
    /** Carries votes. Opened by the member with the higher ID. Messages may be lost or duplicated. */
    ELECTION,
    /** Carries all messages other than votes between a learner and its leader, in order. Opened by the learner. */
    QUORUM
}
