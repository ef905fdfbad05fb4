package dev.baton.server.watch;

/** The modes of a connection's registration at a path, as bits. They are independent of each other. */
final class WatchModes {
    /** A one-shot watch on the znode itself. */
    static final int DATA = 1;
    /** A one-shot watch on the znode's children. */
    static final int CHILD = 1 << 1;
    /** A persistent watch on the znode and its list of children. */
    static final int PERSISTENT = 1 << 2;
    /** A persistent watch on the znode and all its descendants. */
    static final int RECURSIVE = 1 << 3;

    static final int ANY = DATA | CHILD | PERSISTENT | RECURSIVE;

    /** The number of mode bits in a packed registration. */
    static final int BITS = 4;

    /** The modes that receive data events. */
    static final int DATA_TABLE = DATA | PERSISTENT | RECURSIVE;
    /** The modes that receive child events. */
    static final int CHILD_TABLE = CHILD | PERSISTENT;

    private WatchModes() {}
}
