package dev.baton.server.zab;

/** The two kinds of connection between members. */
public enum PeerConnectionType {
    /** Carries votes. Opened by the member with the higher ID. Messages may be lost or duplicated. */
    ELECTION,
    /** Carries everything else between a learner and its leader, in order. The learner opens it. */
    QUORUM
}
