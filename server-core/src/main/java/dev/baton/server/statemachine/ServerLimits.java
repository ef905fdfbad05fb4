package dev.baton.server.statemachine;

/**
 * The limits of one server.
 *
 * @param inFlightMax the number of unanswered requests at which the server stops reading from a connection
 * @param outboundBytesSoft the unsent bytes at which the server stops reading a client's requests
 * @param outboundBytesHard the unsent bytes, not counting one large reply, at which the server disconnects a client
 * @param proposalCountMax the number of unapplied proposals at which writes have to wait
 * @param proposalBytesMax the same limit in bytes; on a learner, it limits the forwarded writes that are not committed
 * @param identitiesMax the maximum number of identities per connection, beyond which authentication fails
 * @param multiOpsMax the maximum number of operations in a multi; a longer one fails with "bad arguments"
 * @param cachedChildrenMin the minimum number of children for which replies share a cached, encoded list
 * @param memory the limits on the memory that clients can make the server use
 */
public record ServerLimits(
        int inFlightMax,
        int outboundBytesSoft,
        int outboundBytesHard,
        int proposalCountMax,
        int proposalBytesMax,
        int identitiesMax,
        int multiOpsMax,
        int cachedChildrenMin,
        Memory memory) {
    /** The default share of the heap for the tree. A member holds two trees while it loads its leader's snapshot. */
    public static final int TREE_HEAP_PERCENT = 40;

    /**
     * The share of the heap for the tree, watches and large replies together. The rest is for requests, proposals,
     * sessions, snapshots and the garbage collector.
     */
    private static final int SHARED_HEAP_PERCENT = 55;

    /**
     * The heap used per session by the tree, the leader's expiry timers and a snapshot. The session's connection is not
     * included.
     */
    private static final int SESSION_HEAP_BYTES = 384;

    /**
     * The default minimum number of children for caching a list. Encoding a shorter one takes less time than sending
     * it.
     */
    private static final int CACHED_CHILDREN_MIN = 512;

    private static final int DEFAULT_REQUEST_BYTES = 0xFFFFF;
    private static final long DEFAULT_HEAP_BYTES = 1L << 30;

    /** The default limits, for a 1 GiB heap and the default maximum request size. */
    public static final ServerLimits DEFAULTS = of(DEFAULT_HEAP_BYTES, DEFAULT_REQUEST_BYTES, 1_024);

    /**
     * The limits on the memory that clients can make the server use, in bytes.
     *
     * @param replyBytesMax the maximum size of a reply, and also of all replies above {@code outboundBytesSoft}
     *     together with the cached child lists. Smaller replies may use an additional quarter of this
     * @param watchBytesMax the limit for the watches of all connections, beyond which the connection with the most is
     *     closed
     * @param ephemeralBytesMax the limit for the memory needed to close one session, beyond which it cannot create
     *     ephemeral znodes
     * @param txnBytesMax the largest transaction that this server proposes, and the largest request that it forwards
     * @param learnerBytesMax the limit for one learner's queued requests, beyond which it is disconnected
     * @param treeBytesMax the limit for the znodes and their ACLs, beyond which writes that would grow them are
     *     rejected
     * @param sessionsMax the number of sessions at which new ones are rejected. It is separate from the tree limit,
     *     because an operator needs a session to delete znodes
     * @param sharedBytesMax the limit for the tree, watches and large replies together, in that order of priority.
     *     Watches and replies always keep an eighth of their own limits, so that a large tree can still be read
     */
    public record Memory(
            int replyBytesMax,
            long watchBytesMax,
            long ephemeralBytesMax,
            int txnBytesMax,
            long learnerBytesMax,
            long treeBytesMax,
            long sessionsMax,
            long sharedBytesMax) {
        private static final int LIMIT_PER_MINIMUM = 8;

        public Memory {
            if (replyBytesMax < 1
                    || watchBytesMax < 1
                    || ephemeralBytesMax < 1
                    || txnBytesMax < 1
                    || learnerBytesMax < 1
                    || treeBytesMax < 1
                    || sessionsMax < 1
                    || sharedBytesMax < 1) {
                throw new IllegalArgumentException("server limits must be positive");
            }
        }

        private static Memory of(long heapBytes, int requestBytesMax, long learnerBytesMax) {
            return new Memory(
                    (int) Math.min(Math.max(heapBytes / 4, 2L * requestBytesMax), 1 << 30),
                    heapBytes / 4,
                    heapBytes / 6,
                    // The maximum transaction size. Every ZooKeeper implementation accepts this much from other members
                    // and in its log.
                    2 * Math.max(requestBytesMax, DEFAULT_REQUEST_BYTES),
                    learnerBytesMax,
                    heapBytes / 100 * TREE_HEAP_PERCENT,
                    heapBytes / 16 / SESSION_HEAP_BYTES,
                    heapBytes / 100 * SHARED_HEAP_PERCENT);
        }

        /** Returns the limit for all watches, given the size of the tree. */
        long watchBytesAllowed(long treeBytes) {
            long left = sharedBytesMax - treeBytes - replyBytesMax / LIMIT_PER_MINIMUM;
            return Math.min(watchBytesMax, Math.max(left, watchBytesMax / LIMIT_PER_MINIMUM));
        }

        /**
         * Returns the memory limit for large replies, given the size of the tree and watches. It is always enough for a
         * reply with one znode's data.
         */
        long replyBytesAllowed(long treeAndWatchBytes) {
            long minimum = Math.max(replyBytesMax / LIMIT_PER_MINIMUM, txnBytesMax);
            return Math.min(replyBytesMax, Math.max(sharedBytesMax - treeAndWatchBytes, minimum));
        }

        /** Returns a copy with a different limit for the tree. */
        public Memory withTreeBytesMax(long bytes) {
            return new Memory(
                    replyBytesMax,
                    watchBytesMax,
                    ephemeralBytesMax,
                    txnBytesMax,
                    learnerBytesMax,
                    bytes,
                    sessionsMax,
                    sharedBytesMax);
        }
    }

    public ServerLimits {
        if (inFlightMax < 1 || proposalCountMax < 1 || proposalBytesMax < 1 || identitiesMax < 1 || multiOpsMax < 1) {
            throw new IllegalArgumentException("server limits must be positive");
        }
        if (cachedChildrenMin < 1) {
            // Empty child lists must not be cached, since nothing would evict such a list when its znode is deleted.
            throw new IllegalArgumentException("cachedChildrenMin must be positive");
        }
        if (outboundBytesSoft < 1 || outboundBytesHard <= outboundBytesSoft) {
            throw new IllegalArgumentException("outboundBytesSoft must be positive and less than outboundBytesHard");
        }
    }

    /** Creates limits that use the default memory limits for a 1 GiB heap. */
    public ServerLimits(
            int inFlightMax,
            int outboundBytesSoft,
            int outboundBytesHard,
            int proposalCountMax,
            int proposalBytesMax,
            int identitiesMax,
            int multiOpsMax) {
        this(
                inFlightMax,
                outboundBytesSoft,
                outboundBytesHard,
                proposalCountMax,
                proposalBytesMax,
                identitiesMax,
                multiOpsMax,
                CACHED_CHILDREN_MIN,
                Memory.of(DEFAULT_HEAP_BYTES, DEFAULT_REQUEST_BYTES, 2L * proposalBytesMax));
    }

    /**
     * Returns limits suitable for the given heap size.
     *
     * @param requestBytesMax the maximum request size
     */
    public static ServerLimits of(long heapBytes, int requestBytesMax, int inFlightMax) {
        return new ServerLimits(
                inFlightMax,
                2 << 20,
                Math.max(16 << 20, 2 * requestBytesMax),
                4_096,
                // Keep the proposal limit far below the disk backlog at which a member steps down, so that writers are
                // throttled first.
                (int) Math.min(16 << 20, heapBytes / 32),
                128,
                65_536,
                CACHED_CHILDREN_MIN,
                // Allow a generous request queue per learner, because a learner may have a larger heap than this
                // server, or may have no flow control.
                Memory.of(heapBytes, requestBytesMax, Math.max(128L << 20, 4L * requestBytesMax)));
    }

    /** Returns a copy with different memory limits. */
    public ServerLimits withMemory(Memory other) {
        return new ServerLimits(
                inFlightMax,
                outboundBytesSoft,
                outboundBytesHard,
                proposalCountMax,
                proposalBytesMax,
                identitiesMax,
                multiOpsMax,
                cachedChildrenMin,
                other);
    }

    /** Returns a copy with a different minimum number of children for caching a list. */
    public ServerLimits withCachedChildrenMin(int count) {
        return new ServerLimits(
                inFlightMax,
                outboundBytesSoft,
                outboundBytesHard,
                proposalCountMax,
                proposalBytesMax,
                identitiesMax,
                multiOpsMax,
                count,
                memory);
    }

    /** Returns the number of unsent bytes at which the server resumes reading from a paused connection. */
    public int outboundBytesLow() {
        return outboundBytesSoft / 2;
    }

    /** Returns the number of unanswered requests at which the server resumes reading from a paused connection. */
    public int inFlightLow() {
        return inFlightMax / 2;
    }
}
