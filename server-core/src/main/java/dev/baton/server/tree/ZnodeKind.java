package dev.baton.server.tree;

/** The kinds of znodes whose heap a tree counts separately, so that one kind cannot crowd out the others. */
public enum ZnodeKind {
    /** Ephemeral znodes and containers, which locks, elections and receipts consist of. */
    TRANSIENT,
    /** Other znodes that take at most 2 KiB of heap, such as counters, parents and most queue items. */
    SMALL,
    /** All other znodes. */
    LARGE;

    private static final int SMALL_HEAP_BYTES_MAX = 2 << 10;

    /** Returns the kind of a znode that takes this much heap. */
    public static ZnodeKind of(ZnodeLifetime lifetime, long heapBytes) {
        return switch (lifetime) {
            case EPHEMERAL, CONTAINER -> TRANSIENT;
            case PERSISTENT, TTL -> heapBytes <= SMALL_HEAP_BYTES_MAX ? SMALL : LARGE;
        };
    }
}
