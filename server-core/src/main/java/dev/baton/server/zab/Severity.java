package dev.baton.server.zab;

/** How serious a quorum protocol event is for an operator. */
public enum Severity {
    INFO,
    /** Something is unusual, but may be intended. */
    WARN,
    /** The operator must act. */
    ERROR
}
