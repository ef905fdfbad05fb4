package dev.baton.recipes.internal.statemachine;

/** The ways in which a command can fail, classified by what the state machine must do next. */
public enum NodeFailure {
    /** The connection was lost before the reply. The ensemble may have executed the command. */
    OUTCOME_UNKNOWN,
    /** The ensemble did not execute the command. A later attempt can succeed. */
    TRANSIENT,
    /**
     * The ensemble rejected the command because the znode already exists, does not exist, or has a different version.
     */
    CONFLICT,
    /** The ensemble did not execute the command, and retries will also fail until an operator intervenes. */
    REFUSED
}
