package dev.baton.recipes.group;

import java.util.concurrent.CompletionStage;

/**
 * Starts and stops the work on partitions. The {@link PartitionAssigner} calls one method at a time, on a thread
 * of its own. Do the work itself on other threads, since blocking delays the next call.
 */
public interface PartitionListener {
    /**
     * Starts the work on a partition. No other member holds it, and its fencing token is larger than all previous ones.
     * If this method throws, the exception is logged and the member still holds the partition.
     */
    void onAssigned(Partition partition);

    /**
     * Stops the work on a partition. Called once after each {@link #onAssigned}. If this method throws, the exception
     * is logged and the work counts as stopped.
     *
     * @param lost false if the partition is moving to another member, in which case this member holds it until the
     *     returned stage completes; true if its session lease is running out or it has lost the partition, so
     *     that another member may take over at any moment. If this member survives, it claims the partition again
     * @return a stage that completes, normally or exceptionally, when the work has stopped. Until then, this member
     *     neither releases the partition nor starts it again
     */
    CompletionStage<?> onEnded(Partition partition, boolean lost);
}
