package dev.baton.recipes.queue;

import dev.baton.recipes.internal.node.RecipeUtils;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Options of a {@link WorkQueue}. Immutable. All clients of a queue must use the same order and the same claim path.
 *
 * @param <T> the type of the items
 */
public final class WorkQueueOptions<T> {
    /** Items in the order of arrival, at most 10,000; claims below {@code <path>-claims}. */
    public static final WorkQueueOptions<Object> DEFAULT = of(QueueOrder.arrival());

    private final Values<T> values;

    /** The values; they change only before the options exist. */
    private static final class Values<T> {
        private final QueueOrder<T> order;
        private @Nullable String claimPath;
        private int maxItems = SimpleQueue.ITEMS_MAX_DEFAULT;

        Values(QueueOrder<T> order) {
            this.order = order;
        }
    }

    private WorkQueueOptions(Values<T> values) {
        this.values = values;
    }

    private WorkQueueOptions<T> with(Consumer<Values<T>> change) {
        Values<T> copy = new Values<>(values.order);
        copy.claimPath = values.claimPath;
        copy.maxItems = values.maxItems;
        change.accept(copy);
        return new WorkQueueOptions<>(copy);
    }

    /** Returns the default options with an order. */
    public static <T> WorkQueueOptions<T> of(QueueOrder<T> order) {
        return new WorkQueueOptions<>(new Values<>(order));
    }

    /**
     * Returns these options with another parent for the claims. It must not be the queue's path or below it. Curator
     * calls it {@code lockPath}.
     */
    public WorkQueueOptions<T> withClaimPath(String newClaimPath) {
        return with(v -> v.claimPath = RecipeUtils.path(newClaimPath));
    }

    /** Returns these options with another limit for the number of items, which includes claimed ones. */
    public WorkQueueOptions<T> withMaxItems(int newMaxItems) {
        if (newMaxItems < 1) {
            throw new IllegalArgumentException("maxItems is " + newMaxItems + "; it must be positive");
        }
        return with(v -> v.maxItems = newMaxItems);
    }

    QueueOrder<T> order() {
        return values.order;
    }

    int maxItems() {
        return values.maxItems;
    }

    /** Returns the parent of the claims for a queue's path. */
    String claimPath(String queuePath) {
        if (values.claimPath == null) {
            return queuePath + "-claims";
        }
        if (values.claimPath.equals(queuePath) || values.claimPath.startsWith(queuePath + "/")) {
            throw new IllegalArgumentException("the claim path " + values.claimPath + " is inside of the queue "
                    + queuePath + "; choose another one");
        }
        return values.claimPath;
    }

    @Override
    public String toString() {
        return "WorkQueueOptions[" + values.order + ", claimPath=" + values.claimPath + ", maxItems=" + values.maxItems
                + "]";
    }
}
