package dev.baton.recipes.lock;

/** The reason why a lock was not acquired. */
public enum GaveUpReason {
    /** Another participant held the lock or was waiting for it, and the call does not wait. */
    BUSY,
    /** The timeout expired. */
    TIMEOUT,
    /** The caller cancelled the future, or another thread interrupted the caller. */
    CANCELLED,
    /**
     * Any other failure: the server rejected a request, the client was closed, or the lock was lost while it was being
     * acquired.
     */
    FAILED
}
