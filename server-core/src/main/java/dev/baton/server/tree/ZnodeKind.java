package dev.baton.server.tree;

/** The kinds of znodes whose heap a tree counts separately, so that one kind cannot crowd out the others. */
public enum ZnodeKind {
    /** Ephemeral znodes and containers, which locks, elections and receipts consist of. */
    TRANSIENT,
    /** Other znodes that take at most 512 bytes of heap, such as parents, counters and the state of a queue. */
    TINY,
    /** Other znodes that take at most 2 KiB of heap, such as most queue items. */
    SMALL,
    /** All other znodes. */
    LARGE;

    private static final int TINY_HEAP_BYTES_MAX = 512;
    private static final int SMALL_HEAP_BYTES_MAX = 2 << 10;

    /** Returns the kind of a znode that takes this much heap. */
    public static ZnodeKind of(ZnodeLifetime lifetime, long heapBytes) {
        return switch (lifetime) {
            case EPHEMERAL, CONTAINER -> TRANSIENT;
            case PERSISTENT, TTL ->
                heapBytes <= TINY_HEAP_BYTES_MAX ? TINY : heapBytes <= SMALL_HEAP_BYTES_MAX ? SMALL : LARGE;
        };
    }
}
