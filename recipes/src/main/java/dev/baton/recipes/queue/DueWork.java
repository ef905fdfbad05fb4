package dev.baton.recipes.queue;

import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.Durations;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.InternalApi;
import dev.baton.recipes.internal.queue.layout.ItemCodec;
import dev.baton.recipes.internal.queue.layout.QueueListing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Waits, in a test, until consumers have finished all work that is due. */
@InternalApi
public final class DueWork {
    private static final long CHECK_MILLIS = 5;
    private static final int REPORTED_MAX = 20;

    private DueWork() {}

    /**
     * Returns once the consumers are idle, and nothing is on its way to them.
     *
     * @param upstream speeds up the delivery of the work that has not reached its queue yet, and describes that work
     * @throws AssertionError after the timeout or an interrupt. It names the unfinished items and their errors
     */
    public static void assertFinished(
            Duration timeout, List<WorkQueueConsumer> consumers, Supplier<List<String>> upstream) {
        long timeoutNanos = RecipeContext.nanos(Arguments.positive(timeout));
        long startNanos = System.nanoTime();
        while (true) {
            // A handler can add work upstream or to another queue just before it finishes, so no single look proves
            // anything. But if the queues were idle and unchanged around the look upstream, no handler has run.
            List<Long> before = idleZxids(consumers);
            List<String> undelivered = upstream.get();
            if (undelivered.isEmpty() && before.size() == consumers.size() && before.equals(idleZxids(consumers))) {
                return;
            }
            if (System.nanoTime() - startNanos > timeoutNanos) {
                throw new AssertionError(
                        "due work is still unfinished after " + Durations.format(timeout) + ":"
                                + describe(consumers, undelivered)
                                + "\nIf a handler keeps scheduling its task again, check that the outbox follows the handler's clock.");
            }
            try {
                Thread.sleep(CHECK_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted while waiting for due work", e);
            }
        }
    }

    /** Returns the zxid of each queue's last change, up to the first consumer that has work. */
    private static List<Long> idleZxids(List<WorkQueueConsumer> consumers) {
        List<Long> zxids = new ArrayList<>();
        for (WorkQueueConsumer consumer : consumers) {
            QueueListing listing = consumer.queue.listing();
            // A handler that has acknowledged its item may still be running.
            if (!listing.unfinished(System.currentTimeMillis()).isEmpty()
                    || !consumer.activeItems().isEmpty()) {
                break;
            }
            zxids.add(listing.itemsZxid);
        }
        return zxids;
    }

    private static String describe(List<WorkQueueConsumer> consumers, List<String> undelivered) {
        List<String> lines = new ArrayList<>();
        List<String> waiting = new ArrayList<>(undelivered);
        for (WorkQueueConsumer consumer : consumers) {
            Map<String, String> known = new HashMap<>();
            for (WorkItem<?> item : consumer.activeItems()) {
                known.put(item.id(), ItemCodec.describeKey(item.key()) + ": its handler is still running");
            }
            for (RetryingItem<?> item : consumer.queue.retryingItems()) {
                known.put(
                        item.id(),
                        ItemCodec.describeKey(item.key()) + ": attempt " + item.attempts() + " has failed with "
                                + item.lastError() + "\n"
                                + item.stackTrace().indent(4).stripTrailing());
            }
            known.forEach((id, state) -> lines.add(consumer.path() + "/" + id + state));
            consumer.queue.listing().unfinished(System.currentTimeMillis()).stream()
                    .filter(id -> !known.containsKey(id))
                    .forEach(id -> waiting.add(consumer.path() + "/" + id + ": it waits for a handler or for a lock"));
        }
        lines.sort(null);
        lines.addAll(waiting);
        return lines.stream().limit(REPORTED_MAX).map(line -> "\n- " + line).collect(Collectors.joining())
                + (lines.size() > REPORTED_MAX ? "\n- and " + (lines.size() - REPORTED_MAX) + " more" : "");
    }
}
