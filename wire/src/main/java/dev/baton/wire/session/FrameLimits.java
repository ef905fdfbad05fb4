package dev.baton.wire.session;

/** Frame size limits. */
public final class FrameLimits {
    /** The size of the length prefix. A frame's length does not include the prefix. */
    public static final int LENGTH_BYTES = 4;

    /**
     * The default maximum size of a frame in both directions ({@code jute.maxbuffer} in Apache ZooKeeper). A frame of
     * exactly this size is valid.
     */
    public static final int DEFAULT_FRAME_BYTES_MAX = 0xFFFFF;

    private FrameLimits() {}
}
