package dev.baton.recipes.queue;

/**
 * Processes the items of a {@link WorkQueue}. See {@link WorkQueue#consume}.
 *
 * @param <T> the type of the items
 */
@FunctionalInterface
public interface ItemHandler<T> {
    /**
     * Processes an item. If this method returns normally, the consumer acknowledges the item. If it throws an
     * exception, the attempt has {@linkplain WorkItem#fail failed}, and the item is retried after a backoff or becomes
     * a dead letter. If a {@linkplain WorkQueueConsumer#close(java.time.Duration) shutdown} interrupts it, the item is
     * released either way, because the work may be incomplete. The same goes for a handler that returns after
     * {@link WorkItem#isHeld()} has been false, even if the session survives.
     *
     * <p>The consumer calls this method on its own threads, up to the configured number of calls at a time. It may
     * block, and it may settle the item itself, for example with {@link WorkItem#postpone}. Do not close the item, as
     * try-with-resources would: closing releases it, so it is redelivered without any backoff or attempt limit.
     */
    void handle(WorkItem<T> item) throws Exception;
}
