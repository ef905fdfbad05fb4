package dev.baton.client;

/** Identifies who is calling a client view, which determines the thread on which its futures complete. */
enum Caller {
    /** User code. Futures complete on the callback thread. */
    USER,

    /** A user thread that blocks for the result. Futures complete on the event loop. */
    WAITING_USER,

    /** A user's write that takes several requests, such as a recursive delete. Futures complete on the event loop. */
    WRITE_IN_STEPS,

    /** A cache or a recipe. Futures complete on the event loop, and the in-flight limit does not apply. */
    LIBRARY
}
