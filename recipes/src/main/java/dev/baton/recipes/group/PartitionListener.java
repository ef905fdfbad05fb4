package dev.baton.recipes.group;

import dev.baton.client.Incubating;
import java.util.concurrent.CompletionStage;

/**
 * Starts and stops the work on partitions. The {@link PartitionAssigner} calls one method at a time, on a thread
 * of its own. Do the work itself on other threads, since blocking delays the next call.
 */
@Incubating
public interface PartitionListener {
    /**
     * Starts the work on a partition. No other member holds it, and its fencing token is larger than all previous ones.
     */
    void onAssigned(Partition partition);

    /**
     * Stops the work on a partition.
     *
     * @param lost false if the partition is moving to another member, in which case this member holds it until the
     *     returned stage completes; true if this member has lost the partition, and another may already be working on
     *     it
     * @return a stage that completes, normally or exceptionally, when the work has stopped. Until then, this member
     *     neither releases the partition nor starts it again
     */
    CompletionStage<Void> onEnded(Partition partition, boolean lost);
}
