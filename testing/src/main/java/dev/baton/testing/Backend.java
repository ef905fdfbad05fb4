package dev.baton.testing;

/** Where the servers of a {@link BatonTest} run. */
public enum Backend {
    /** In the test's own JVM. These servers start fastest and need no other software. */
    EMBEDDED,
    /** In containers. Requires Testcontainers and a Docker engine. */
    CONTAINERS
}
