package dev.baton.server.statemachine;

import dev.baton.server.statemachine.MemoryBudget.Share;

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
 * @param txnBytesMax the largest transaction that this server proposes, and the largest request that it forwards
 * @param learnerBytesMax the limit for one learner's queued requests, beyond which it is disconnected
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
        int txnBytesMax,
        long learnerBytesMax,
        MemoryBudget memory) {
    /**
     * The default minimum number of children for caching a list. Encoding a shorter one takes less time than sending
     * it.
     */
    private static final int CACHED_CHILDREN_MIN = 512;

    private static final int DEFAULT_REQUEST_BYTES = 0xFFFFF;
    private static final MemoryBudget DEFAULT_MEMORY = MemoryBudget.of(1L << 30);

    /** The default limits, for a 1 GiB heap and the default maximum request size. */
    public static final ServerLimits DEFAULTS = of(DEFAULT_MEMORY, DEFAULT_REQUEST_BYTES, 1_024);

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
                2 * DEFAULT_REQUEST_BYTES,
                2L * proposalBytesMax,
                DEFAULT_MEMORY);
    }

    /**
     * Returns the limits for a memory budget.
     *
     * @param requestBytesMax the maximum request size
     */
    public static ServerLimits of(MemoryBudget memory, int requestBytesMax, int inFlightMax) {
        // Allow as many operations as fit in a request, at 16 bytes each, if the heap has 1 KiB for each.
        long multiOpsMax = Math.min(requestBytesMax / 16, memory.transactionBytesMax() / 1_024);
        return new ServerLimits(
                inFlightMax,
                2 << 20,
                Math.max(16 << 20, 2 * requestBytesMax),
                4_096,
                (int) memory.max(Share.PROPOSALS),
                128,
                (int) Math.max(65_536, multiOpsMax),
                CACHED_CHILDREN_MIN,
                // Every ZooKeeper implementation accepts a transaction of this size from other members and in its log.
                2 * Math.max(requestBytesMax, DEFAULT_REQUEST_BYTES),
                // Allow a generous request queue per learner, because a learner may have a larger heap than this
                // server, or may have no flow control.
                Math.max(128L << 20, 4L * requestBytesMax),
                // Even a tiny heap must be able to return the largest znode.
                memory.with(
                        Share.REPLIES,
                        Math.min(
                                MemoryBudget.REPLIES_BYTES_MAX,
                                Math.max(memory.max(Share.REPLIES), 3L * requestBytesMax))));
    }

    /** Returns a copy with different memory limits. */
    public ServerLimits withMemory(MemoryBudget other) {
        return new ServerLimits(
                inFlightMax,
                outboundBytesSoft,
                outboundBytesHard,
                proposalCountMax,
                proposalBytesMax,
                identitiesMax,
                multiOpsMax,
                cachedChildrenMin,
                txnBytesMax,
                learnerBytesMax,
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
                txnBytesMax,
                learnerBytesMax,
                memory);
    }

    /**
     * Returns the size of the largest reply, given the memory for all replies. A third of that memory is for ordinary
     * replies and watch events, but the result always suffices for one znode's data.
     */
    int replyBytesOf(long repliesBytes) {
        return (int) Math.min(replyBytesMax(), Math.max(repliesBytes / 3 * 2, txnBytesMax));
    }

    /** Returns the size of the largest reply if the tree, watches and snapshots leave replies their whole share. */
    public int replyBytesMax() {
        return (int) (memory.max(Share.REPLIES) / 3 * 2);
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
