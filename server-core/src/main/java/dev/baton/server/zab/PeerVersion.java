package dev.baton.server.zab;

/**
 * The versions of Baton's extensions to the ZooKeeper quorum protocol. A member announces its version after its
 * handshake record, in bytes that Apache ZooKeeper ignores. A connection uses the lower version of its two ends.
 *
 * @protocol quorum-wire.md#packets-that-only-baton-has
 */
public final class PeerVersion {
    /** No extensions. */
    public static final int APACHE = 0;

    /** The version of this release. */
    public static final int CURRENT = 1;

    private PeerVersion() {}
}
