package dev.baton.server.zab;

/** How much an event in the protocol between members matters to an operator. */
public enum Severity {
    INFO,
    /** Something is unusual, but may be intended. */
    WARN,
    /** The operator must act. */
    ERROR
}
