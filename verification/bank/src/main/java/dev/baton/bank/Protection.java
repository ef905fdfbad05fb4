package dev.baton.bank;

/** What a teller does, besides acquiring the lock, to keep a former holder from writing. */
enum Protection {
    /** Leaves it to Baton's Spring Boot starter, with its default settings. */
    DEFAULT,
    /** Nothing. */
    NONE,
    /** Asks the library, immediately before the write, whether the lock is still held. */
    CHECK,
    /** Has the database compare fencing tokens at the start of each transaction. */
    FENCE
}
