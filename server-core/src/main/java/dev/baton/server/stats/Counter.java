package dev.baton.server.stats;

/** A total since startup, which is never reset. */
public enum Counter {
    WRITES,
    FAILED_WRITES,
    PROPOSALS,
    COMMITS,
    WATCH_EVENTS,
    AUTH_FAILURES,
    EXPIRED_SESSIONS,
    REAPED_ZNODES,
    /** The long child lists that were sent from the cache. */
    LIST_HITS,
    /** The long child lists that had to be encoded. */
    LIST_MISSES,
    SNAPSHOTS,
    OUTBOUND_OVERFLOWS,
    DIGEST_MISMATCHES,
    /** The connections that requested a session. */
    SESSION_REQUESTS,
    /** The connections that asked to resume an existing session. */
    RESUME_REQUESTS,
    /** The sessions that learners asked this leader to resume. */
    REVALIDATIONS,
    /** The connections that requested a session while the server was not serving. */
    NOT_SERVED,
    /** The total size of all replies, excluding their length prefixes. */
    REPLY_BYTES,
    /** The total size of all watch events, excluding their length prefixes. */
    WATCH_EVENT_BYTES,
    /** The auth packets that named this ensemble. */
    ENSEMBLE_NAMED,
    /** The auth packets that named another ensemble. */
    ENSEMBLE_REFUSED,
    /** The {@code ensemble} auth packets that were not checked, because the server or the packet had no ensemble name. */
    ENSEMBLE_UNCHECKED
}
