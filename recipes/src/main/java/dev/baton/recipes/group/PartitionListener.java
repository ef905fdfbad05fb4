package dev.baton.recipes.group;

import java.util.concurrent.CompletionStage;

/**
 * Starts and ends the work on partitions. The {@link PartitionAssigner} calls one method at a time, on the client's
 * callback thread. The work must run on other threads, since the next call waits for this one.
 */
public interface PartitionListener {
    /** Starts the work on a partition. No other member works on it, and its fencing token is larger than all before. */
    void onAssigned(Partition partition);

    /**
     * Ends the work on a partition.
     *
     * @param lost false if the partition moves to another member; this member holds it until the result completes. True
     *     if this member has lost the partition, and another one can already work on it
     * @return completes, normally or not, when the work has ended. Until then this member neither releases the
     *     partition nor starts it again
     */
    CompletionStage<Void> onEnded(Partition partition, boolean lost);
}
