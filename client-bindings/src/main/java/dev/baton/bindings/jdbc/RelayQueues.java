package dev.baton.bindings.jdbc;

import dev.baton.bindings.jdbc.BacklogMachine.Outcome;
import dev.baton.client.DataCodec;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.RecipeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.queue.QueueFullException;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** The queues that a relay feeds. All calls end with the client's operation timeout. Confined to the relay's thread. */
final class RelayQueues {
    /** Paths may come from application data. */
    private static final int QUEUES_MAX = 200;

    private final JdbcOutbox outbox;
    private final FailureLog failures;

    /** Has its own limit, so that a full queue does not hide the failures of other rows. */
    private final FailureLog fullQueues;

    private final Map<String, Target> targets = new HashMap<>();

    private record Target(WorkQueue<byte[]> queue, int maxItems) {}

    RelayQueues(JdbcOutbox outbox) {
        this.outbox = outbox;
        this.failures = new FailureLog(SafeLogger.of(OutboxRelay.class), outbox.table());
        this.fullQueues = new FailureLog(SafeLogger.of(OutboxRelay.class), outbox.table());
    }

    /** Returns how many items a queue can take. If that is unknown, it returns 1, so that a put reports the cause. */
    int room(String path) {
        try {
            Target target = target(path);
            int size = CallbackFuture.awaited(target.queue().sizeAsync()).join();
            if (size >= target.maxItems()) {
                fullQueues.warn("rows of the outbox wait for the queue " + path + ", which is full with " + size
                        + " items; check that it has consumers");
            }
            return Math.max(0, target.maxItems() - size);
        } catch (RuntimeException e) {
            return 1;
        }
    }

    /** Puts the items of rows, and returns the outcomes. Both maps are by the id of the row. */
    Map<Long, Outcome> put(List<OutboxRow> rows, Map<Long, byte[]> items) {
        List<CompletableFuture<Outcome>> puts = rows.stream()
                .map(row -> putAsync(row, Objects.requireNonNull(items.get(row.id()))))
                .toList();
        // Wait once, instead of being woken for each reply.
        CompletableFuture.allOf(puts.toArray(CompletableFuture<?>[]::new)).join();
        Map<Long, Outcome> outcomes = new HashMap<>();
        for (int i = 0; i < rows.size(); i++) {
            outcomes.put(rows.get(i).id(), puts.get(i).join());
        }
        return outcomes;
    }

    private CompletableFuture<Outcome> putAsync(OutboxRow row, byte[] item) {
        Outcome ifThrown = Outcome.REFUSED; // the path or the options are invalid
        try {
            WorkQueue<byte[]> queue = target(row.queue()).queue();
            ifThrown = Outcome.FAILED; // the queue's order cannot place this item
            return CallbackFuture.awaited(queue.relayAsync(item, row.trace(), row.key()))
                    .handle((id, wrapped) -> {
                        if (wrapped == null) {
                            return Outcome.PUT;
                        }
                        Throwable error = CallbackFuture.unwrapped(wrapped);
                        warn(row, error);
                        return concernsQueue(error) ? Outcome.REFUSED : Outcome.FAILED;
                    });
        } catch (RuntimeException e) {
            warn(row, e);
            return CompletableFuture.completedFuture(ifThrown);
        }
    }

    /** A quota or a lost connection does not count, because an item that is too large can be the cause of either. */
    private static boolean concernsQueue(Throwable error) {
        return error instanceof RecipeException // the queue is full, or has used up its sequence numbers
                || error instanceof NoAuthException
                || error instanceof IllegalStateException; // the queue collides with another
    }

    private void warn(OutboxRow row, Throwable error) {
        (error instanceof QueueFullException ? fullQueues : failures)
                .warn("cannot put row " + row.id() + " of the outbox into the queue " + row.queue() + " (" + error
                        + "); will retry");
    }

    private Target target(String path) {
        Target known = targets.get(path);
        if (known != null) {
            return known;
        }
        if (targets.size() >= QUEUES_MAX) {
            targets.clear(); // a producer needs no closing
        }
        WorkQueueOptions<? super byte[]> options = outbox.queueOptions.apply(path);
        WorkQueue<byte[]> queue = WorkQueue.on(outbox.client, path, DataCodec.bytes(), options);
        Target created = new Target(queue, options.maxItems());
        targets.put(path, created);
        try {
            outbox.queueObserver.accept(path, queue);
        } catch (RuntimeException e) {
            failures.failed("the observer of the queue " + path + " has failed", e);
        }
        return created;
    }
}
