package dev.baton.testing;

/** Where the servers of a {@link BatonTest} run. */
public enum Backend {
    /** The servers run in the test's own JVM. They start fastest and need no other software. */
    EMBEDDED,
    /** The servers run in containers. Requires Testcontainers and a Docker engine. */
    CONTAINERS
}
