package dev.baton.testing;

/** The kind of servers that a {@link BatonTest} starts. */
public enum ServerKind {
    /** Baton's server. */
    BATON,
    /** The Apache ZooKeeper server. Available only in containers. */
    ZOOKEEPER,
    /** Both kinds in one ensemble, as during a migration. Available only in containers. */
    MIXED
}
