package dev.baton.recipes.queue;

/**
 * Processes the items of a {@link WorkQueue}, see {@link WorkQueue#consume}.
 *
 * @param <T> the type of the items
 * @param <E> the checked exceptions that the handler can throw
 */
@FunctionalInterface
public interface ItemHandler<T, E extends Exception> {
    /**
     * Processes an item. When the method returns, the consumer acknowledges the item. When it throws, the consumer
     * releases the item after a pause, and a consumer gets it again.
     *
     * <p>The consumer calls this method on its own threads, as many at a time as its concurrency. The method may block.
     * It may also end the item itself, for example by {@link WorkItem#postpone}.
     */
    void handle(WorkItem<T> item) throws E;
}
