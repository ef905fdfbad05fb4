package dev.baton.recipes.queue;

import dev.baton.recipes.internal.node.RecipeUtils;
import org.jspecify.annotations.Nullable;

/**
 * Options of a {@link WorkQueue}. Immutable. All clients of a queue must use the same order and the same claim path.
 *
 * @param <T> the type of the items
 */
public final class WorkQueueOptions<T> {
    /** Items in the order of arrival, at most 10,000; claims below {@code <path>-claims}. */
    public static final WorkQueueOptions<Object> DEFAULT = of(QueueOrder.arrival());

    private final QueueOrder<T> order;
    private final @Nullable String claimPath;
    private final int maxItems;

    private WorkQueueOptions(QueueOrder<T> order, @Nullable String claimPath, int maxItems) {
        this.order = order;
        this.claimPath = claimPath;
        this.maxItems = maxItems;
    }

    /** Returns the default options with an order. */
    public static <T> WorkQueueOptions<T> of(QueueOrder<T> order) {
        return new WorkQueueOptions<>(order, null, SimpleQueue.ITEMS_MAX_DEFAULT);
    }

    /**
     * Returns these options with another parent for the claims. It must not be the queue's path or below it. Curator
     * calls it {@code lockPath}.
     */
    public WorkQueueOptions<T> withClaimPath(String newClaimPath) {
        return new WorkQueueOptions<>(order, RecipeUtils.path(newClaimPath), maxItems);
    }

    /** Returns these options with another limit for the number of items, which includes claimed ones. */
    public WorkQueueOptions<T> withMaxItems(int newMaxItems) {
        if (newMaxItems < 1) {
            throw new IllegalArgumentException("maxItems is " + newMaxItems + "; it must be positive");
        }
        return new WorkQueueOptions<>(order, claimPath, newMaxItems);
    }

    QueueOrder<T> order() {
        return order;
    }

    int maxItems() {
        return maxItems;
    }

    /** Returns the parent of the claims for a queue's path. */
    String claimPath(String queuePath) {
        if (claimPath == null) {
            return queuePath + "-claims";
        }
        if (claimPath.equals(queuePath) || claimPath.startsWith(queuePath + "/")) {
            throw new IllegalArgumentException(
                    "the claim path " + claimPath + " is inside of the queue " + queuePath + "; choose another one");
        }
        return claimPath;
    }

    @Override
    public String toString() {
        return "WorkQueueOptions[" + order + ", claimPath=" + claimPath + ", maxItems=" + maxItems + "]";
    }
}
